using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;

namespace Drcm.Consensus.Engines.DotNext;

/// <content>Fetches snapshots in parts if a slow link cannot carry them within one request of the engine. Heartbeats
/// continue meanwhile.</content>
public sealed partial class DotNextLog
{
    /// <summary>A heartbeat on the same link waits for at most one part: 50 ms at 10 Mbit/s.</summary>
    private const int PartBytesMax = 64 * 1024;

    private readonly Lock _fetchSync = new();
    private readonly SnapshotInParts _parts = new();
    private readonly WeakReference<byte[]> _served = new([]);
    private long _servedIndex;
    private Task _fetching = Task.CompletedTask;

    /// <summary>The leader repeats the offer until this member has the snapshot.</summary>
    private void OnSnapshotOffered(long index)
    {
        lock (_fetchSync)
        {
            if (_fetching.IsCompleted && !_stop.IsCancellationRequested)
            {
                _fetching = FetchAsync(index);
            }
        }
    }

    /// <summary>Fetches a snapshot in parts. After an interruption, it continues where it stopped.</summary>
    private async Task FetchAsync(long index)
    {
        await Task.Yield();
        try
        {
            while (_store!.CommitIndex < index && Leadership is { Leader: { } leader, IsSelf: false })
            {
                var bytes = await Requests.AskAsync(
                    leader,
                    RequestKinds.Snapshot,
                    new FollowRequest(0, _parts.Index, _parts.Offset).ToBytes(),
                    _stop.Token
                );
                if (FollowAnswer.Read(bytes)?.Snapshot is not { } part)
                {
                    return;
                }

                if (_parts.Add(part) is { } whole)
                {
                    await _log!.InstallAsync(whole.Payload, _stop.Token);
                }
            }
        }
        catch (Exception e)
            when (e
                    is PeerUnreachableException
                        or IOException
                        or StoreUnavailableException
                        or LogDamagedException
                        or OperationCanceledException
                        or ObjectDisposedException
            )
        {
            // The next offer resumes the transfer.
        }
    }

    private ValueTask<ReadOnlyMemory<byte>> OnSnapshotAsync(PeerRequest request, CancellationToken cancellationToken)
    {
        if (FollowRequest.Read(request.Body.Span) is not { } wanted || _store?.Snapshot is not { } snapshot)
        {
            throw new IOException($"{_options.Self} has no snapshot, or the request is none of this release");
        }

        var file = FileOf(snapshot);
        var offset = wanted.SnapshotIndex == snapshot.Index && wanted.Offset <= file.Length ? (int)wanted.Offset : 0;
        SnapshotPart part = new(
            snapshot.Index,
            snapshot.Term,
            file.Length,
            offset,
            file.AsMemory(offset, Math.Min(PartBytesMax, file.Length - offset))
        );
        return ValueTask.FromResult<ReadOnlyMemory<byte>>(
            new FollowAnswer(
                Leadership.Term,
                Leadership.Leader,
                _committed.AppliedIndex,
                MemberList.Of(Members),
                [],
                part
            ).ToBytes()
        );
    }

    /// <summary>The file is cached while memory allows, so that the snapshot is not copied again for each
    /// part.</summary>
    private byte[] FileOf(StoredSnapshot snapshot)
    {
        lock (_fetchSync)
        {
            if (_servedIndex != snapshot.Index || !_served.TryGetTarget(out var file))
            {
                _served.SetTarget(file = snapshot.ToBytes());
                _servedIndex = snapshot.Index;
            }

            return file;
        }
    }
}
