using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.Tests.Stored;
using Xunit;

namespace Drcm.Property.Tests.State.Replay;

/// <summary>A daemon may start to read at any entry, so each sample is replayed from each of its entries. The samples
/// and their digests come from an earlier release (<c>testdata/replay/README.md</c>).</summary>
public sealed class ReplayTests
{
    /// <summary>The newest event that the release of the samples knew.</summary>
    private const string NewestEvent = "alert.silenced";

    /// <summary>Logs of simulated clusters in <c>testdata/replay</c>, and of real ones in
    /// <c>tests/stored</c>.</summary>
    public static TheoryData<string> Samples => [.. SampleStories.All.Keys, .. StoredSample.All];

    [Theory]
    [MemberData(nameof(Samples))]
    public void Apply_FromASnapshotOfEachEntry_GivesTheDigestsOfTheEarlierRelease(string sample)
    {
        var log = Open(sample);
        var states = log.States().Select(StateSnapshot.Encode).ToArray();
        for (var from = 0; from < states.Length; from++)
        {
            var state = StateSnapshot.Decode(states[from]);
            foreach (var entry in log.Entries.Skip(from))
            {
                state = Transition.Apply(state, entry.Index, entry.Batch).State;
                if (StateDigest.Of(state) != entry.Digest)
                    Assert.Fail($"from a snapshot of {states[from]}, entry {entry.Index} gives another state");
            }
        }
    }

    /// <summary>Each node starts with the promises and the run table that it had at the end of the log. The last node
    /// tried is not in the cluster.</summary>
    [Theory]
    [MemberData(nameof(Samples))]
    public void Restart_AtEachEntryAsEachNode_EndsInTheSameState(string sample)
    {
        var log = Open(sample);
        var states = log.States().ToArray();
        var own = states.First(s => s.Definition is not null).Definition!;
        foreach (var node in log.Nodes.Add(new NodeId("stranger")))
        {
            var former = Replay(log, new ReplayedNode(node, own), 0, states[0]);
            for (var from = 0; from < states.Length; from++)
                Assert.Equal(
                    log.Entries[^1].Digest,
                    StateDigest.Of(Replay(log, new ReplayedNode(node, own, former), from, states[from]).State)
                );
        }
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public void AuditTrail_FromASnapshotOfEachEntry_AgreesWithTheLog(string sample)
    {
        var log = Open(sample);
        var states = log.States().ToArray();
        for (var from = 0; from < states.Length; from++)
        {
            var tables = new AuditTables();
            var trail = AuditTrail.Resume(states[from], new OpenRows(), tables);
            foreach (var entry in log.Entries.Skip(from))
                trail.Apply(entry.Index, new Term(1), entry.Batch, tables);
            Assert.Empty(tables.Open().Differences(states[^1]));
        }
    }

    [Fact]
    public void Samples_HaveEveryEventThatTheirReleaseKnew()
    {
        var told = new HashSet<string>(StringComparer.Ordinal);
        foreach (var log in SampleStories.All.Keys.Select(Open))
        {
            var state = log.Begin;
            foreach (var entry in log.Entries)
            {
                var applied = Transition.Apply(state, entry.Index, entry.Batch);
                state = applied.State;
                told.UnionWith(applied.Events.Where(e => e.IsEffective).Select(e => EventNames.Of(e.Event.Event)));
            }
        }
        var known = EventNames.All;

        // node.left has no effect in any release.
        Assert.Equal(["node.left"], known.Take(known.IndexOf(NewestEvent) + 1).Except(told));
    }

    private static ReplayedNode Replay(SampleLog log, ReplayedNode node, int from, ClusterState begin)
    {
        if (begin.Version > LogIndex.None)
            node.Restore(begin);
        foreach (var entry in log.Entries.Skip(from))
            node.Read(entry);
        node.TakePart();
        return node;
    }

    private static SampleLog Open(string sample)
    {
        if (!SampleStories.All.TryGetValue(sample, out var story))
            return SampleLog.OfStored(sample);
        if (
            Environment.GetEnvironmentVariable("DRCM_REWRITE") == "1"
            && !File.Exists(Path.Combine(SampleLog.Folder, sample))
        )
            story().Write(sample);
        return SampleLog.Read(sample);
    }
}
