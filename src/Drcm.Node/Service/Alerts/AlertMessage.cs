using System.Security.Cryptography;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;

namespace Drcm.Node.Service.Alerts;

/// <summary>The incidents that are sent to one row together.</summary>
/// <param name="Id">The same for each attempt. No other message has it, not even one of another row or cluster.</param>
/// <param name="Items">At least one, the worst first.</param>
internal sealed record AlertMessage(string Id, ImmutableArray<AlertItem> Items)
{
    private const int IdBytes = 16;

    /// <summary>Null until some of the recipients have it.</summary>
    public MailProgress? Progress { get; init; }

    /// <summary>Keys of the incidents that follow from another one in this message.</summary>
    public ImmutableHashSet<string> Effects { get; private init; } = [];

    /// <summary>At least one incident is critical and not over.</summary>
    public bool IsCritical => Items.Any(i => i.Severity == AlertSeverity.Critical && i.Step != AlertStep.Recovered);

    /// <summary>For incidents in the log. Node, run and time of their alerts make the id unique among
    /// clusters.</summary>
    /// <param name="causes">For the key of each incident that follows from another one, the slot of that one.</param>
    public static AlertMessage Of(
        string row,
        ImmutableArray<(string Key, IncidentRecord Record)> owed,
        IReadOnlyDictionary<string, string>? causes = null
    )
    {
        var items = owed.Select(o => AlertItem.Of(o.Key, o.Record)).ToList();
        var down = items
            .Where(i => Incident.IsCause(i.Kind))
            .Select(i => (i.Subject, i.Step == AlertStep.Recovered))
            .ToHashSet();
        var effects = items
            .Where(i =>
                causes?.GetValueOrDefault(i.Key) is { } slot && down.Contains((slot, i.Step == AlertStep.Recovered))
            )
            .Select(i => i.Key)
            .ToImmutableHashSet();
        var parts = owed.Select(o =>
            $"{o.Key} {o.Record.By} {o.Record.Incarnation} {o.Record.RaisedAt} {o.Record.At.UtcTicks}"
        );
        return new(
            IdOf([row, .. parts.Order(StringComparer.Ordinal)]),
            [
                .. items
                    .OrderByDescending(i => i.Step != AlertStep.Recovered)
                    .ThenByDescending(i => i.Severity)
                    .ThenBy(i => effects.Contains(i.Key))
                    .ThenBy(i => i.Kind)
                    .ThenByDescending(IsOfDatabase)
                    .ThenBy(i => i.Key, StringComparer.Ordinal),
            ]
        )
        {
            Effects = effects,
        };
    }

    /// <summary>For an incident that is not in the log.</summary>
    public static AlertMessage Of(AlertItem item) => new(IdOf([Guid.NewGuid().ToString()]), [item]);

    /// <summary>A new leader does not know the causes, and a database is the likeliest one.</summary>
    private static bool IsOfDatabase(AlertItem item) =>
        SlotId.TryParse(item.Subject, out var slot) && slot.Resource.Kind.IsDatabase();

    private static string IdOf(ImmutableArray<string> parts)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts)));
        return $"drcm-{Convert.ToHexStringLower(hash.AsSpan(0, IdBytes))}";
    }
}

/// <summary>The state of a mail between two attempts. A relay accepts or refuses each recipient separately.</summary>
/// <param name="Left">Recipients of the next attempt.</param>
/// <param name="Refused">Permanent refusals: address and reply.</param>
/// <param name="HasArrived">At least one recipient has it.</param>
internal sealed record MailProgress(ImmutableArray<string> Left, ImmutableArray<string> Refused, bool HasArrived);
