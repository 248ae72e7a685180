using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;

namespace Drcm.Consensus.Membership;

/// <summary>Sends a voter's committed entries to learners. It keeps no state between two requests, so a learner that
/// does not ask costs nothing.</summary>
internal sealed class FollowServer(DotNextLog log)
{
    /// <summary>How long a learner that has every entry waits for new ones before it gets an empty answer.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(500);
    private const int PartBytesMax = LogLimits.EntryBytesMax / 2;

    public async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(PeerRequest request, CancellationToken cancellationToken)
    {
        var wanted = FollowRequest.Read(request.Body.Span)
            ?? throw new IOException("the request is none of this release");
        if (wanted.After == FollowRequest.NothingYet)
        {
            return Answer([], null);
        }

        ArgumentOutOfRangeException.ThrowIfNegative(wanted.After);
        var timeout = Task.Delay(Timeout, cancellationToken);
        while (true)
        {
            var next = log.NextAdvance;
            var entries = Batch(wanted.After);
            if (entries is [{ IsSnapshot: true } snapshot])
            {
                return Answer([], PartOf(snapshot, wanted));
            }

            if (entries.Count > 0 || timeout.IsCompleted)
            {
                return Answer(entries, null);
            }

            await Task.WhenAny(next, timeout);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>As many entries as an answer holds, or a snapshot by itself.</summary>
    private List<CommittedEntry> Batch(long after)
    {
        List<CommittedEntry> entries = [];
        var bytes = 0;
        foreach (var entry in log.ReadApplied(after))
        {
            bytes += FollowAnswer.BytesOf(entry);
            if (entries.Count > 0 && (entry.IsSnapshot || bytes > LogLimits.EntryBytesMax))
            {
                break;
            }

            entries.Add(entry);
            if (entry.IsSnapshot)
            {
                break;
            }
        }

        return entries;
    }

    private byte[] Answer(IReadOnlyList<CommittedEntry> entries, SnapshotPart? part)
    {
        var leadership = log.Leadership;
        return new FollowAnswer(
            leadership.Term,
            leadership.Leader,
            log.AppliedIndex,
            MemberList.Of(log.Members),
            entries,
            part
        ).ToBytes();
    }

    private static SnapshotPart PartOf(in CommittedEntry snapshot, in FollowRequest wanted)
    {
        var offset =
            wanted.SnapshotIndex == snapshot.Index && wanted.Offset <= snapshot.Payload.Length ? (int)wanted.Offset : 0;
        var count = Math.Min(PartBytesMax, snapshot.Payload.Length - offset);
        return new(
            snapshot.Index,
            snapshot.Term,
            snapshot.Payload.Length,
            offset,
            snapshot.Payload.Slice(offset, count)
        );
    }
}
