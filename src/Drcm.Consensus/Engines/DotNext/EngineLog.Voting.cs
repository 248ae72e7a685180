using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Entries;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

/// <content>Stores terms, votes, and the entries that a leader writes itself. If storing a term or a vote throws an
/// exception, the engine stops for good. If writing the first entry of a new leader does, the member stays a candidate.
/// So these methods wait while the disk refuses writes.</content>
internal sealed partial class EngineLog
{
    async ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token)
    {
        var term = _store.Term + 1;
        await SaveVoteAsync(term, BytesOf(member), token);
        return term;
    }

    ValueTask IPersistentState.UpdateTermAsync(long term, bool resetLastVote, CancellationToken token) =>
        SaveVoteAsync(term, resetLastVote ? null : _store.VotedFor, token);

    ValueTask IPersistentState.UpdateVotedForAsync(ClusterMemberId member, CancellationToken token) =>
        SaveVoteAsync(_store.Term, BytesOf(member), token);

    /// <summary>Appends the leader's own entry. It is flushed while the others are asked, because a commit has to wait
    /// for both.</summary>
    async ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken token)
    {
        while (true)
        {
            try
            {
                return await AppendOwnAsync(entry, token);
            }
            catch (StoreUnavailableException) when (entry is EmptyLogEntry)
            {
                await _store.UsableAsync(token);
            }
        }
    }

    /// <summary>Compares the term under the lock that also protects the entries of a newer leader.</summary>
    private async ValueTask<long> AppendOwnAsync<TEntry>(TEntry entry, CancellationToken token)
        where TEntry : IRaftLogEntry
    {
        await _appending.WaitAsync(token);
        try
        {
            if (entry.Term != _store.Term || _store.HasDroppedEntriesSince(entry.Term))
            {
                throw new NotLeaderException();
            }

            var payload = await PayloadOfAsync(entry, token);
            var index = _store.Append(entry.Term, KindOf(entry), entry.CommandId, payload);
            if (entry is IInputLogEntry { Context: Proposal proposal })
            {
                proposal.IsWritten = true;
            }
            else if (entry.IsConfiguration)
            {
                ListsChanged?.Invoke();
            }

            return index;
        }
        finally
        {
            _appending.Release();
        }
    }

    /// <summary>The engine calls this method under its lock for changes of state. Until it returns, the member neither
    /// votes nor follows a leader.</summary>
    private async ValueTask SaveVoteAsync(long term, byte[]? votedFor, CancellationToken token)
    {
        while (true)
        {
            try
            {
                _store.SaveVote(term, votedFor);
                return;
            }
            catch (StoreUnavailableException)
            {
                await _store.UsableAsync(token);
            }
        }
    }
}
