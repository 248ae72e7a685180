namespace Drcm.StateMachine.Events.Databases;

/// <summary>What a node reports about the settings of its database server. No decision of the leader depends on it. The
/// texts are sent in keep-alives, so they are empty rather than null.</summary>
/// <param name="Used">Digest of the lines of cm.cfg that the server has accepted.</param>
/// <param name="Refused">Digest of the lines that the server has refused.</param>
/// <param name="Pending">The settings that wait for a restart, as a list for people.</param>
/// <param name="Differing">A replica: the settings whose values differ from the primary's, in the same form.</param>
/// <param name="HasLowerLimit">One of the pending settings is a limit that only a stop of the primary lowers.</param>
public sealed record ReplicaSettings(string Used, string Refused, string Pending, string Differing, bool HasLowerLimit)
{
    /// <summary>Longest list in characters, because the reports of all databases have to fit into a datagram.</summary>
    private const int ListCharsMax = 80;

    public static ReplicaSettings None { get; } = new("", "", "", "", HasLowerLimit: false);

    /// <summary>Lists as many items as fit into a report, and counts the rest.</summary>
    public static string ListOf(IReadOnlyList<string> items)
    {
        var count = items.Count;
        while (count > 1 && string.Join(", ", items.Take(count)).Length > ListCharsMax)
            count--;
        var shown = Words.Clip(string.Join(", ", items.Take(count)), ListCharsMax);
        return count == items.Count ? shown : $"{shown} and {items.Count - count} more";
    }
}
