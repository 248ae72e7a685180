using DotNext.Net.Cluster.Consensus.Raft;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;

namespace Drcm.Consensus.Engines.DotNext;

public sealed partial class DotNextLog
{
    /// <summary>The leader stops adding a node that has received no further entries for this time.</summary>
    private static readonly TimeSpan NoProgressMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CatchUpPause = TimeSpan.FromMilliseconds(20);
    private readonly SemaphoreSlim _changing = new(1, 1);
    private readonly Lock _peersSync = new();
    private EngineMembers? _members;

    /// <inheritdoc/>
    public LogRole Role => Members.Any(m => m.Name == _options.Self) ? LogRole.Voter : LogRole.Learner;

    /// <inheritdoc/>
    public IReadOnlyList<LogMember> Members => _members?.Committed.Members ?? [];

    /// <summary>Index of the newest entry in this member's log, committed or not.</summary>
    internal long LastIndex => _store?.LastIndex ?? 0;

    /// <summary>The answer to a join request: <see cref="LastIndex"/>, but the list that adds this member counts only
    /// when the engine uses it.</summary>
    internal long JoinedIndex => IsInForce && _engine?.IsMember != true ? NewestListIndex - 1 : LastIndex;

    /// <summary>Index of the newest member list that is known to be committed; 0 for the initial list.</summary>
    internal long CommittedListIndex => _store?.ListAt(_store.CommitIndex).Index ?? 0;

    /// <summary>Index of the newest member list in this member's log, committed or not.</summary>
    internal long NewestListIndex => _store?.NewestList.Index ?? 0;

    /// <summary>Newest index that can be read on this member.</summary>
    internal long AppliedIndex => _committed.AppliedIndex;

    /// <summary>Whether the initial list, or any list in the log, contains this member.</summary>
    internal bool WasMember => _members?.WasMember(_options.Self) == true;

    /// <summary>Whether this node was a member, and a committed list no longer contains it.</summary>
    internal bool IsTakenOut => _members?.IsTakenOut(_options.Self) == true;

    /// <summary>Whether the newest member list in the log contains this member.</summary>
    internal bool IsInForce => _members?.InForce.List.Find(_options.Self) is not null;

    /// <summary>Whether this is a member of a new cluster whose log is still empty.</summary>
    internal bool IsAtBeginning => IsInForce && LastIndex == 0;

    /// <summary>The newest member list in the log, committed or not.</summary>
    internal MemberList NewestList => _members?.InForce.List ?? MemberList.Empty;

    private bool IsOnlyMember => NewestList.Members is [var only] && only.Name == _options.Self;

    /// <summary>The nodes of cm.cfg that may get the vote of a joining node. None while its log is short, because
    /// it could complete the majority of an outdated list, unless the log has only one member. A log that reaches the
    /// floor refuses outdated candidates, so after a restart all nodes of cm.cfg count.</summary>
    private MemberList Inviters(MembersFile file) =>
        file.Initial.Count == 0
        && (_options.JoinFloor is null ? _store!.LastIndex >= file.Floor : _options.Members.Count == 2)
            ? MemberList.Of(_options.Members).Without(_options.Members[_options.Self])
            : MemberList.Empty;

    private IPEndPoint? PlaceOf(string member) =>
        _options.PlaceOf is null ? null
        : member == _options.Self ? _options.Members[member]
        : _options.PlaceOf(member);

    /// <inheritdoc/>
    public async ValueTask<AppendOutcome> AddMemberAsync(LogMember member, CancellationToken cancellationToken)
    {
        if (await BeginChangeAsync(cancellationToken) is { } refusal)
        {
            return refusal;
        }

        try
        {
            var (index, list) = _members!.InForce;
            if (list.Members.Contains(member))
            {
                return new(AppendStatus.Committed, index, "");
            }

            if ((list.Find(member.Name) ?? list.Find(member.EndPoint)) is { } other)
            {
                return Rejected($"{other.Name} is a member at {other.EndPoint}");
            }

            if (list.Count == MemberList.MembersMax)
            {
                return Rejected($"there are {MemberList.MembersMax} members already");
            }

            _members.Candidate = member;
            ConnectPeers();
            return await JoinAsync(member, cancellationToken);
        }
        finally
        {
            _members!.Candidate = null;
            ConnectPeers();
            _changing.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask<AppendOutcome> RemoveMemberAsync(string name, CancellationToken cancellationToken)
    {
        if (await BeginChangeAsync(cancellationToken) is { } refusal)
        {
            return refusal;
        }

        try
        {
            var (index, list) = _members!.InForce;
            if (list.Find(name) is not { } member)
            {
                return new(AppendStatus.Committed, index, "");
            }

            if (list.Count == 1)
            {
                return Rejected($"{name} is the only member");
            }

            if (name == _options.Self)
            {
                await ResignAsync(cancellationToken);
                return Rejected($"{name} was the leader and has resigned: the next leader removes it");
            }

            return await ChangeAsync(index, c => _engine!.RemoveMemberAsync(member.EndPoint, c), cancellationToken)
                ?? Rejected($"{name} could not be removed");
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <returns>Null if the change may start. <see cref="_changing"/> is then held.</returns>
    private async ValueTask<AppendOutcome?> BeginChangeAsync(CancellationToken cancellationToken)
    {
        _committed.ThrowIfFaulty();
        if (!Leadership.IsSelf)
        {
            return Rejected(Leadership.WhyNotHere);
        }

        if (!await _changing.WaitAsync(TimeSpan.Zero, cancellationToken))
        {
            return Rejected("another change of the members is under way");
        }

        if (_members!.InForce.Index > _store!.CommitIndex)
        {
            _changing.Release();
            return Rejected("the last change of the members is not committed yet");
        }

        return null;
    }

    /// <summary>Lets a new node catch up, and adds it to the members. The engine sends the missing entries in a few
    /// rounds without a pause. If these are not enough, the next attempt continues.</summary>
    private async ValueTask<AppendOutcome> JoinAsync(LogMember member, CancellationToken cancellationToken)
    {
        var before = _members!.InForce.Index;
        var request = new JoinRequest(_store!.LastIndex, _members.InForce.List.With(member)).ToBytes();
        var (reached, since) = (-1L, TimeProvider.System.GetTimestamp());
        while (true)
        {
            string problem;
            try
            {
                var answer = await _requests.AskAsync(member.Name, RequestKinds.Join, request, cancellationToken);
                var lastIndex = JoinRequest.ReadAnswer(answer.Span);
                if (lastIndex > reached)
                {
                    (reached, since) = (lastIndex, TimeProvider.System.GetTimestamp());
                }

                if (
                    await ChangeAsync(before, c => _engine!.AddMemberAsync(member.EndPoint, c), cancellationToken) is
                    { } outcome
                )
                {
                    if (outcome.Status == AppendStatus.Committed && NewestList.Count == 2)
                    {
                        await UntilFollowsAsync(member, request, cancellationToken);
                    }

                    return outcome;
                }

                problem = $"its log ends at entry {reached}";
            }
            catch (PeerUnreachableException e)
            {
                problem = e.Message;
            }

            if (TimeProvider.System.GetElapsedTime(since) > NoProgressMax)
            {
                return Rejected($"{member.Name} does not catch up: {problem}");
            }

            if (!Leadership.IsSelf)
            {
                return Rejected("leadership was lost before it was written");
            }

            await Task.Delay(CatchUpPause, cancellationToken);
        }
    }

    /// <summary>Waits until the second member has the new member list and answers the leader. A node may answer nothing
    /// for a second while its engine makes it a member. If it became the second voter meanwhile, it would not learn
    /// that, and the first voter would lose its lease.</summary>
    private async Task UntilFollowsAsync(LogMember member, byte[] request, CancellationToken cancellationToken)
    {
        var (listIndex, since, hasList) = (NewestListIndex, TimeProvider.System.GetTimestamp(), false);
        while (Leadership.IsSelf && TimeProvider.System.GetElapsedTime(since) < NoProgressMax)
        {
            // With two members, a round needs the answer of the new one.
            await _engine!.HurryAsync(cancellationToken);
            if (hasList)
                return;
            try
            {
                var answer = await _requests.AskAsync(member.Name, RequestKinds.Join, request, cancellationToken);
                hasList = JoinRequest.ReadAnswer(answer.Span) >= listIndex;
            }
            catch (PeerUnreachableException)
            {
                // If that lasts, the leadership ends.
            }

            if (!hasList)
                await Task.Delay(CatchUpPause, cancellationToken);
        }
    }

    /// <returns>Null if the engine changed nothing.</returns>
    private async ValueTask<AppendOutcome?> ChangeAsync(
        long before,
        Func<CancellationToken, Task<bool>> change,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await change(cancellationToken) ? new(AppendStatus.Committed, _members!.InForce.Index, "") : null;
        }
        catch (Exception e) when (e is NotLeaderException or StoreUnavailableException or ObjectDisposedException)
        {
            var reason =
                e is NotLeaderException ? "leadership was lost"
                : e is StoreUnavailableException ? e.Message
                : "the log was stopped";
            // A list that was written to the log may commit even after an error.
            return _members!.InForce.Index == before
                ? Rejected($"{reason} before it was written")
                : new(AppendStatus.Unknown, 0, $"{reason} before its commit was known");
        }
    }

    private void OnMembersChanged()
    {
        var (index, list) = _members!.InForce;
        LogMembers(_logger, index, string.Join(", ", list.Members.Select(m => m.Name)));
        ConnectPeers();
        PublishLeadership();
        MembersChanged?.Invoke();
    }

    /// <summary>Gives the transport its peers: the members, and the node that is about to become one.</summary>
    private void ConnectPeers()
    {
        lock (_peersSync)
        {
            Dictionary<string, IPEndPoint> all = new(StringComparer.Ordinal);
            foreach (
                var member in (_members?.InForce.List.Members ?? []).Append(_members?.Candidate).OfType<LogMember>()
            )
            {
                all[member.Name] = member.EndPoint;
            }

            _transport.SetPeers(all);
        }
    }
}
