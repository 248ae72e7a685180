using Drcm.Consensus;
using Drcm.Node.History.AuditTool;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Xunit;

namespace Drcm.Integration.Tests.Node.History;

/// <summary>When the outage of a planned move begins. An application answers nobody while it stops.</summary>
public sealed class PlannedOutageTests : IDisposable
{
    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(30);

    private readonly AuditFile _file = new();
    private readonly RealisticLog _log = new RealisticLog(1, 7) { StopTime = StopTime }.Grow(
        120,
        TimeSpan.FromMinutes(30)
    );

    public void Dispose() => _file.Dispose();

    [Fact]
    public void Outages_SlowStops_IncludeTheStop()
    {
        _file.Project(_log.Entries);

        var planned = Outages().Where(o => o.IsPlanned).ToArray();

        Assert.NotEmpty(planned);
        Assert.All(planned, o => Assert.InRange(o.Length(_log.At), StopTime, StopTime + TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void Outages_StopScriptsRanHere_BeginWithTheScripts()
    {
        _file.Project(_log.Entries);
        _file.Change(
            """
            insert into script_runs (at_ms, resource, action, token, outcome, duration_ms, output)
            select until_ms, substr(slot, 1, instr(slot, '@') - 1), 'stop', token, 'succeeded', 10000, ''
            from ownership where until_cause in ('standby', 'failback')
            """
        );

        var planned = Outages().Where(o => o.IsPlanned).ToArray();

        Assert.All(planned, o => Assert.InRange(o.Length(_log.At), TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(11)));
    }

    [Fact]
    public void Outages_OwnerIsStillStopping_HasBegun()
    {
        var slot = _log.State.Slots.Values.First(s => s.Phase == SlotPhase.Started);
        var revoked = Next(_log, 0, new SlotRevoked(slot.Id, slot.Token));

        _file.Project([.. _log.Entries, revoked]);

        Assert.Equal(_log.At, Assert.Single(Outages(), o => o.Until is null).From);
        using var history = AuditQueries.Open(_file.Path);
        Assert.False(OwnerAt.Of(history, new(history, AuditSpan.All), $"{slot.Id}", revoked.Index)!.IsRunning);
    }

    [Fact]
    public void Outages_StopFails_BeginsWithTheStop()
    {
        var slot = _log.State.Slots.Values.First(s => s.Phase == SlotPhase.Started);
        var incarnation = _log.State.Nodes[slot.Owner!.Value].Incarnation;

        _file.Project([
            .. _log.Entries,
            Next(_log, 0, new SlotRevoked(slot.Id, slot.Token)),
            Next(_log, 1, new ResourceUnknown(slot.Id, slot.Token, incarnation, "it hangs")),
        ]);

        Assert.Equal(_log.At, Assert.Single(Outages(), o => o.Until is null).From);
    }

    [Theory]
    [InlineData(0, 30)]
    [InlineData(4, 26)]
    [InlineData(99, 0)]
    public void Outages_AddressWaitsForALastPush_BeginsBeforeThePush(int pushSeconds, int secondsAfterTheOrder)
    {
        var log = new RealisticLog(1, 7) { HasAddress = true }.Grow(0, TimeSpan.Zero);
        var slot = log.State.Slots.Values.Single(s => s.Id.Resource.Kind == ResourceKind.Ip);
        var stopped = new ResourceStopped(slot.Id, slot.Token, log.State.Nodes[slot.Owner!.Value].Incarnation)
        {
            Delay = TimeSpan.FromSeconds(pushSeconds),
        };

        _file.Project([.. log.Entries, Next(log, 0, new SlotRevoked(slot.Id, slot.Token)), Next(log, 1, stopped)]);

        Assert.Equal(log.At.AddSeconds(secondsAfterTheOrder), Assert.Single(Outages(), o => o.Until is null).From);
    }

    private OutageRow[] Outages()
    {
        using var history = AuditQueries.Open(_file.Path);
        var span = history.Span(DateTimeOffset.UnixEpoch, _log.At + TimeSpan.FromDays(1));
        return [.. history.Slots().SelectMany(new Outages(history, span).Own)];
    }

    /// <summary>An entry after the end of the log.</summary>
    private static CommittedEntry Next(RealisticLog log, int place, ClusterEvent happened) =>
        new(
            log.Entries[^1].Index + 1 + place,
            1,
            EventCodec.Encode(
                new EventBatch(
                    log.At + (StopTime * place),
                    "node:n1",
                    [new ReasonedEvent(happened, "an operator wants it elsewhere")]
                )
            )
        );
}
