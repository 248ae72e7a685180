using System.Buffers;
using Drcm.Consensus.Entries;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Inspection;

/// <summary>Reads the stored entries in order, and applies the same rule about expected versions as the log
/// itself.</summary>
internal sealed class EntryWalk(string directory, IStoreFiles files, LogReport report)
{
    private readonly VersionGate _gate = new();

    /// <summary>Whether the gate knows the version. It does from the first entry of the log on, or from a snapshot on,
    /// but not for stored entries that are older than the snapshot.</summary>
    private bool _isGateKnown = report.FirstIndex == 1;
    private long _next;

    public void Read(long fromIndex, long toIndex, Action<InspectedEntry> onEntry)
    {
        foreach (var name in files.List(directory).Where(n => Segment.FirstIndexOf(n) is not null))
        {
            using var file = files.Open(Path.Combine(directory, name));
            var scan = SegmentScan.Read(file, (entry, position) =>
            {
                if (
                    Inspect(entry, file.Path, position) is { } inspected
                    && entry.Index >= fromIndex
                    && entry.Index <= toIndex
                )
                {
                    onEntry(inspected);
                }
            });
            if (scan.Damage is not null || scan.IsTorn || scan.LastIndex >= toIndex)
            {
                return;
            }
        }
    }

    private InspectedEntry? Inspect(in StoredEntry entry, string path, int position)
    {
        if (entry.Index < _next)
        {
            return null;
        }

        _next = entry.Index + 1;
        if (report.Snapshot is { } snapshot && entry.Index == snapshot.Index + 1)
        {
            _gate.Restore(snapshot.Index);
            _isGateKnown = true;
        }

        var (kind, payload, expectedVersion, isEffective) = Interpret(entry);
        var isCommitted = entry.Index <= report.CommitIndex;
        return new(entry.Index, entry.Term, kind, payload, expectedVersion, isEffective, isCommitted, path, position);
    }

    /// <summary>Reads the frame of an entry, and passes a payload through the version gate.</summary>
    private (InspectedKind Kind, ReadOnlyMemory<byte> Payload, long? ExpectedVersion, bool? IsEffective) Interpret(
        in StoredEntry entry
    )
    {
        if (entry.Kind == EntryKind.Configuration || entry.Payload.IsEmpty)
        {
            var kind = entry.Kind == EntryKind.Configuration ? InspectedKind.Members : InspectedKind.Empty;
            return (kind, entry.Payload, null, true);
        }

        if (!EntryFrame.TryRead(new ReadOnlySequence<byte>(entry.Payload), out var header))
        {
            return (InspectedKind.Unknown, entry.Payload, null, null);
        }

        if (header.IsBarrier)
        {
            return (InspectedKind.Barrier, ReadOnlyMemory<byte>.Empty, null, true);
        }

        var isAdmitted = _gate.Admit(entry.Index, header.ExpectedVersion);
        return (
            InspectedKind.Payload,
            entry.Payload[EntryFrame.HeaderBytes..],
            header.ExpectedVersion == LogVersion.Any ? null : header.ExpectedVersion,
            _isGateKnown ? isAdmitted : null
        );
    }
}
