namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Whether a node may own a slot now, and if not, why.</summary>
internal enum Fitness
{
    Fit,

    /// <summary>The node is no longer in the definition.</summary>
    NotConfigured,

    Inactive,

    Witness,

    /// <summary>The node has not been up since the first start.</summary>
    Pending,

    Down,

    /// <summary>An operator has put the node on standby.</summary>
    Standby,

    /// <summary>The node reports trouble.</summary>
    Troubled,

    /// <summary>The node is shutting down.</summary>
    Leaving,

    /// <summary>The node is in maintenance, and does not have the slot.</summary>
    Maintained,

    /// <summary>More checks of the slot are good on another node that can take it.</summary>
    WorseChecks,

    /// <summary>The slot has failed on the node as often as its threshold allows.</summary>
    Failing,

    /// <summary>The node has not stopped the slot, so another node has to run it.</summary>
    Unstopped,

    /// <summary>The node's host runs the DataReel Cluster Manager.</summary>
    Original,

    /// <summary>Another node that is listed for the slot is <see cref="Original"/>, and may run it.</summary>
    LeftToOriginal,

    /// <summary>The node does not run a resource that the slot follows (<see cref="Topology.Follows"/>), or fails to
    /// run it.</summary>
    LacksUsed,

    /// <summary>The primary of a replicated database, with which the slot runs, is on another node.</summary>
    NotPrimary,

    /// <summary>Clients cannot reach the address there, and another node has a better link.</summary>
    Unlinked,

    /// <summary>The node's copy of replicated data may lack acknowledged writes.</summary>
    Stale,

    /// <summary>The slot follows a <see cref="Role"/>, and the node is not the one that has it.</summary>
    WithoutRole,
}
