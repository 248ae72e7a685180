using Drcm.Consensus;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.Observation;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.TestHosts;
using Drcm.Tests.Stored;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.History;

/// <summary>One of two nodes continues alone, with a new log. Its history has a gap only if it lacks entries. The logs
/// are those of n2 in a sample, before and after its takeover.</summary>
public sealed class SoloGapTests : IDisposable
{
    private const string Gaps = "select from_idx, to_idx from gaps";

    private readonly TemporaryDirectory _files = new();
    private readonly AuditFile _file = new();
    private readonly StoredSample _sample;
    private readonly CommittedEntry[] _former;
    private readonly CommittedEntry[] _alone;

    public SoloGapTests()
    {
        _sample = StoredSample.Unpack(StoredSample.FifthPair, _files.Make("sample"));
        _alone = [.. StoredEntries.Read(_sample.SpoolOf("n2"), 0)];
        // Without promises, a spool is in the first generation.
        File.Delete(Path.Combine(_sample.SpoolOf("n2"), "promises"));
        _former = [.. StoredEntries.Read(_sample.SpoolOf("n2"), Begin - 1)];
    }

    private long Begin => _alone[0].Index;

    public void Dispose()
    {
        _file.Dispose();
        _files.Dispose();
    }

    [Fact]
    public void Project_EveryEntryOfTheFormerLog_HasNoGap()
    {
        _file.Project([.. _former, .. _alone]);

        Assert.Empty(_file.Query(Gaps));
    }

    [Fact]
    public void Project_RestartBetweenTheLogs_HasNoGap()
    {
        _file.Project(_former);
        _file.Project(_alone);

        Assert.Empty(_file.Query(Gaps));
    }

    [Fact]
    public void Project_WithoutTheLastEntryOfTheFormerLog_HasAGapThatARestartKeeps()
    {
        _file.Project([.. _former[..^1], .. _alone]);
        _file.Project(_alone);

        Assert.Equal([$"{_former[^2].Index + 1}|{Begin}"], _file.Query(Gaps));
    }

    [Fact]
    public void Project_OrdinarySnapshotInPlaceOfOneEntry_HasAGapThatARestartKeeps()
    {
        var state = _former[..^2].Aggregate(ClusterState.Empty, (s, entry) => AppliedEntry.Take(s, entry).State);
        var missed = _former[^3];
        var snapshot = missed with { Payload = StateSnapshot.Encode(state), IsSnapshot = true };

        _file.Project([.. _former[..^3], snapshot, .. _former[^2..], .. _alone]);
        _file.Project(_alone);

        Assert.Equal([$"{missed.Index}|{missed.Index}"], _file.Query(Gaps));
    }

    /// <summary>The last two entries were never committed. The node has applied the one before them, and the writer
    /// has not read it yet.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Run_FormerLogEndsWithUnreadEntries_HasAGapOnlyIfOneIsNotInMemory(bool isInMemory)
    {
        var (history, state) = (new EventHistory(), ClusterState.Empty);
        foreach (var entry in _former[..^2])
        {
            (state, var applied) = AppliedEntry.Take(state, entry);
            history.Add(applied!.Index, applied.Term, applied.Batch, applied.Events, state);
        }
        if (!isInMemory)
            history.Restored(state);
        var end = new FormerLogEnd(state.Version, _former[^2..], new LogIndex(Begin));
        var log = new GrowingLog();
        log.Add([.. _former[..^3], .. _alone]);
        var options = new AuditOptions(_file.Path, TimeSpan.FromDays(36_500), long.MaxValue);
        using (var writer = new AuditWriter(log, options, TimeProvider.System, NullLogger<AuditWriter>.Instance))
        {
            writer.LogEnds(end.Since(new LogIndex(_former[^4].Index), history));
            writer.Start();
            await Wait.UntilAsync(
                "the history has the new log",
                () => writer.Applied.Value == _alone[^1].Index,
                TestContext.Current.CancellationToken
            );
        }

        Assert.Equal(isInMemory ? 0 : 1, _file.Query(Gaps).Count);
        Assert.Equal(
            _former[..^(isInMemory ? 0 : 3)].Select(entry => $"{entry.Index}"),
            _file.Query($"select distinct idx from events where idx < {Begin} order by idx")
        );
    }

    [Fact]
    public void Project_FileOfAnEarlierRelease_LosesItsFalseGap()
    {
        using var stored = new AuditFile(Path.Combine(_sample.SpoolOf("n2"), AuditDatabase.FileName));
        Assert.Equal([$"{Begin}|{Begin}"], stored.Query(Gaps));

        stored.Project(_alone);

        Assert.Empty(stored.Query(Gaps));
    }
}
