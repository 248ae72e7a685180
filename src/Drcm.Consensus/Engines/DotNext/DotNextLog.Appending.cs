using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Entries;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

public sealed partial class DotNextLog
{
    /// <inheritdoc/>
    /// <exception cref="OperationCanceledException">The token was cancelled. The entry may still commit.</exception>
    /// <exception cref="LogDamagedException">A committed entry could not be decoded; nothing more is
    /// appended.</exception>
    public async ValueTask<AppendOutcome> AppendAsync(
        long expectedVersion,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken
    )
    {
        _committed.ThrowIfFaulty();
        var leadership = Leadership;
        if (Refusal(leadership, expectedVersion, payload.Length) is { } refusal)
        {
            return refusal;
        }

        var proposal = _committed.Propose();
        try
        {
            var frame = EntryFrame.Write(expectedVersion, proposal.Id, payload.Span);
            await ReplicateAsync(proposal, leadership.Term, frame, cancellationToken);
            return SettledOr(proposal, "another leader's entry took its place");
        }
        catch (NotLeaderException)
        {
            return SettledOr(proposal, "leadership was lost before its commit was known");
        }
        catch (StoreUnavailableException e)
        {
            return SettledOr(proposal, e.Message, e.Message);
        }
        catch (ObjectDisposedException)
        {
            return SettledOr(proposal, "the log was stopped before its commit was known");
        }
        finally
        {
            _committed.Forget(proposal);
        }
    }

    private AppendOutcome? Refusal(Leadership leadership, long expectedVersion, int payloadBytes)
    {
        if (!leadership.IsSelf)
        {
            return Rejected(leadership.WhyNotHere);
        }

        if (payloadBytes is 0 or > LogLimits.EntryBytesMax)
        {
            return Rejected($"an entry has 1 to {LogLimits.EntryBytesMax} bytes, this one {payloadBytes}");
        }

        if (_committed.ProposalsUnderWay >= _options.ProposalsMax)
        {
            return Rejected($"{_options.ProposalsMax} appends are under way already");
        }

        // Versions only grow. So if a version is older than the applied entries, it stays stale. For a newer version,
        // the log decides.
        var version = _committed.Version;
        return expectedVersion != LogVersion.Any && expectedVersion < version
            ? new(AppendStatus.Stale, version, CommittedEntries.StaleReason(expectedVersion, version))
            : null;
    }

    internal async ValueTask ReplicateAsync(
        Proposal proposal,
        long term,
        byte[] frame,
        CancellationToken cancellationToken
    )
    {
        var entry = new BinaryLogEntry
        {
            Term = term,
            Content = frame,
            Context = proposal,
        };
        await _engine!.ReplicateAsync(entry, cancellationToken);
    }

    private static AppendOutcome SettledOr(
        Proposal proposal,
        string reason,
        string refusal = "leadership was lost before it was written"
    )
    {
        if (proposal.Outcome is { } outcome)
        {
            return outcome;
        }

        return proposal.IsWritten ? new(AppendStatus.Unknown, 0, reason) : Rejected(refusal);
    }

    private static AppendOutcome Rejected(string reason) => new(AppendStatus.Rejected, 0, reason);
}
