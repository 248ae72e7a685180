using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Why a node cannot take a slot: as a word for programs, as a clause, and with what would change
/// it.</summary>
/// <param name="Code">Never <see cref="Fitness.Fit"/>.</param>
/// <param name="Slot">The slot that the node cannot take: the one that was asked about, or one that runs together with
/// it.</param>
/// <param name="Lack">For <see cref="Fitness.LacksUsed"/>: the resource that the node does not run, or fails to
/// run.</param>
/// <param name="Link">For <see cref="Fitness.Unlinked"/>: the interface and its fault.</param>
internal sealed record Obstacle(
    Fitness Code,
    NodeId Node,
    SlotState Slot,
    SlotState? Lack,
    (string Name, LinkFault Fault)? Link
)
{
    /// <summary>For <see cref="Fitness.WorseChecks"/>: the checks that are not good on the node.</summary>
    public ImmutableArray<BadCheck> Checks { get; init; } = [];

    /// <summary>For <see cref="Fitness.NotPrimary"/> and <see cref="Fitness.Stale"/>.</summary>
    public ReplicaObstacle? Data { get; init; }

    /// <summary>For <see cref="Fitness.WithoutRole"/>.</summary>
    public Role? Role { get; init; }

    public string Rule =>
        Code switch
        {
            Fitness.NotConfigured => "not_listed",
            Fitness.Troubled => "trouble",
            Fitness.Maintained => "maintenance",
            Fitness.Leaving => "shutdown",
            Fitness.Failing => "failures",
            Fitness.Unstopped => "failed_stop",
            Fitness.LeftToOriginal => "left",
            Fitness.Unlinked => "link",
            Fitness.LacksUsed => "uses",
            Fitness.WorseChecks => "check",
            Fitness.NotPrimary => "primary",
            Fitness.Stale => "copy",
            Fitness.WithoutRole => "role",
            _ => Code.ToString().ToLowerInvariant(),
        };

    /// <summary>A clause: <c>n1 is down</c>.</summary>
    /// <param name="asked">The slot that the sentence is about.</param>
    public string Clause(SlotId asked) => Clause(Slot.Id == asked ? "it" : Slot.Id.Resource.ToString());

    public string Clause(string what) =>
        Code switch
        {
            Fitness.NotConfigured => $"{Node} has left the configuration",
            Fitness.Inactive => $"{Node} is inactive (node_is_active = 0)",
            Fitness.Witness => $"{Node} is a witness",
            Fitness.Pending => $"{Node} has not come up yet",
            Fitness.Down => $"{Node} is down",
            Fitness.Standby => Sentences.Standby(Node),
            Fitness.Troubled => Sentences.Troubled(Node),
            Fitness.Leaving => $"{Node} is shutting down",
            Fitness.Maintained => $"{Node} is in maintenance",
            Fitness.Failing => Sentences.Failing(Node, what, Slot.Failures.GetValueOrDefault(Node)),
            Fitness.Unstopped when Slot.Owner == Node => $"{Node} could not stop {what}",
            Fitness.Unstopped => $"{Node} has not stopped its former copy of {what} yet",
            Fitness.Original => $"{Node} still runs the DataReel Cluster Manager",
            Fitness.LacksUsed
                when Lack!.Failures.GetValueOrDefault(Node) is > 0 and var count && Lack.IsPlacedOn(Node) =>
                Sentences.Failing(Node, Lack.Id.Resource.ToString(), count),
            Fitness.LacksUsed => $"{Node} does not run {Lack!.Id.Resource}",
            Fitness.Unlinked => LinkFaults.Of(Node, Link!.Value.Name, Link.Value.Fault),
            Fitness.WorseChecks => string.Join(", ", Checks.Select(c => c.On(Node))),
            Fitness.NotPrimary or Fitness.Stale => Data!.Clause,
            Fitness.WithoutRole => Role!.Against(Node),
            Fitness.LeftToOriginal => $"{Node} leaves {what} to a node that still runs the DataReel Cluster Manager",
            _ => $"{Node} can take it",
        };

    /// <summary>The cause for which the node has to give the slot away, if it has it; null: it keeps it.</summary>
    public Cause? AsCause =>
        Code switch
        {
            Fitness.Failing => new(CauseCode.Failures, Node, Amount: Slot.Failures.GetValueOrDefault(Node)),
            Fitness.Standby => new(CauseCode.Standby, Node),
            Fitness.Troubled => new(CauseCode.Trouble, Node),
            Fitness.LacksUsed when Lack!.Failures.GetValueOrDefault(Node) is > 0 and var count => new(
                CauseCode.Failures,
                Node,
                Of: Lack.Id.Resource.ToString(),
                Amount: count
            ),
            Fitness.Unlinked => new(CauseCode.Link, Node, Of: Link!.Value.Name, Amount: (long)Link.Value.Fault),
            Fitness.NotPrimary or Fitness.Stale => Data!.Cause,
            Fitness.WorseChecks => new(CauseCode.Check, Node, Of: Words.List([.. Checks.Select(c => c.Name)])),
            _ => null,
        };

    /// <summary>What would let the node take the slot; null: nothing that happens by itself or that a command
    /// does.</summary>
    public string? Remedy =>
        Code switch
        {
            Fitness.Pending => $"{Node} comes up for the first time",
            Fitness.Down => $"{Node} comes back",
            Fitness.Standby => $"drcm node activate {ShellWords.Quoted(Node)}",
            Fitness.Troubled => $"the trouble of {Node} ends",
            Fitness.Maintained => $"drcm maintenance off {ShellWords.Quoted(Node)}",
            Fitness.Leaving => $"the daemon of {Node} is started again",
            Fitness.Failing => Sentences.Forgotten(Node, ShellWords.Quoted(Slot.Id)),
            Fitness.Inactive => $"{Node} becomes active (node_is_active = 1, drcm config apply)",
            Fitness.Unstopped => $"{Node} stops it; once you have seen it stopped there: "
                + $"drcm resource clear {ShellWords.Quoted(Slot.Id)} --stopped --on {ShellWords.Quoted(Node)}",
            Fitness.Original => $"{Node} is upgraded to drcm; or the DataReel Cluster Manager is stopped there, "
                + $"then drcm node confirm-down {ShellWords.Quoted(Node)}",
            Fitness.LacksUsed when Lack!.Failures.ContainsKey(Node) => Sentences.Forgotten(
                Node,
                ShellWords.Quoted(Lack.Id)
            ),
            Fitness.LacksUsed => $"{Node} runs {Lack!.Id.Resource}",
            Fitness.Unlinked => $"{Link!.Value.Name} of {Node} works again, for 10 s",
            Fitness.NotPrimary or Fitness.Stale => Data!.Remedy,
            Fitness.WithoutRole => $"only {Node} has the role {Role!.Name}",
            Fitness.WorseChecks =>
                $"{Words.List([.. Checks.Select(c => c.Name)])} {(Checks.Length == 1 ? "is" : "are")} good on {Node}",
            _ => null,
        };
}
