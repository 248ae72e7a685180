using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.State.Rules;

/// <summary>Rules for two voters without a witness: when either may continue alone, and the first state of its new
/// generation (T5).</summary>
internal static class Pairs
{
    /// <summary>True if either node may continue alone with the voters that are in force.</summary>
    public static bool IsArmed(ClusterState state) =>
        state.Pair is { } pair && pair.ArmedAt > LogIndex.None && pair.ArmedAt == state.VotersAt;

    /// <summary>True if the configuration defines a pair.</summary>
    public static bool IsWanted(ClusterState state) => state.Definition is { IsPair: true };

    /// <summary>True if each node would ask a default gateway of its own, so that both could get an answer.</summary>
    public static bool HasTwoGateways(ClusterState state) =>
        state.Definition is { } definition
        && Arbitrators.AreGateways(definition)
        && (state.Pair?.GatewaysDiffer == true || Arbitrators.AreAtTwoSites(definition));

    /// <summary>True if answers of the default gateways do not count. The proofs of T4 still do.</summary>
    public static bool IgnoresGateways(ClusterState state) =>
        (state.Pair?.NeedsSharedGateway ?? (state.Level >= FeatureLevel.Fifth)) && HasTwoGateways(state);

    /// <summary>Whether the other node could prove that this node is lost. False if only a fence agent could, and this
    /// node is in maintenance, so that no agent runs.</summary>
    public static bool CanProveLoss(ClusterState state, NodeId node) =>
        state.Definition is { GoesAlone: true } || !Maintenance.Covers(state, node);

    /// <summary>True if one node votes, and the definition wants no other. That ends a pair.</summary>
    public static bool IsOnlyVoter(ClusterState state, ClusterDefinition definition) =>
        state is { Level: >= FeatureLevel.Fifth, Voters.Count: 1 }
        && Topology.Of(definition).WantedVoters.SetEquals(state.Voters);

    /// <summary>Whether an operator has given up the commits of the other node since this generation began. That node
    /// may have a generation with the same number, which must not count if it returns.</summary>
    public static bool HasNewLoss(ClusterState state) =>
        state.Databases.Values.Any(d => d.IsLossAccepted && d.TakeoverAt > state.VotersAt);

    /// <summary>Floating addresses that the node owns, in their normal spelling.</summary>
    public static IEnumerable<string> AddressesHeldBy(ClusterState state, NodeId node) =>
        state.Definition is not { } definition
            ? []
            : definition
                .Resources.OfType<IpAddressDefinition>()
                .Where(r => state.Slots.Values.Any(s => s.Owner == node && s.Id.Resource == r.Id))
                .SelectMany(r => r.NormalAddresses);

    /// <summary>The first state of a generation: everything in its owner's log, with the owner as the only voter. The
    /// version rises by one, so that no log index of the owner has two meanings.</summary>
    /// <param name="hasWatched">The other node cannot have continued alone before.</param>
    public static ClusterState Begin(ClusterState state, Generation generation, bool hasWatched = true)
    {
        var first = new LogIndex(state.Version.Value + 1);
        return state with
        {
            Version = first,
            Voters = [generation.Owner],
            VotersAt = first,
            Databases = DatabaseRecords.Alone(state, generation.Owner, hasWatched, first),
            Disks = DiskRecords.Alone(state, generation.Owner, hasWatched, first),
            Pair = new PairState(generation, IsSolo: true, IsTold: false, LogIndex.None)
            {
                NeedsSharedGateway = state.Pair?.NeedsSharedGateway == true,
                GatewaysDiffer = state.Pair?.GatewaysDiffer == true,
            },
        };
    }

    /// <summary>The first state of the generation that a node begins after an accepted loss, while it is
    /// alone.</summary>
    public static ClusterState Renew(ClusterState state, Generation generation)
    {
        var begun = Begin(state, generation);
        return state is { Level: >= FeatureLevel.Fourth, Pair: { } former }
            ? begun with
            {
                Pair = begun.Pair! with
                {
                    Lost = former.Lost,
                    AloneSince = former.AloneSince > 0 ? former.AloneSince : former.Generation.Number,
                },
            }
            : begun;
    }

    public static Outcome Armed(ClusterState state, QuorumSoloArmed e)
    {
        if (e.After != state.VotersAt)
            return $"it follows the voters of index {e.After}; those of index {state.VotersAt} are in force";
        if (IsArmed(state) && state.Pair!.GatewaysDiffer == e.GatewaysDiffer)
            return "either node may go solo already";
        if (state.Voters.Count != 2)
            return $"{state.Voters.Count} nodes vote, not two";
        foreach (var voter in state.Voters)
        {
            if (
                state.Nodes.GetValueOrDefault(voter)?.Status != NodeStatus.Up
                || e.ReportedBy.IsDefault
                || !e.ReportedBy.Contains(voter)
            )
                return $"{voter} has not reported the voters of index {e.After}";
        }
        var pair = state.Pair ?? PairState.None with { NeedsSharedGateway = state.Level >= FeatureLevel.Fifth };
        return state with { Pair = pair with { ArmedAt = e.After, GatewaysDiffer = e.GatewaysDiffer } };
    }

    /// <summary>Ends the permission to continue alone. A later change of voters waits until all nodes have read this
    /// entry (O11).</summary>
    public static Outcome Disarmed(ClusterState state, EventContext context) =>
        IsArmed(state)
            ? state with
            {
                VotersAt = context.Index,
                Pair = state.Pair! with { ArmedAt = LogIndex.None },
            }
            : "neither node may go solo as it is";

    public static Outcome Entered(ClusterState state, QuorumSoloEntered e) =>
        state.Pair is { IsSolo: true, IsTold: false } pair && pair.Generation.Owner == e.Node
            ? state with
            {
                Pair = pair with { IsTold = true },
            }
            : $"{e.Node} has not just begun a generation";

    /// <summary>Accepts an operator's confirmation that the other node is off, for the history only. The surviving node
    /// uses the confirmation that it received, and drops it when it receives a message from the other node.</summary>
    public static Outcome Confirmed(ClusterState state, QuorumSoloConfirmed e) =>
        state.Pair is { IsSolo: true } pair && pair.Generation.Owner != e.Node && state.Nodes.ContainsKey(e.Node)
            ? state
            : $"nobody goes on without {e.Node}";

    /// <summary>Records a lost generation once.</summary>
    public static Outcome Conflicting(ClusterState state, QuorumConflict e)
    {
        var lost = new Generation(e.Number, e.Node, e.By);
        return state.Pair is { } pair && pair.IsNewLoser(lost)
            ? state with
            {
                Pair = pair with { Lost = lost },
            }
            : $"generation {lost} did not lose against this one, or was reported before";
    }

    public static Outcome Left(ClusterState state, QuorumSoloLeft e)
    {
        if (state.Pair is not { IsSolo: true } pair || pair.Generation.Owner != e.Node)
            return $"{e.Node} is not solo";
        return IsArmed(state) || IsOnlyVoter(state, state.Definition!)
            ? state with
            {
                Pair = pair with { IsSolo = false },
            }
            : "the other node does not vote again, or has not read of it";
    }
}
