using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.Node.Service.Alerts;

/// <summary>A result for the log.</summary>
internal sealed record Delivery(AlertMessage Message, DeliveryOutcome Outcome, string Detail);

/// <summary>Sends messages to one row. A failed message is repeated with growing pauses, and only a few messages are
/// sent within minutes. Warnings are sent one after the other. A critical message does not wait for an earlier one,
/// because a relay may take minutes, and has its own limit. Used by the dispatcher's loop only.</summary>
internal sealed class RowSender(AlertSender sender)
{
    /// <summary>Number of consecutive failures before the log records them.</summary>
    public const int FailuresTold = 3;

    /// <summary>A message is given up when it has failed for this time.</summary>
    public static readonly TimeSpan GiveUpAfter = TimeSpan.FromHours(24);

    /// <summary>After this time without an answer, the log records a failure, so that the other rows get an alert. The
    /// attempt continues.</summary>
    public static readonly TimeSpan SlowAfter = TimeSpan.FromMinutes(2);

    /// <summary>Pause after a permanent refusal, because somebody has to correct the cause first.</summary>
    public static readonly TimeSpan PauseForGood = TimeSpan.FromHours(1);

    private static readonly TimeSpan PauseFirst = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(5);

    private readonly MessagePace _warnings = new();
    private readonly MessagePace _criticals = new();
    private readonly List<PendingMessage> _pending = [];
    private TimeSpan _closedUntil;
    private bool _isFailureTold;

    /// <summary>An attempt is under way.</summary>
    public bool IsBusy => _pending.Exists(p => p.Running is not null);

    /// <summary>Completes when the attempts that are under way have ended.</summary>
    public Task Running => Task.WhenAll(_pending.Select(p => p.Running).OfType<Task>());

    /// <summary>A message with this incident is being sent, or waits for its next attempt.</summary>
    public bool Has(AlertItem item) => _pending.Exists(p => p.Message.Items.Contains(item));

    /// <summary>Does nothing if the row's limits do not allow another message now.</summary>
    public void TryBegin(TimeSpan now, AlertRow row, AlertMessage message, CancellationToken cancellationToken)
    {
        if (
            now < _closedUntil
            || _pending.Count >= (message.IsCritical ? MessagePace.BurstMax : 1)
            || !PaceOf(message).Allows(now)
        )
            return;
        var pending = new PendingMessage(message);
        _pending.Add(pending);
        Start(now, pending, row, cancellationToken);
    }

    /// <summary>Collects results and starts the attempts that are due.</summary>
    /// <param name="isOwed">Whether the row still has to receive this incident as it is. A message with an outdated one
    /// is dropped, because another message replaces it.</param>
    public async Task<ImmutableArray<Delivery>> StepAsync(
        TimeSpan now,
        AlertRow row,
        Func<AlertItem, bool> isOwed,
        CancellationToken cancellationToken
    )
    {
        var news = ImmutableArray.CreateBuilder<Delivery>();
        foreach (var pending in _pending.ToArray())
        {
            if (pending.Running is { IsCompleted: true } ended && End(now, pending, await ended) is { } delivery)
                news.Add(delivery);
            if (pending.Running is not null)
            {
                if (now - pending.BegunAt >= SlowAfter && TellFailure(pending))
                    news.Add(
                        new Delivery(
                            pending.Message,
                            DeliveryOutcome.Failing,
                            $"no answer for {SlowAfter.TotalMinutes:0} minutes, and it still waits"
                        )
                    );
            }
            else if (!pending.Message.Items.All(isOwed))
                _pending.Remove(pending);
            else if (now >= pending.NextTry && now >= _closedUntil && _pending.Contains(pending))
                Start(now, pending, row, cancellationToken);
        }
        return news.ToImmutable();
    }

    private void Start(TimeSpan now, PendingMessage pending, AlertRow row, CancellationToken cancellationToken)
    {
        pending.BegunAt = now;
        pending.Running = Task.Run(
            () => sender.SendAsync(row, pending.Message, cancellationToken),
            CancellationToken.None
        );
    }

    /// <returns>Null: there is no result for the log yet.</returns>
    private Delivery? End(TimeSpan now, PendingMessage pending, AlertResult result)
    {
        pending.Running = null;
        if (result.Pause > TimeSpan.Zero)
            _closedUntil = now + result.Pause;
        if (result.IsSent && pending.Message.Progress?.HasArrived != true)
            PaceOf(pending.Message).Sent(now);
        if (result.IsDone)
        {
            _pending.Remove(pending);
            _isFailureTold = false;
            // The row works again, so earlier failures need not wait.
            foreach (var other in _pending)
                other.NextTry = now;
            return new Delivery(
                pending.Message,
                result.IsWhole ? DeliveryOutcome.Sent : DeliveryOutcome.GivenUp,
                result.Detail
            );
        }
        if (result.IsUnwanted)
        {
            _pending.Clear();
            return new Delivery(pending.Message, DeliveryOutcome.Disabled, result.Detail);
        }
        pending.Message = pending.Message with { Progress = result.Progress };
        pending.Failures++;
        pending.FailingSince ??= now;
        pending.NextTry = now + (result.IsForGood ? PauseForGood : Pause(pending.Failures));
        if (now - pending.FailingSince >= GiveUpAfter)
        {
            _pending.Remove(pending);
            return new Delivery(pending.Message, DeliveryOutcome.GivenUp, result.Detail);
        }
        return (result.IsForGood || pending.Failures >= FailuresTold) && TellFailure(pending)
            ? new Delivery(pending.Message, DeliveryOutcome.Failing, result.Detail)
            : null;
    }

    /// <summary>Whether to report this failure: once for each message, and once for all of them until one
    /// arrives.</summary>
    private bool TellFailure(PendingMessage pending)
    {
        var isFirst = !_isFailureTold && !pending.IsFailureTold;
        _isFailureTold = pending.IsFailureTold = true;
        return isFirst;
    }

    private MessagePace PaceOf(AlertMessage message) => message.IsCritical ? _criticals : _warnings;

    /// <summary>5 s, 15 s, 45 s, 135 s, then every 5 minutes.</summary>
    internal static TimeSpan Pause(int failures)
    {
        var pause = PauseFirst;
        for (var i = 1; i < failures && pause < PauseMax; i++)
            pause *= 3;
        return pause < PauseMax ? pause : PauseMax;
    }

    /// <summary>A message and its attempts.</summary>
    private sealed class PendingMessage(AlertMessage message)
    {
        public AlertMessage Message { get; set; } = message;

        /// <summary>Null while it waits for <see cref="NextTry"/>.</summary>
        public Task<AlertResult>? Running { get; set; }

        public TimeSpan BegunAt { get; set; }

        public TimeSpan NextTry { get; set; }

        public TimeSpan? FailingSince { get; set; }

        public int Failures { get; set; }

        public bool IsFailureTold { get; set; }
    }
}
