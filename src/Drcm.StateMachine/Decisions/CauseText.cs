using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>Texts for the causes for which an owner has to stop a slot.</summary>
internal static class CauseText
{
    /// <summary>Fragments that identify the sentences of earlier releases, which stored no cause.</summary>
    private static readonly ImmutableArray<(string Words, CauseCode Code)> Former =
    [
        ("an operator wants ", CauseCode.Operator),
        ("the configuration changed what ", CauseCode.Redefined),
        ("the configuration no longer lists ", CauseCode.Unlisted),
        (" inactive: ", CauseCode.Inactive),
        (" a witness: ", CauseCode.Witness),
        (" has left the configuration: ", CauseCode.Retired),
        (" is shutting down: ", CauseCode.Shutdown),
        (" runs the DataReel Cluster Manager, ", CauseCode.Original),
        (", which leaves ", CauseCode.FileSystem),
        (" stands by: ", CauseCode.Standby),
        (" has trouble of its own: ", CauseCode.Trouble),
        (" times: ", CauseCode.Failures),
        (", and it fails back at once: ", CauseCode.Failback),
        (" fails back: ", CauseCode.DelayedFailback),
    ];

    /// <summary>Code of the cause for which a slot was revoked; null: the event has none.</summary>
    public static CauseCode? CodeOf(ReasonedEvent happened)
    {
        if (happened.Cause is { } cause)
            return cause.Code;
        foreach (var (words, code) in Former)
        {
            if (happened.Reason.Contains(words, StringComparison.Ordinal))
                return code;
        }
        return null;
    }

    /// <summary>The problem of the owner: <c>n1 stands by</c>.</summary>
    public static string Clause(Cause cause) =>
        cause.Code switch
        {
            CauseCode.Standby => Sentences.Standby(cause.Owner),
            CauseCode.Trouble => Sentences.Troubled(cause.Owner),
            CauseCode.Maintenance => $"{cause.Owner} is in maintenance",
            CauseCode.OldCopy => $"{cause.Owner} lacks the newest files",
            CauseCode.Link => LinkFaults.Of(cause.Owner, cause.Of, (LinkFault)cause.Amount),
            CauseCode.Check =>
                $"{cause.Of} {(cause.Of.Contains(' ', StringComparison.Ordinal) ? "are" : "is")} bad on {cause.Owner}",
            CauseCode.Primary => $"{cause.Owner} no longer has the primary of {cause.Of}",
            CauseCode.Role when cause.Target is { } holder => $"{holder} has the role {cause.Of} now",
            CauseCode.Role => $"{cause.Owner} no longer has the role {cause.Of}",
            _ => Sentences.Failing(cause.Owner, cause.Of.Length > 0 ? cause.Of : "it", cause.Amount),
        };

    /// <summary>A clause without what the owner does.</summary>
    /// <param name="slots">Name of what has to leave the owner.</param>
    public static string Why(Cause cause, string slots) =>
        cause.Code switch
        {
            CauseCode.Operator => $"an operator wants {slots} on {cause.Target}",
            CauseCode.Failback or CauseCode.DelayedFailback => $"{cause.Target} can take {cause.Of} home",
            CauseCode.Shutdown => $"{cause.Owner} is shutting down",
            CauseCode.Inactive => $"the configuration makes {cause.Owner} inactive",
            CauseCode.Witness => $"the configuration makes {cause.Owner} a witness",
            CauseCode.Unlisted => $"the configuration no longer lists {cause.Owner} for {slots}",
            CauseCode.Group => $"{slots} belongs to {cause.Of}, which is on {cause.Target}",
            CauseCode.Retired when cause.Of.Length > 0 => $"{cause.Target} is the new home of {cause.Of}",
            CauseCode.Retired => $"the configuration has {slots} on other nodes",
            _ => Clause(cause),
        };

    /// <param name="slots">Name of the slot, or of all slots that move together.</param>
    /// <param name="areMany">True: <paramref name="slots"/> names several slots.</param>
    public static string Of(ClusterState state, Cause cause, string slots, bool areMany)
    {
        var (owner, target, them) = (cause.Owner, cause.Target, areMany ? "them" : "it");
        var home = $"{owner} stops {(areMany ? slots : "it")}, then {target} starts {them}";
        return cause.Code switch
        {
            CauseCode.Operator =>
                $"an operator wants {slots} on {target}: {owner} stops {them}, then {target} starts {them}",
            CauseCode.Primary or CauseCode.Role => $"{FaultOf(state, cause) ?? Clause(cause)}: {owner} stops {slots}"
                + (target is null ? "" : $", then {target} starts {them}"),
            CauseCode.Failures
            or CauseCode.Standby
            or CauseCode.Trouble
            or CauseCode.Link
            or CauseCode.Check
            or CauseCode.OldCopy
            or CauseCode.Maintenance => $"{Clause(cause)}: {owner} stops {slots}, then {target} starts {them}",
            CauseCode.Failback => $"{target} can take {cause.Of} home, and it fails back at once: {home}",
            CauseCode.DelayedFailback =>
                $"{target} has been up for {Words.Seconds(TimeSpan.FromMilliseconds(cause.Amount))}, and {cause.Of} "
                    + $"fails back: {home}",
            CauseCode.Shutdown => $"{owner} is shutting down: it stops {slots}",
            CauseCode.Retired => $"{slots} has left the configuration: {owner} stops it",
            CauseCode.Redefined =>
                $"the configuration changed what {slots} stands for: {owner} stops it, then it starts again",
            CauseCode.Unlisted => $"the configuration no longer lists {owner} for {slots}: {owner} stops it",
            CauseCode.Inactive => $"the configuration makes {owner} inactive: {owner} stops {slots}",
            CauseCode.Witness => $"the configuration makes {owner} a witness: {owner} stops {slots}",
            CauseCode.Original =>
                $"{target} runs the DataReel Cluster Manager, which starts {slots} without asking: {owner} stops it, "
                    + "so that it never runs twice",
            CauseCode.FileSystem when cause.Amount > 0 =>
                $"{slots} uses {cause.Of}, which does not run on {owner}: {owner} stops {them}",
            CauseCode.FileSystem => $"{slots} uses {cause.Of}, which leaves {owner}: {owner} stops it first",
            CauseCode.Needs => $"{slots} needs {cause.Of}, which is about to be stopped: {owner} stops {them} first",
            CauseCode.Stop or CauseCode.Restart =>
                $"an operator {(cause.Code == CauseCode.Stop ? "wants" : "restarts")} "
                    + $"{(cause.Of.Length > 0 ? cause.Of : slots)}{(cause.Code == CauseCode.Stop ? " stopped" : "")}: "
                    + $"{owner} stops {(cause.Of.Length > 0 ? $"{slots}, which starts after it" : them)}",
            CauseCode.Group =>
                $"{slots} belongs to {cause.Of}, which is on {target}: {owner} stops it, then {target} starts it",
        };
    }

    /// <summary>Why the owner has lost its primary; null: that was planned.</summary>
    private static string? FaultOf(ClusterState state, Cause cause) =>
        ResourceId.TryParse(cause.Of, out var database)
            ? state.Databases.GetValueOrDefault(database.Nickname)?.FaultOf(cause.Owner)
            : null;
}
