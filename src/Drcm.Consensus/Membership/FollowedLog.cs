using System.Diagnostics;
using System.Runtime.CompilerServices;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;

namespace Drcm.Consensus.Membership;

/// <summary>A learner's log. It stores nothing: its readers ask a voter for the next entries. If a voter does not
/// answer, or knows no leader, the next voter is asked.</summary>
/// <param name="voters">The voters to ask until a member list has been received.</param>
internal sealed class FollowedLog(string self, IPeerRequests requests, Func<IReadOnlyList<string>> voters)
    : IReplicatedLog
{
    private static readonly TimeSpan BackOffMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan BackOffMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LookAfter = TimeSpan.FromSeconds(1);
    private readonly LeadershipState _leadership = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _sync = new();
    private readonly Restraint _restraint = new();
    private readonly Dictionary<FollowRequest, Task<FollowAnswer>> _asked = [];
    private IReadOnlyList<LogMember> _members = [];
    private string? _source;

    /// <summary>Learners begin with different voters, so that these share the work.</summary>
    private int _turn = self.Sum(c => c);
    private long _answeredAt;
    private bool _hasEntries;
    private (long Term, long Index) _tip;

    public Leadership Leadership => _leadership.Current;

    public LogRole Role => LogRole.Learner;

    public IReadOnlyList<LogMember> Members => Volatile.Read(ref _members);

    /// <summary>Term and index of the newest entry received.</summary>
    public (long Term, long Index) Tip
    {
        get
        {
            lock (_sync)
            {
                return _tip;
            }
        }
    }

    /// <summary>Whether there is a cluster: a voter knows a leader, or has sent entries.</summary>
    public bool HasFollowed => Volatile.Read(ref _hasEntries) || Leadership.Leader is not null;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public IAsyncEnumerable<Leadership> WatchLeadershipAsync(CancellationToken cancellationToken) =>
        _leadership.WatchAsync(cancellationToken);

    public ValueTask<AppendOutcome> AppendAsync(
        long expectedVersion,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken
    ) => RefuseAsync();

    public ValueTask<AppendOutcome> AddMemberAsync(LogMember member, CancellationToken cancellationToken) =>
        RefuseAsync();

    public ValueTask<AppendOutcome> RemoveMemberAsync(string name, CancellationToken cancellationToken) =>
        RefuseAsync();

    public ValueTask CompactAsync(long index, ReadOnlyMemory<byte> state, CancellationToken cancellationToken) =>
        ValueTask.CompletedTask;

    public ValueTask ResignAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public async IAsyncEnumerable<CommittedEntry> ReadCommittedAsync(
        long afterIndex,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        ArgumentOutOfRangeException.ThrowIfNegative(afterIndex);
        var cursor = afterIndex;
        SnapshotInParts snapshot = new();
        while (true)
        {
            var answer = await SharedAsync(new(cursor, snapshot.Index, snapshot.Offset)).WaitAsync(cancellationToken);
            if (answer.Snapshot is { } part)
            {
                if (snapshot.Add(part) is { } whole && whole.Index > cursor)
                {
                    cursor = whole.Index;
                    Note(whole);
                    yield return whole;
                }

                continue;
            }

            snapshot = new();
            foreach (var entry in answer.Entries)
            {
                if (entry.Index > cursor)
                {
                    cursor = entry.Index;
                    Note(entry);
                    yield return entry;
                }
            }
        }
    }

    public async ValueTask<long> ReadBarrierAsync(CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        var backOff = BackOffMin;
        long? target = null;
        while (true)
        {
            var answer = await AskAsync(new(FollowRequest.NothingYet, 0, 0), either.Token, cancellationToken);
            if (target is null && answer.Leader is { } leader)
            {
                target = await ConfirmAsync(leader, either.Token);
            }

            if (target is { } index && answer.UpTo >= index)
            {
                // A leader of an earlier release may name an entry that no reader gets, and none may follow it.
                var from = index == 0 ? answer : await AskAsync(new(index - 1, 0, 0), either.Token, cancellationToken);
                return from.Entries.Count > 0 || from.Snapshot is not null ? index : Tip.Index;
            }

            await WaitAsync(backOff, either.Token, cancellationToken);
            backOff = Longer(backOff);
        }
    }

    public ValueTask DisposeAsync() => new(_stop.CancelAsync());

    private void Note(in CommittedEntry entry)
    {
        lock (_sync)
        {
            if (entry.Index > _tip.Index)
            {
                _tip = (entry.Term, entry.Index);
            }
        }
    }

    private static TimeSpan Longer(TimeSpan backOff) => backOff * 2 < BackOffMax ? backOff * 2 : BackOffMax;

    private async ValueTask<long?> ConfirmAsync(string leader, CancellationToken cancellationToken)
    {
        try
        {
            return JoinRequest.ReadAnswer(
                (await requests.AskAsync(leader, RequestKinds.Barrier, default, cancellationToken)).Span
            );
        }
        catch (Exception e) when (e is PeerUnreachableException or IOException)
        {
            return null;
        }
    }

    /// <summary>Asks a voter for the current position if no reader has done so for a while. Makes one
    /// attempt.</summary>
    public async Task RefreshPositionAsync(CancellationToken cancellationToken)
    {
        if (
            Source() is not { } source
            || Stopwatch.GetElapsedTime(Volatile.Read(ref _answeredAt)) < LookAfter
            || _restraint.Left > TimeSpan.Zero
        )
        {
            return;
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        timeout.CancelAfter(LookAfter);
        try
        {
            await AskAsync(source, new(FollowRequest.NothingYet, 0, 0), timeout.Token);
        }
        catch (Exception e) when (e is PeerUnreachableException or OperationCanceledException)
        {
            Leave(source);
        }
    }

    /// <summary>Readers that have come equally far wait for the same answer. The request outlasts a reader that
    /// leaves.</summary>
    private Task<FollowAnswer> SharedAsync(FollowRequest request)
    {
        lock (_sync)
        {
            foreach (var ended in _asked.Where(a => a.Value.IsCompleted).ToArray())
            {
                _asked.Remove(ended.Key);
            }

            return _asked.TryGetValue(request, out var running)
                ? running
                : _asked[request] = Task.Run(() => AskAsync(request, _stop.Token, CancellationToken.None).AsTask());
        }
    }

    /// <summary>Asks the voters in turn until one answers.</summary>
    private async ValueTask<FollowAnswer> AskAsync(
        FollowRequest request,
        CancellationToken either,
        CancellationToken caller
    )
    {
        var backOff = BackOffMin;
        while (true)
        {
            var source = Source();
            try
            {
                if (source is not null && await AskAsync(source, request, either) is { } answer)
                {
                    return answer;
                }
            }
            catch (PeerUnreachableException)
            {
                // The next voter may answer.
            }
            catch (OperationCanceledException e) when (!caller.IsCancellationRequested)
            {
                throw new ObjectDisposedException("the log was stopped", e);
            }

            Leave(source);
            _leadership.Publish(_leadership.Current with { Leader = null });
            await WaitAsync(backOff + _restraint.Left, either, caller);
            backOff = Longer(backOff);
        }
    }

    /// <returns>Null: the answer is in an unknown format.</returns>
    private async ValueTask<FollowAnswer?> AskAsync(
        string source,
        FollowRequest request,
        CancellationToken cancellationToken
    )
    {
        if (FollowAnswer.Read(await SendAsync(source, request, cancellationToken)) is not { } answer)
        {
            return null;
        }

        if (
            answer.Entries.Count > 0
            || answer.Snapshot is not null
            || request.After is > 0 and not FollowRequest.NothingYet
        )
        {
            Volatile.Write(ref _hasEntries, true);
        }

        Volatile.Write(ref _answeredAt, Stopwatch.GetTimestamp());
        Volatile.Write(ref _members, answer.Members.Members);
        _leadership.Publish(new(answer.Term, answer.Leader, false));
        if (answer.Leader is null && answer.Entries.Count == 0 && answer.Snapshot is null)
        {
            Leave(source);
        }

        return answer;
    }

    private async ValueTask<ReadOnlyMemory<byte>> SendAsync(
        string source,
        FollowRequest request,
        CancellationToken cancellationToken
    )
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            var answer = await requests.AskAsync(source, RequestKinds.Follow, request.ToBytes(), cancellationToken);
            _restraint.Answered();
            return answer;
        }
        catch (Exception e) when (e is PeerUnreachableException or OperationCanceledException)
        {
            _restraint.Failed(Stopwatch.GetElapsedTime(began));
            throw;
        }
    }

    /// <summary>The voter that is asked now. All readers use the same one: after a read barrier, this voter has the
    /// entries that the barrier covers.</summary>
    private string? Source()
    {
        lock (_sync)
        {
            if (_source is null)
            {
                var known = Members.Count > 0 ? [.. Members.Select(m => m.Name)] : voters();
                var others = known.Where(v => v != self).ToList();
                _source = others.Count == 0 ? null : others[_turn++ % others.Count];
            }

            return _source;
        }
    }

    private void Leave(string? source)
    {
        lock (_sync)
        {
            if (_source == source)
            {
                _source = null;
            }
        }
    }

    private static async ValueTask WaitAsync(TimeSpan time, CancellationToken either, CancellationToken caller)
    {
        await Task.Delay(time, either).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        caller.ThrowIfCancellationRequested();
        ObjectDisposedException.ThrowIf(either.IsCancellationRequested, typeof(FollowedLog));
    }

    private ValueTask<AppendOutcome> RefuseAsync() =>
        ValueTask.FromResult<AppendOutcome>(new(AppendStatus.Rejected, 0, Leadership.WhyNotHere));
}
