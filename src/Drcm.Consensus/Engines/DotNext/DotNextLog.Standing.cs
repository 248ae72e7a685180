using System.Diagnostics;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>Controls whether this member may become a candidate: not while its disk refuses writes, nor after it has
/// resigned. The engine ignores calls for this if its state changes at the same moment. It also stops taking part in
/// elections if a takeover of leadership fails. So the wanted state is compared with the actual one
/// regularly.</summary>
public sealed partial class DotNextLog
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly ChangeSignal _standingChanged = new();
    private volatile bool _isResigning;
    private volatile bool _standsLast;

    /// <summary>The newest term in which this member has stood by. It cannot lead in that term any more.</summary>
    private long _stoodByTerm = -1;

    private bool StandsBy => Trouble is not null || _isResigning || MustStepDown;

    /// <summary>The disk may work again before this leader has stepped down. The engine's leadership token does not
    /// tell whether it leads: there is none if the dropped entry was the first of the term.</summary>
    private bool MustStepDown =>
        CurrentTerm is var term
        && term > Volatile.Read(ref _stoodByTerm)
        && _store!.HasDroppedEntriesSince(term)
        && _engine!.Leader is { IsRemote: false };

    public void StandLast(bool isLast) => _standsLast = isLast;

    /// <inheritdoc/>
    /// <remarks>A leader that only steps down would be elected again, because its own timer starts first. So it still
    /// votes, but does not become a candidate until another member leads, or for two election timeouts if there is no
    /// leader.</remarks>
    public async ValueTask ResignAsync(CancellationToken cancellationToken)
    {
        if (_engine is not { } engine || !Leadership.IsSelf)
        {
            return;
        }

        _isResigning = true;
        try
        {
            await engine.EnableStandbyModeAsync(cancellationToken);
        }
        finally
        {
            // This also has to run if the caller has stopped waiting. Otherwise this member would never become a
            // candidate again.
            _standingChanged.Raise();
            _resigning = StandAgainAsync(_options.Times.Upper * 2);
        }
    }

    /// <summary>In the engine, a member grants its vote only after its own election timeout has passed, and by then it
    /// would become a candidate itself. So all members have the same timeout, and after it each waits for its turn. The
    /// first one is elected unless another member has a longer log. A heartbeat that was only late ends the
    /// wait. If the members wait for disks, the turns begin after that.</summary>
    private async Task TakeTurnAsync()
    {
        if (IsOnlyMember)
            return;
        var silent = _engine!.Leader is { IsRemote: true } leader ? (IPEndPoint)leader.EndPoint : null;
        var members = _members!.InForce.List;
        var turn = _options.TurnOf(silent is null ? members : members.Without(silent));
        var othersFirst = _standsLast ? _options.Times.Upper * 2 : TimeSpan.Zero;
        var timedOutAt = Stopwatch.GetTimestamp();
        do
        {
            while (WaitsForDisks(timedOutAt))
                await PauseAsync(_options.TurnLength(members));
            await PauseAsync(othersFirst + BackOff() + (_options.TurnLength(members) * (turn + 1)));
        } while (WaitsForDisks(timedOutAt));
        if (silent is not null && silent.Equals(_engine.Leader?.EndPoint))
        {
            _transport.GiveUp(silent);
        }

        async Task PauseAsync(TimeSpan time) =>
            await Task.Delay(time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>With an empty log, the engine does not ask for a turn. So members wait for their turn before they take
    /// part in elections.</summary>
    private void TakeFirstTurn()
    {
        if (_options.TurnOf(_members!.InForce.List) is > 0 and var turn)
        {
            _isResigning = true;
            _resigning = StandAgainAsync(_options.Times.Upper * turn);
        }
    }

    private async Task StandAgainAsync(TimeSpan timeout)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        deadline.CancelAfter(timeout);
        try
        {
            await foreach (var leadership in WatchLeadershipAsync(deadline.Token))
            {
                if (leadership is { Leader: not null, IsSelf: false })
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException) when (!_stop.IsCancellationRequested)
        {
            // No other member leads, so this one continues to lead.
        }

        _isResigning = false;
        _standingChanged.Raise();
    }

    private async Task KeepStandingAsWantedAsync()
    {
        var engine = _engine!;
        while (!_stop.IsCancellationRequested)
        {
            var changed = _standingChanged.Next;
            if (engine.Failure is { } failure)
            {
                _committed.Fail(failure);
                return;
            }

            if (await HasLeaderEndedAsync())
                await engine.GiveUpLeaderAsync(!StandsBy, _stop.Token);
            else if (_warming.IsCompleted && !Leadership.IsSelf)
                _warming = WarmAsync(engine);
            if (!IsAsWanted())
                await (
                    StandsBy ? engine.EnableStandbyModeAsync(_stop.Token) : engine.RevertToNormalModeAsync(_stop.Token)
                );
            var term = CurrentTerm;
            if (engine.Standby)
                Volatile.Write(ref _stoodByTerm, term);
            await Task.WhenAny(
                changed,
                IsAsWanted()
                    ? CommonPause.EndAsync(PollInterval, _stop.Token)
                    : Task.Delay(_options.Times.Heartbeat, _stop.Token)
            );
        }

        bool IsAsWanted() => engine.Standby == StandsBy || !engine.IsMember;
    }
}
