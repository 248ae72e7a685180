using System.Security.Cryptography;
using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;

namespace Drcm.Consensus.Membership;

/// <content>Finds out, without a leader, whether a new cluster starts, and whether this node was removed while it was
/// unreachable.</content>
public sealed partial class ClusterLog
{
    private static readonly TimeSpan PollMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PollMax = TimeSpan.FromSeconds(1);

    /// <summary>Poll interval of a voter, which only checks whether it was removed or members have lost their
    /// logs.</summary>
    private static readonly TimeSpan VoterPollInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan HelloTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long a late voter asks again for the answers that it lacks, before it leaves the members.</summary>
    private static readonly TimeSpan SilentVoterMax = TimeSpan.FromSeconds(5);
    private readonly JoinTimeout _timeout;
    private readonly ChangeSignal _looking = new();
    private string? _waiting;
    private long? _lacksAnswersSince;
    private long _leaderLostAt;

    /// <summary>The members at the time when this node was removed from them; empty: it was not.</summary>
    private volatile string[] _formerMembers = [];

    /// <summary>Whether this node may start a new cluster. A removed node may not: its spool is empty too, and if it
    /// was the only node at its start, it would be a majority.</summary>
    private bool MayBegin => Generation.IsFirst && _formerMembers is [] && _options.Members.ContainsKey(_options.Self);

    /// <summary>Whether this member lost its leader a moment ago, and so polls more often. It may have been removed,
    /// and the others may not have committed that yet. Its resources are not handed over until it reads the log
    /// again.</summary>
    private bool HasJustLostLeader =>
        Leadership.Leader is null
        && Volatile.Read(ref _leaderLostAt) is not 0 and var at
        && _options.Clock.GetElapsedTime(at) < VoterPollInterval;

    /// <summary>Digest of the configuration and the initial members. Only nodes with the same digest start a cluster
    /// together.</summary>
    private string BeginningDigest =>
        $"{_options.Digest}"
        + $"/{Convert.ToHexString(SHA256.HashData(MemberList.Of(_options.Members).ToBytes()))[..16]}";

    private async Task MindAsync()
    {
        var pause = PollMin;
        while (!_stop.IsCancellationRequested)
        {
            var looking = _looking.Next;
            if (Current is FollowedLog following)
            {
                await DropFormerLogAsync();
                await following.RefreshPositionAsync(_stop.Token);
            }

            switch (Current)
            {
                case FollowedLog learner when MayBegin:
                    await TryBeginAsync(learner);
                    break;
                case FollowedLog learner:
                    Say(
                        learner.HasFollowed
                            ? null
                            : "it waits until it can copy the log from one of "
                                + $"{string.Join(", ", _options.Members.Keys)}"
                                + $"{(Generation.IsFirst ? "" : $" in generation {Generation}")}"
                    );
                    await LeaveMembersAsync(learner);
                    break;
                case DotNextLog voter:
                    pause = HasJustLostLeader ? PollMin * 2 : VoterPollInterval;
                    await LookForLostLogsAsync(voter);
                    await LookWhetherTakenOutAsync(voter, _timeout.IsForsaken(voter, voter.LastIndex));
                    break;
                default:
                    break;
            }

            await Task.WhenAny(
                looking,
                pause < PollMax ? Task.Delay(pause, _stop.Token) : CommonPause.EndAsync(pause, _stop.Token)
            );
            pause = pause * 2 < PollMax ? pause * 2 : PollMax;
        }
    }

    /// <summary>Starts a new cluster if a majority of the configured voters, including this one, has an empty spool
    /// (O12). A voter that comes later joins this start if no other voter has ever met it. Otherwise it may be a member
    /// that has lost its spool.</summary>
    private async Task TryBeginAsync(FollowedLog learner)
    {
        var others = _options.Members.Keys.Where(v => v != _options.Self).ToList();
        var answers = await HelloAsync(others, HelloState.Empty);
        var empty = others
            .Where(o => answers.TryGetValue(o, out var a) && a.State == HelloState.Empty && a.Digest == BeginningDigest)
            .ToList();
        var begun = others
            .Where(o =>
                answers.TryGetValue(o, out var a)
                && a is { State: HelloState.Cluster, HasMet: false, ListIndex: 0 }
                && a.Digest == BeginningDigest
            )
            .ToList();
        var allWelcome =
            begun.Count > 0 && begun.Count + empty.Count == answers.Count && begun.All(b => IsOfBeginning(answers[b]));
        if (allWelcome && answers.Count == others.Count)
        {
            // The present time would be a later term, and depose the leader that the others have elected meanwhile.
            await BeginAsync(
                _stop.Token,
                learner.Leadership is { Leader: { } leader } led && begun.Contains(leader) ? led.Term : null
            );
        }
        else if (
            allWelcome
            && _options.Clock.GetElapsedTime(_lacksAnswersSince ??= _options.Clock.GetTimestamp()) < SilentVoterMax
        )
        {
            Say(
                "the cluster has just started; it waits for the answer of "
                    + $"{string.Join(", ", others.Except(answers.Keys))}"
            );
        }
        else if (answers.Values.Any(a => a.State == HelloState.Cluster))
        {
            Say(
                learner.HasFollowed
                    ? null
                    : "the cluster exists already; it waits until it can copy the log from one of its voters"
            );
            await LeaveMembersAsync(learner);
        }
        else if (HasMajority(empty.Count + 1) && HasMajority(await AskToBeginAsync(empty) + 1))
        {
            await BeginAsync(_stop.Token);
        }
        else
        {
            Say(
                $"it waits for a majority of {string.Join(", ", _options.Members.Keys)} with empty spools; "
                    + $"{(empty.Count == 0 ? "none" : string.Join(", ", empty))} answered. "
                    + "If a node runs and does not answer, a firewall blocks its tcpport (docs/installing.md)"
            );
        }
    }

    /// <summary>Asks the leader to remove this member, so that it can be added like a new node. A member that has lost
    /// its log, or that starts for the first time after the others, cannot vote: it may have voted before.</summary>
    private async Task LeaveMembersAsync(FollowedLog learner)
    {
        if (
            learner.Leadership.Leader is not { } leader
            || learner.Members.All(m => m.Name != _options.Self)
            || HasStoredLog
        )
        {
            return;
        }

        try
        {
            await _requests.AskAsync(leader, RequestKinds.RemoveMe, default, _stop.Token);
        }
        catch (PeerUnreachableException)
        {
            // It asks again after a pause.
        }
    }

    /// <summary>Asks voters with empty spools to start the cluster.</summary>
    /// <returns>How many of them have started it, and have never met this node.</returns>
    private async Task<int> AskToBeginAsync(List<string> voters)
    {
        var answers = await HelloAsync(voters, HelloState.Begin);
        return answers.Values.Count(a => a is { State: HelloState.Cluster, HasMet: false });
    }

    private bool IsOfBeginning(Hello answer) =>
        answer.List.Members.SequenceEqual(MemberList.Of(_options.Members).Members);

    private bool HasMajority(int count) => count > _options.Members.Count / 2;

    private Task BeginAsync(CancellationToken cancellationToken, long? firstTerm = null) =>
        _options.Members.ContainsKey(_options.Self)
            ? SwitchFromAsync<FollowedLog>(() => NewVoter(_options.Members, null, firstTerm), cancellationToken)
            : Task.CompletedTask;

    /// <summary>Asks the others whether this member was removed, if it has no leader, and then makes it a learner. A
    /// removed member receives no more entries, not even the one that removes it.</summary>
    private async Task LookWhetherTakenOutAsync(DotNextLog voter, bool isForsaken)
    {
        if (voter.IsInForce)
        {
            _timeout.Join();
        }

        if (_timeout.IsAsked || (voter.Leadership.Leader is not null && voter.IsInForce))
        {
            return;
        }

        var (isOut, seen) = (voter.IsTakenOut, voter.NewestListIndex);
        if (!isOut && (voter.WasMember || isForsaken))
        {
            var others = voter
                .Members.Select(m => m.Name)
                .Concat(_options.Members.Keys)
                .Where(n => n != _options.Self)
                .Distinct()
                .ToList();
            var newest = (await HelloAsync(others, HelloState.Cluster))
                .Values.Where(a => a.State == HelloState.Cluster && a.List.Count > 0)
                .MaxBy(a => a.ListIndex);
            isOut =
                newest is not null
                && newest.List.Find(_options.Self) is null
                && newest.ListIndex
                    >= (
                        voter.IsInForce ? voter.NewestListIndex + 1
                        : voter.WasMember ? voter.NewestListIndex
                        : 0
                    );
        }

        if (isOut && !_stop.IsCancellationRequested)
        {
            _formerMembers = [.. voter.Members.Select(m => m.Name).Union([_options.Self])];
            // Before its log was closed, this node may have answered a leader that is adding it again, or has done so.
            // Such answers counted, so the log has to stay.
            await SwitchFromAsync<DotNextLog>(
                () =>
                    _timeout.IsAsked || voter.NewestListIndex > seen
                        ? NewVoter(_options.Members, null)
                        : NewLearnerAfterRemoval(),
                _stop.Token
            );
        }
    }

    private async Task<Dictionary<string, Hello>> HelloAsync(IEnumerable<string> nodes, HelloState state)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        timeout.CancelAfter(HelloTimeout);
        var question = new Hello(state, HasMet: false, 0, BeginningDigest, MemberList.Empty).ToBytes();
        var answers = await Task.WhenAll(
            nodes.Select(async n => (Name: n, Answer: await HelloAsync(n, question, timeout.Token)))
        );
        return answers
            .Where(a => a.Answer is not null)
            .ToDictionary(a => a.Name, a => a.Answer!, StringComparer.Ordinal);
    }

    private async Task<Hello?> HelloAsync(string node, byte[] question, CancellationToken cancellationToken)
    {
        try
        {
            return Hello.Read((await _requests.AskAsync(node, RequestKinds.Hello, question, cancellationToken)).Span);
        }
        catch (Exception e) when (e is PeerUnreachableException or OperationCanceledException)
        {
            return null;
        }
    }

    private void Say(string? waiting)
    {
        if (Interlocked.Exchange(ref _waiting, waiting) == waiting)
        {
            return;
        }

        if (waiting is not null)
        {
            LogWaiting(_logger, _options.Self, waiting);
        }

        HealthChanged?.Invoke();
    }
}
