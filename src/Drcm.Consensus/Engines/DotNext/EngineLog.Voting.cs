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
    private volatile Candidacy _candidacy = new(-1, [], Task.CompletedTask);

    /// <summary>Called under the engine's lock, before a new candidate asks for votes.</summary>
    public Action? BeforeVoting { get; set; }

    long IPersistentState.Term => Math.Max(_store.Term, _candidacy.Term);

    bool IPersistentState.IsVotedFor(in ClusterMemberId id) =>
        (_candidacy is var own && own.Term >= _store.Term ? own.Self : _store.VotedFor) is not { } vote
        || BytesOf(id).AsSpan().SequenceEqual(vote);

    /// <summary>Completes when the newest vote of this member for itself is on stable storage. Every later write waits
    /// for that, and so does the first entry of a leader. So a vote that a power failure has taken back was never
    /// counted, and nothing was acknowledged in its term.</summary>
    public Task OwnVoteStoredAsync(CancellationToken token) => _candidacy.Stored.WaitAsync(token);

    /// <summary>Returns before the flush, so that the candidate asks the others meanwhile. Otherwise the next member in
    /// turn would vote for itself during a slow flush.</summary>
    async ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token)
    {
        await OwnVoteStoredAsync(token);
        var (term, self) = (_store.Term + 1, BytesOf(member));
        _candidacy = new(term, self, SaveVoteAsync(term, self, token));
        BeforeVoting?.Invoke();
        return term;
    }

    async ValueTask IPersistentState.UpdateTermAsync(long term, bool resetLastVote, CancellationToken token)
    {
        await OwnVoteStoredAsync(token);
        await SaveVoteAsync(term, resetLastVote ? null : _store.VotedFor, token);
    }

    async ValueTask IPersistentState.UpdateVotedForAsync(ClusterMemberId member, CancellationToken token)
    {
        await OwnVoteStoredAsync(token);
        await SaveVoteAsync(_store.Term, BytesOf(member), token);
    }

    /// <summary>Appends the leader's own entry. It is flushed while the others are asked, because a commit has to wait
    /// for both.</summary>
    async ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken token)
    {
        await OwnVoteStoredAsync(token);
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

    /// <summary>Until this method has ended, the member neither votes nor acknowledges entries.</summary>
    private async Task SaveVoteAsync(long term, byte[]? votedFor, CancellationToken token)
    {
        while (true)
        {
            try
            {
                await OnWriterAsync(() => _store.SaveVote(term, votedFor));
                return;
            }
            catch (StoreUnavailableException)
            {
                await _store.UsableAsync(token);
            }
        }
    }

    /// <summary>A vote of this member for itself.</summary>
    /// <param name="Stored">Completes when it is on stable storage.</param>
    private sealed record Candidacy(long Term, byte[] Self, Task Stored);
}
