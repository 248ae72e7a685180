using System.Runtime.CompilerServices;
using Drcm.Consensus.Inspection;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.Tests.Stored;

namespace Drcm.Property.Tests.State.Replay;

/// <param name="Digest">Digest of the state after the entry, as computed by the release that wrote the file.</param>
internal sealed record SampleEntry(LogIndex Index, string Digest, EventBatch Batch);

/// <summary>A log in a file of <c>testdata/replay</c>. Each line has an index, the digest of the state there, and the
/// stored entry in base64. The log of a generation begins with a snapshot instead of an entry.</summary>
internal sealed record SampleLog(ClusterState Begin, ImmutableArray<SampleEntry> Entries)
{
    private const string SnapshotMark = "snapshot";

    public static string Folder { get; } = FindFolder();

    /// <summary>Every node that the log ever knew.</summary>
    public ImmutableSortedSet<NodeId> Nodes => [.. States().SelectMany(s => s.Nodes.Keys)];

    public static SampleLog Of(ClusterState begin, IEnumerable<(LogIndex Index, EventBatch Batch)> entries)
    {
        var state = begin;
        return new SampleLog(
            begin,
            [
                .. entries.Select(e =>
                {
                    state = Transition.Apply(state, e.Index, e.Batch).State;
                    return new SampleEntry(e.Index, StateDigest.Of(state), e.Batch);
                }),
            ]
        );
    }

    public static SampleLog Read(string name)
    {
        var lines = File.ReadAllLines(Path.Combine(Folder, name)).Select(l => l.Split(' ')).ToArray();
        var hasBegin = lines[0][0] == SnapshotMark;
        return new SampleLog(
            hasBegin ? StateSnapshot.Decode(Convert.FromBase64String(lines[0][2])) : ClusterState.Empty,
            [
                .. lines
                    .Skip(hasBegin ? 1 : 0)
                    .Select(w => new SampleEntry(
                        new LogIndex(long.Parse(w[0], CultureInfo.InvariantCulture)),
                        w[1],
                        EventCodec.Decode(Convert.FromBase64String(w[2]))
                    )),
            ]
        );
    }

    /// <summary>The newest log of a node that a release has stored (<c>tests/stored</c>), with digests that the present
    /// release computes.</summary>
    public static SampleLog OfStored(string name)
    {
        var directory = Directory.CreateTempSubdirectory("drcm-replay-").FullName;
        try
        {
            var sample = StoredSample.Unpack(name, directory);
            var spool = sample.SpoolOf(sample.Nodes[0]);
            var log = new StoredLog(
                spool,
                Path.GetFileName(Directory.GetDirectories(spool, "raft*").Max(StringComparer.Ordinal)!)
            );
            var report = log.Verify();
            var entries = new List<(LogIndex, EventBatch)>();
            log.Read(report, (report.Snapshot?.Index ?? 0) + 1, report.CommitIndex, e =>
            {
                if (e.Kind == InspectedKind.Payload && e.IsEffective == true)
                    entries.Add((new LogIndex(e.Index), EventCodec.Decode(e.Payload)));
            });
            return Of(
                report.Snapshot is null ? ClusterState.Empty : StateSnapshot.Decode(log.ReadSnapshot(report)),
                entries
            );
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    public void Write(string name)
    {
        var text = new StringBuilder();
        if (Begin.Version > LogIndex.None)
            text.Append(
                $"{SnapshotMark} {StateDigest.Of(Begin)} {Convert.ToBase64String(StateSnapshot.Encode(Begin))}\n"
            );
        foreach (var entry in Entries)
            text.Append($"{entry.Index} {entry.Digest} {Convert.ToBase64String(EventCodec.Encode(entry.Batch))}\n");
        File.WriteAllText(Path.Combine(Folder, name), text.ToString());
    }

    /// <summary>The state before the first entry, then the state after each entry.</summary>
    public IEnumerable<ClusterState> States()
    {
        var state = Begin;
        yield return state;
        foreach (var entry in Entries)
            yield return state = Transition.Apply(state, entry.Index, entry.Batch).State;
    }

    private static string FindFolder([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../..", "testdata", "replay"));
}
