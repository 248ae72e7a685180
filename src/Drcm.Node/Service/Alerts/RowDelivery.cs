using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Alerts;

/// <summary>The alerts that this node still has to send to one row, and their progress. The queue is in the log; only
/// results are kept here, until the log has them.</summary>
internal sealed class RowDelivery(NodeId self, RowSender sender)
{
    private readonly List<Delivery> _ended = [];

    /// <summary>For the key of each incident that follows from another one, the slot of that one.</summary>
    public IReadOnlyDictionary<string, string>? Causes { get; set; }

    /// <summary>Keys of incidents that have just begun. If the end of an earlier one is still owed, it waits until
    /// the new one replaces it in the log, or has passed.</summary>
    public ImmutableSortedSet<string> Rising { get; set; } = [];

    public bool IsBusy => sender.IsBusy;

    public Task Running => sender.Running;

    /// <returns>The result to record in the log; null: none.</returns>
    public async Task<AlertsDeliveredRequest?> StepAsync(
        TimeSpan now,
        AlertRow row,
        ImmutableArray<(string Key, IncidentRecord Record)> owed,
        CancellationToken cancellationToken
    )
    {
        var items = owed.ToDictionary(o => AlertItem.Of(o.Key, o.Record), o => o);
        Delivery? failure = null;
        bool IsDue(AlertItem item) =>
            items.ContainsKey(item) && !(item.Step == AlertStep.Recovered && Rising.Contains(item.Key));
        foreach (var delivery in await sender.StepAsync(now, row, IsDue, cancellationToken))
        {
            if (delivery.Outcome == DeliveryOutcome.Failing)
                failure = delivery;
            else
                _ended.Add(delivery);
        }
        _ended.RemoveAll(d => d.Outcome != DeliveryOutcome.Disabled && !d.Message.Items.Any(items.ContainsKey));
        ImmutableArray<(string Key, IncidentRecord Record)> due =
        [
            .. items
                .Where(i => IsDue(i.Key) && !sender.Has(i.Key))
                .Where(i => !_ended.Exists(d => d.Message.Items.Contains(i.Key)))
                .Select(i => i.Value)
                .OrderBy(o => o.Record.RaisedAt)
                .ThenBy(o => o.Key, StringComparer.Ordinal),
        ];
        if (!due.IsEmpty)
            sender.TryBegin(now, row, AlertMessage.Of(row.Label, due, Causes), cancellationToken);
        return failure is not null ? Report(row, failure, UpTo(failure, items)) : Settled(row, items);
    }

    /// <summary>The log records up to which index all alerts are sent. The result of a message therefore waits until
    /// all older ones have ended.</summary>
    private AlertsDeliveredRequest? Settled(
        AlertRow row,
        Dictionary<AlertItem, (string Key, IncidentRecord Record)> items
    )
    {
        if (_ended.Find(d => d.Outcome == DeliveryOutcome.Disabled) is { } disabled)
        {
            _ended.Clear();
            return Report(row, disabled, LogIndex.None);
        }
        var open = items
            .Where(i => !_ended.Exists(d => d.Message.Items.Contains(i.Key)))
            .Select(i => i.Value.Record.RaisedAt)
            .DefaultIfEmpty(new LogIndex(long.MaxValue))
            .Min();
        return _ended
            .Select(d => (Delivery: d, UpTo: UpTo(d, items)))
            .Where(d => d.UpTo < open)
            .OrderBy(d => d.UpTo)
            .Select(d => Report(row, d.Delivery, d.UpTo))
            .FirstOrDefault();
    }

    private static LogIndex UpTo(Delivery delivery, Dictionary<AlertItem, (string Key, IncidentRecord Record)> items) =>
        delivery
            .Message.Items.Where(items.ContainsKey)
            .Select(i => items[i].Record.RaisedAt)
            .DefaultIfEmpty(LogIndex.None)
            .Max();

    private AlertsDeliveredRequest Report(AlertRow row, Delivery delivery, LogIndex upTo) =>
        Report(
            self,
            row,
            upTo,
            delivery.Outcome,
            delivery.Outcome == DeliveryOutcome.Sent
                ? string.Join("; ", delivery.Message.Items.Select(i => i.What))
                : delivery.Detail
        );

    /// <summary>Reports that a message has arrived that is not in the log.</summary>
    public static AlertsDeliveredRequest Arrived(NodeId self, AlertRow row, string what) =>
        Report(self, row, LogIndex.None, DeliveryOutcome.Sent, what);

    private static AlertsDeliveredRequest Report(
        NodeId self,
        AlertRow row,
        LogIndex upTo,
        DeliveryOutcome outcome,
        string text
    ) => new(self.Value, row.Label, upTo.Value, Word(outcome), text);

    internal static string Word(DeliveryOutcome outcome) =>
        outcome switch
        {
            DeliveryOutcome.Sent => "sent",
            DeliveryOutcome.Failing => "failing",
            DeliveryOutcome.GivenUp => "given_up",
            DeliveryOutcome.Disabled => "disabled",
        };
}
