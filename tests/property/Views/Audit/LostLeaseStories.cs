using Drcm.Simulation.Cluster;
using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Xunit;
using static Drcm.Property.Tests.Nodes.ClusterStories;

namespace Drcm.Property.Tests.Views.Audit;

/// <summary>The length and the cause of outages that begin with a lost lease, in a simulated cluster.</summary>
public sealed class LostLeaseStories
{
    private readonly World _world = Settled();
    private readonly TakeoverTimer _takeovers = new();
    private readonly List<Move> _moves = [];

    /// <summary>The wall clocks of the nodes are days apart.</summary>
    public LostLeaseStories()
    {
        foreach (var (number, host) in _world.Hosts.Values.Index())
            host.Core!.SetClock(host.Clock, DateTimeOffset.UnixEpoch.AddDays(number + 1));
    }

    private SlotState Address => _world.Truth.Slots.Values.First(slot => slot.Id.Resource.Kind == ResourceKind.Ip);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Outage_WithoutAQuorum_CountsFromTheFault(bool doesOwnerReturn)
    {
        var (cut, owner) = (TimeSpan.FromSeconds(28), Address.Owner!.Value);
        foreach (var (from, to) in _world.Hosts.Keys.SelectMany(a => _world.Hosts.Keys.Except([a]), (a, b) => (a, b)))
            _world.Network.Cut(from, to, doesOwnerReturn || (from != owner && to != owner) ? cut : 10 * cut);
        var (tables, timer) = Record(cut);

        var deadAfter = _world.Definition.Timing.DeadAfter;
        var audited = tables.Lost.Values.Where(outage => outage.Slot == $"{Address.Id}").Max(outage => outage.Silence);
        Assert.InRange(audited, cut - deadAfter, cut + deadAfter);
        Assert.InRange(timer.Read(_world.Now)[$"{Address.Id}"], cut - deadAfter, cut + (2 * deadAfter));
        if (doesOwnerReturn)
            return;
        Assert.InRange(_moves.Min(move => move.Duration), cut - deadAfter, cut + (2 * deadAfter));
    }

    [Fact]
    public void Outage_QuorumReturnsWithAHostThatBoots_CountsFromTheFault()
    {
        var (off, owner) = (TimeSpan.FromSeconds(28), _world.Hosts[Address.Owner!.Value]);
        owner.PowerOff(10 * off);
        _world.Hosts.Values.First(host => host != owner).PowerOff(off);

        var outages = Record(off).Tables.Lost.Values.Where(outage => outage.Slot == $"{Address.Id}");

        Assert.InRange(outages.Max(outage => outage.Silence), off, off + (3 * _world.Definition.Timing.DeadAfter));
    }

    [Fact]
    public void Stop_AfterAPauseOfTheOwner_NamesThePause()
    {
        var owner = _world.Hosts[Address.Owner!.Value];
        var pause = owner.Core!.SnapshotAt(owner.Clock).LeaseRemaining + World.Step;
        owner.Pause(pause);

        var stop = Record(pause).Tables.Events.Last(e => e.Event == "resource.stopped" && e.Slot == $"{Address.Id}");

        Assert.Contains("its lease ended, because drcmd had not run for", stop.Reason, StringComparison.Ordinal);
    }

    /// <summary>Runs until the address has started again. The timer counts from the fault on.</summary>
    private (AuditTables Tables, OutageTimer Timer) Record(TimeSpan fault)
    {
        var (token, before) = (Address.Token, _world.Log.Count);
        var isBack = _world.RunUntil(() => Address.Token > token && Address.Phase == SlotPhase.Started, fault + Soon);
        Assert.True(isBack, Failure(_world));
        var (tables, timer) = (new AuditTables(), new OutageTimer());
        var trail = new AuditTrail(ClusterState.Empty, new OpenRows());
        for (var place = 0; place < _world.Log.Count; place++)
        {
            var (index, batch) = _world.Log[place];
            var (applied, at) = (Transition.Apply(trail.State, index, batch), batch.At - DateTimeOffset.UnixEpoch);
            trail.Apply(index, new Term(1), batch, tables);
            var moves = _takeovers.Applied(at, applied.State, applied.Events, _ => TimeSpan.Zero);
            if (place >= before)
                _moves.AddRange(moves);
            if (place < before)
                timer.Skip(at, applied.State);
            else
                timer.Applied(at, applied.State, applied.Events, _ => TimeSpan.Zero);
        }
        return (tables, timer);
    }
}
