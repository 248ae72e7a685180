using System.Text.Json.Serialization;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status;

/// <summary>What an operator wants of the cluster until somebody ends it.</summary>
/// <param name="Subject">A node, a slot, a group, or whatever a silence names; empty: the whole cluster.</param>
/// <param name="Target">Of a move: the node that has to run it; null for other kinds.</param>
/// <param name="By">The operator, and the reason given: <c>operator root: new disk</c>; empty if the log does not
/// tell.</param>
/// <param name="Since">Null if the log does not tell.</param>
/// <param name="Until">When it ends by itself; null: it does not.</param>
public sealed record WishLine(
    WishKind Kind,
    string Subject,
    string? Target,
    string By,
    DateTimeOffset? Since,
    DateTimeOffset? Until
)
{
    private const string Operator = "operator ";

    /// <summary>Of a stop: the title of the job that has asked for it; null: none has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Job { get; init; }

    /// <param name="now">Below the third feature level, silences that have ended by now are left out. Later, the
    /// leader removes them.</param>
    public static ImmutableArray<WishLine> Of(ClusterState state, DateTimeOffset now) =>
        [
            .. Wishes
                .Of(state)
                .Where(w => w.Kind != WishKind.Silence || w.Until > now || state.Level >= FeatureLevel.Third)
                .Select(Of),
        ];

    public static WishLine Of(Wish wish) =>
        new(wish.Kind, wish.Subject, wish.Target?.Value, wish.By, wish.Since, wish.Until) { Job = wish.Job?.Title };

    /// <summary>What is wanted, in a few words: <c>service:web@n1 on n2</c>.</summary>
    [JsonIgnore]
    public string What =>
        Kind switch
        {
            WishKind.Standby => $"{Subject} on standby",
            WishKind.Move => $"{Subject} on {Target}",
            WishKind.Stop when Subject.Length == 0 => "the cluster stopped",
            WishKind.Stop => Job is null ? $"{Subject} stopped" : $"{Subject} stopped for '{Job}'",
            WishKind.Maintenance => Subject.Length == 0 ? "maintenance" : $"{Subject} in maintenance",
            WishKind.Silence => $"no alerts about {Subject}",
        };

    /// <summary><c>root since 14:02:11, until 18:00:00</c>; empty if the log does not tell.</summary>
    /// <param name="time">Writes a time for the reader.</param>
    public string Details(Func<DateTimeOffset, string> time)
    {
        var name = By.StartsWith(Operator, StringComparison.Ordinal) ? By[Operator.Length..] : By;
        var since = Since is { } from ? $"{name} since {time(from)}" : name;
        var until = Until is { } end ? $"until {time(end)}" : "";
        return string.Join(", ", new[] { since, until }.Where(part => part.Length > 0));
    }
}
