using Drcm.StateMachine.Views.Text;

namespace Drcm.StateMachine.Views.Status;

/// <summary>Texts for an operator: what to know before a recovery, and what is left to do after it.</summary>
public static class RecoveryText
{
    /// <summary>What an operator has to know before confirming, one line for each fact.</summary>
    public static IEnumerable<string> Before(RecoveryPlan plan, DateTimeOffset now)
    {
        foreach (var one in plan.Missing)
            yield return $"Missing: {one.Node}, {Silence(one, now)}";
        yield return $"Continues: {string.Join(", ", plan.Remaining)}";
        yield return plan.Starts.IsEmpty
            ? "Starts: nothing; no resource has one of these nodes as its home or backup"
            : $"Runs there from now on: {string.Join(", ", plan.Starts)}";
        yield return string.Create(
            CultureInfo.InvariantCulture,
            $"The log of {plan.Node} ends at index "
                + $"{plan.Applied}{(plan.NewestAt is { } at ? $", written at {TimeText.Short(at, now)}" : "")}."
        );
        yield return "Lost: everything that the cluster decided after that without "
            + $"{string.Join(" and ", plan.Remaining)}, and files that only the missing hosts have.";
        var starts = plan.Starts.Select(slot => slot.Split('@')[0]);
        foreach (var database in starts.Where(name => ResourceId.TryParse(name, out var id) && id.Kind.IsDatabase()))
            yield return $"Lost: rows of {database} that only the missing hosts have, also acknowledged ones. "
                + "The newest remaining copy continues.";
    }

    /// <summary>What to do with the missing hosts.</summary>
    public static IEnumerable<string> Afterwards(RecoveryPlan plan)
    {
        var gone = plan.Missing.Where(m => !m.HasNewSpool).Select(m => m.Node).ToArray();
        if (gone.Length == 0)
            yield break;
        var names = string.Join(", ", gone);
        yield return $"Keep {names} off the network until {(gone.Length == 1 ? "its" : "their")} spool is erased "
            + $"({plan.SpoolDir}): where {plan.Node} cannot reach them, old hosts could run their "
            + "resources a second time.";
        yield return $"To bring a host back: erase {plan.SpoolDir} there, copy cm.cfg and .auth from {plan.Node}, "
            + "then start drcmd. It joins as a new node of the same name.";
    }

    private static string Silence(MissingLine one, DateTimeOffset now) =>
        one switch
        {
            { HasNewSpool: true } => "which is reachable with a new spool, and joins again by itself",
            { DownSince: { } since } => $"down since {TimeText.Short(since, now)}",
            { SilentMs: { } ms } => $"not heard since {TimeText.Short(now - TimeSpan.FromMilliseconds(ms), now)}",
            _ => "silent since drcmd started here",
        };
}

/// <summary>What <c>drcm cluster recover</c> would do now, as seen by the node that was asked.</summary>
/// <param name="Node">The node that answers and would start the recovery.</param>
/// <param name="WhyNot">Why there is nothing to recover, or why this node cannot do it now; empty if the recovery can
/// start.</param>
/// <param name="Remedy">What to do instead.</param>
/// <param name="Missing">Nodes that the cluster would continue without.</param>
/// <param name="Remaining">Nodes that would continue.</param>
/// <param name="Starts">Slots that would start on them, and that a missing host may still run.</param>
/// <param name="Applied">Index of the newest entry that the node knows to be committed.</param>
/// <param name="NewestAt">When that entry was written; null: unknown.</param>
/// <param name="SpoolDir">Directory to erase on the missing hosts, if they use the same cm.cfg.</param>
public sealed record RecoveryPlan(
    string Node,
    string WhyNot,
    string Remedy,
    ImmutableArray<MissingLine> Missing,
    ImmutableArray<string> Remaining,
    ImmutableArray<string> Starts,
    long Applied,
    DateTimeOffset? NewestAt,
    string SpoolDir
);

/// <param name="SilentMs">Milliseconds since the node's newest message; null if the asked daemon has received
/// none.</param>
/// <param name="DownSince">When the cluster declared the node dead; null if it did not.</param>
/// <param name="HasNewSpool">True if the node is reachable with a spool that the cluster does not know. It rejoins by
/// itself.</param>
public sealed record MissingLine(string Node, double? SilentMs, DateTimeOffset? DownSince, bool HasNewSpool);
