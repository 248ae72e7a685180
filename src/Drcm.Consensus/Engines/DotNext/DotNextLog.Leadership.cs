using System.Diagnostics;
using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Entries;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

public sealed partial class DotNextLog
{
    private readonly Lock _leadershipSync = new();
    private readonly ChangeSignal _leaderChanged = new();
    private (long Term, CancellationToken Token)? _own;

    private async Task LeadUntilStoppedAsync()
    {
        try
        {
            await LeadAsync();
        }
        catch (Exception e) when (e is UnreachableException or LogDamagedException)
        {
            // The engine, or its log, has failed and does not recover.
            _committed.Fail(e);
        }
    }

    /// <summary>Waits until this member is elected, then commits a barrier of the new term. Only then is everything
    /// before it committed and applied here, so only then does this member report itself as leader.</summary>
    private async Task LeadAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            var token = await ElectedAsync();
            var term = CurrentTerm;
            if (!await CommitBarrierAsync(term, token))
            {
                // The next attempt may fail at once too, until another task has made this member step down.
                await Task.Yield();
                continue;
            }

            await using (token.Register(PublishLeadership))
            {
                lock (_leadershipSync)
                {
                    _own = (term, token);
                }

                PublishLeadership();
                var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                await using (token.Register(() => lost.TrySetResult()))
                {
                    await lost.Task.WaitAsync(_stop.Token);
                }
            }

            // The engine may miss the answer of a member that it has just removed, and step down.
            if (IsOnlyMember && !StandsBy)
                await _engine!.GiveUpLeaderAsync(mayStand: true, _stop.Token);
        }
    }

    /// <summary>After an election, the engine waits for the index of the term's first entry, even if another leader
    /// has shortened the log meanwhile. So the wait begins again with each change of the leader.</summary>
    private async Task<CancellationToken> ElectedAsync()
    {
        while (true)
        {
            var changed = _leaderChanged.Next;
            using var waiting = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
            var elected = _engine!.WaitForLeadershipAsync(waiting.Token);
            if (await Task.WhenAny(elected, changed) == elected)
                return await elected;
            await waiting.CancelAsync();
        }
    }

    private long CurrentTerm => _store!.Term;

    private async Task<bool> CommitBarrierAsync(long term, CancellationToken leadership)
    {
        var proposal = _committed.Propose();
        try
        {
            await ReplicateAsync(proposal, term, EntryFrame.WriteBarrier(proposal.Id), _stop.Token);
            return proposal.Outcome is not null && !leadership.IsCancellationRequested;
        }
        catch (Exception e) when (e is NotLeaderException or StoreUnavailableException)
        {
            return false;
        }
        finally
        {
            _committed.Forget(proposal);
        }
    }

    /// <summary>In its first round, a new leader only finds out where the logs of the others end. The second round
    /// sends them its first entry, and would start a heartbeat later. This method runs between the engine's change of
    /// state and the first round, so the round that it forces is the second one.</summary>
    private void OnLeaderChanged(RaftClusterMember? leader)
    {
        _leaderChanged.Raise();
        if (leader is { IsRemote: false })
        {
            _ = _engine!.HurryAsync(_stop.Token);
            if (MustStepDown)
                _standingChanged.Raise();
        }

        PublishLeadership();
    }

    private void PublishLeadership()
    {
        Leadership published;
        lock (_leadershipSync)
        {
            published = Observe();
            if (!_leadership.Publish(published))
            {
                return;
            }
        }

        if (published.IsSelf)
        {
            LogLeads(_logger, _options.Self, published.Term);
        }
        else if (published.Leader is { } leader)
        {
            LogFollows(_logger, leader, published.Term);
        }
        else
        {
            LogNoLeader(_logger, published.Term);
        }
    }

    /// <summary>After a step-down, the engine still names this member until another leader appears. So its own name
    /// counts only together with the leadership token.</summary>
    private Leadership Observe()
    {
        if (
            _committed.Fault is null
            && Trouble is null
            && _own is { Token.IsCancellationRequested: false } own
            && !_store!.HasDroppedEntriesSince(own.Term)
        )
        {
            return new(own.Term, _options.Self, true);
        }

        return new(CurrentTerm, _engine?.Leader is { IsRemote: true } leader ? NameOf(leader) : null, false);
    }

    private string? NameOf(RaftClusterMember member) => _members!.InForce.List.Find(member.EndPoint)?.Name;
}
