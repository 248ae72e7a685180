using Drcm.Consensus;
using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Integration.Tests.Node.History;

/// <summary><c>verify</c> finds every change that somebody else made to rows which the log still covers, and
/// <c>rebuild</c> corrects it.</summary>
public sealed class AuditCheckTests : IDisposable
{
    private readonly AuditFile _file = new();
    private readonly RealisticLog _log = new RealisticLog(2, 21).Grow(500, TimeSpan.FromMinutes(30));
    private readonly CommittedEntry[] _now;

    public AuditCheckTests()
    {
        var snapshot = _log.Snapshot();
        _log.Grow(800, TimeSpan.FromMinutes(30));
        _file.Project(_log.Entries);
        // Meanwhile, the daemon has compacted its log.
        _now = [snapshot, .. _log.Entries.Where(e => e.Index > snapshot.Index)];
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _file.Dispose();

    [Fact]
    public async Task Verify_Untouched_Agrees()
    {
        Assert.True((await VerifyAsync(_now, _log.State)).IsSound);
        Assert.True((await VerifyAsync(_log.Entries, _log.State)).IsSound);
        Assert.True((await VerifyAsync(_now, live: null)).IsSound);
    }

    [Theory]
    [InlineData("delete from event_rows where id = (select max(id) from events)")]
    [InlineData("update event_rows set reason = 'nothing' where id = (select max(id) from events)")]
    [InlineData("update event_rows set is_effective = 0 where id = (select max(id) from events)")]
    [InlineData(
        "insert into event_rows (id, term, at_ms, actor, event, reason, is_effective) select id + 1, term, at_ms, "
            + "actor, event, reason, is_effective from event_rows order by id desc limit 1"
    )]
    [InlineData("update ownership_rows set owner = 'n9' where until_idx is null and slot = 'application:app1-1@n1'")]
    [InlineData(
        "update ownership_rows set until_idx = 1, until_ms = 1 where until_idx is null and slot = "
            + "'application:app1-1@n1'"
    )]
    [InlineData("update ownership_rows set cause = 'operator' where token = (select max(token) from ownership)")]
    [InlineData("delete from outage_rows where from_idx = (select max(from_idx) from outages)")]
    [InlineData(
        "insert into outage_rows (slot, from_idx, from_ms, silence_ms, cause, why) values ('application:app1-1@n1', 5, "
            + "0, 0, 'death', 'made up')"
    )]
    [InlineData("update node_intervals set status = 'down' where until_idx is null and node = 'n2'")]
    public async Task Verify_PlantedDifference_IsFoundAndRebuiltAway(string change)
    {
        var untouched = _file.Dump();
        _file.Change(change);

        var answer = await VerifyAsync(_now, _log.State);

        Assert.False(answer.IsSound);
        Assert.NotEmpty(answer.Lines);
        Rebuild(_now);
        Assert.True((await VerifyAsync(_now, _log.State)).IsSound);
        Assert.Equal(
            untouched.Count(r => r.StartsWith("events|", StringComparison.Ordinal)),
            _file.Dump().Count(r => r.StartsWith("events|", StringComparison.Ordinal))
        );
    }

    /// <summary>As on a node of a pair that has just rejoined.</summary>
    [Fact]
    public async Task Verify_HistoryHasOnlyReachedTheSnapshot_Agrees()
    {
        using var lagging = new AuditFile();
        lagging.Project([.. _log.Entries.Where(e => e.Index <= _now[0].Index)]);

        var check = new AuditCheck(lagging.Path);
        var answer = await check.RunAsync(StoredEntries.OneByOneAsync(_now, Token), _log.State, Token);

        Assert.True(answer.IsSound, string.Join('\n', answer.Lines));
    }

    /// <summary>Release a082b0a6 wrote "no standby" where 1fe58019 wrote "no replica".</summary>
    [Fact]
    public async Task Verify_AnotherReleaseHasWordedTheDetails_Agrees()
    {
        Assert.NotEmpty(_file.Query($"select detail from events where detail is not null and idx > {_now[0].Index}"));
        _file.Change("update event_rows set detail = 'in other words: ' || detail");

        Assert.True((await VerifyAsync(_now, _log.State)).IsSound);
    }

    [Fact]
    public async Task Verify_LiveStateThatTheLogDoesNotComeTo_IsFound()
    {
        var other = _log.State with { InMaintenance = !_log.State.InMaintenance };

        var answer = await VerifyAsync(_now, other);

        Assert.False(answer.IsSound);
        Assert.Contains("gives another state than the daemon has", answer.Lines[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Rebuild_GivesTheSameRows()
    {
        var straight = _file.Dump();

        Rebuild(_now);
        Assert.Equal(straight, _file.Dump());
        Rebuild(_log.Entries);
        Assert.Equal(straight, _file.Dump());
    }

    /// <summary>Rebuilds the history in the same way as <c>drcm audit rebuild</c>.</summary>
    private void Rebuild(IReadOnlyList<CommittedEntry> entries)
    {
        using (var database = AuditDatabase.Open(_file.Path))
            AuditRewind.Run(database, new LogIndex(entries[0].IsSnapshot ? entries[0].Index : 0));
        _file.Project(entries);
    }

    private Task<AuditAnswer> VerifyAsync(IEnumerable<CommittedEntry> entries, ClusterState? live) =>
        new AuditCheck(_file.Path).RunAsync(StoredEntries.OneByOneAsync(entries, Token), live, Token);
}
