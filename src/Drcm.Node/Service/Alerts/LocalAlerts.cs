using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Alerts;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Service.Alerts;

/// <summary>Alerts about a lost quorum. Without a majority they cannot go through the log, so each node that notices
/// the loss sends its own: at most one in a repeat period, and one when the quorum is back. A file in the spool keeps
/// this state over restarts of the daemon.</summary>
internal sealed partial class LocalAlerts(
    NodeId self,
    string path,
    AlertSender sender,
    TimeProvider wallClock,
    ILogger logger
)
{
    public const string FileName = "alerts.local";

    private readonly SortedDictionary<string, (RowSender Sender, AlertItem Item, AlertRow Row)> _owed = new(
        StringComparer.Ordinal
    );
    private readonly SortedDictionary<string, RowSender> _senders = new(StringComparer.Ordinal);
    private TimeSpan? _since;
    private TimeSpan? _backSince;
    private (DateTimeOffset Since, DateTimeOffset ToldAt)? _told;
    private bool _isRead;

    /// <param name="why">Why there is no quorum; null: there is one.</param>
    /// <param name="isSilenced">According to the newest log entry that this node has.</param>
    public async Task JudgeAsync(
        TimeSpan now,
        DateTimeOffset wall,
        ImmutableArray<AlertRow> rows,
        string? why,
        bool isSilenced,
        CancellationToken cancellationToken
    )
    {
        if (!_isRead)
            Read();
        if (why is not null)
        {
            _backSince = null;
            _since ??= now;
            var isDue = _told is { } told
                ? (wall - told.ToldAt).Duration() >= AlertSchedule.Repeat
                : now - _since >= Incident.HoldOf(IncidentKind.NoQuorum);
            if (isDue && !isSilenced)
                Tell(wall, rows, why, _told is null ? AlertStep.Opened : AlertStep.Repeated);
        }
        else
        {
            _since = null;
            _backSince ??= now;
            if (_told is not null && now - _backSince >= AlertSchedule.RecoverAfter)
                Tell(wall, rows, "A majority of the voters is connected again.", AlertStep.Recovered);
        }
        foreach (var (label, (row, item, to)) in _owed.ToArray())
            await StepAsync(now, label, row, item, to, cancellationToken);
    }

    private void Tell(DateTimeOffset wall, ImmutableArray<AlertRow> rows, string why, AlertStep step)
    {
        var since = _told?.Since ?? wall - Incident.HoldOf(IncidentKind.NoQuorum);
        var isOver = step == AlertStep.Recovered;
        var what = isOver ? $"{self} reaches a majority again" : $"no quorum: {self} reaches no majority";
        var incident = new Incident(IncidentKind.NoQuorum, self.Value, since, what, why);
        var item = AlertItem.Of(incident, step, wall);
        foreach (var row in rows.Where(r => incident.IsFor(r, [self.Value])))
        {
            if (!_senders.TryGetValue(row.Label, out var sending))
                _senders.Add(row.Label, sending = new RowSender(sender));
            _owed[row.Label] = (sending, item, row);
        }
        _told = isOver ? null : (since, wall);
        Write();
    }

    private async Task StepAsync(
        TimeSpan now,
        string label,
        RowSender row,
        AlertItem item,
        AlertRow to,
        CancellationToken cancellationToken
    )
    {
        foreach (var delivery in await row.StepAsync(now, to, item.Equals, cancellationToken))
        {
            if (delivery.Outcome != DeliveryOutcome.Sent)
                LogFailed(label, delivery.Detail);
            if (delivery.Outcome != DeliveryOutcome.Failing && delivery.Message.Items[0] == item)
            {
                _owed.Remove(label);
                return;
            }
        }
        if (!row.Has(item))
            row.TryBegin(now, to, AlertMessage.Of(item), cancellationToken);
    }

    private void Read()
    {
        _isRead = true;
        string[] lines = [];
        BestEffort.Do(() => lines = File.Exists(path) ? File.ReadAllLines(path) : [], why => LogUnread(path, why));
        if (lines.Length == 2 && Time(lines[0]) is { } since && Time(lines[1]) is { } toldAt)
            _told = (since, toldAt < wallClock.GetUtcNow() ? toldAt : wallClock.GetUtcNow());
    }

    /// <summary>If the spool cannot be written, alerts are sent anyway. After a restart, they may then be sent once
    /// more.</summary>
    private void Write() =>
        BestEffort.Do(
            () =>
            {
                if (_told is not { } told)
                    File.Delete(path);
                else
                    DurableFile.Replace(path, Encoding.ASCII.GetBytes($"{told.Since:O}\n{told.ToldAt:O}\n"));
            },
            why => LogUnwritten(path, why)
        );

    private static DateTimeOffset? Time(string line) =>
        DateTimeOffset.TryParseExact(line, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var at)
            ? at
            : null;

    [LoggerMessage(2601, LogLevel.Warning, "no quorum, and the alert to {Row} failed: {Reason}; it is tried again")]
    private partial void LogFailed(string row, string reason);

    [LoggerMessage(2602, LogLevel.Warning, "{Path} cannot be read: {Reason}; an alert may be sent twice")]
    private partial void LogUnread(string path, string reason);

    [LoggerMessage(
        2603,
        LogLevel.Warning,
        "{Path} cannot be written: {Reason}; an alert may be sent twice after a restart"
    )]
    private partial void LogUnwritten(string path, string reason);
}
