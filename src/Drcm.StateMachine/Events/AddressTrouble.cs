namespace Drcm.StateMachine.Events;

/// <summary>Interference with a floating address by another program or machine. Stored as a number: members are added
/// at the end, never reused.</summary>
public enum AddressTrouble
{
    /// <summary>Another program removed the address from the interface of its owner, which has added it
    /// again.</summary>
    Removed,

    /// <summary>Other programs remove the address again and again, so its owner waits longer each time before it adds
    /// the address.</summary>
    RemovedOften,

    /// <summary>Another program added the address on a node that does not own it. The node has removed it.</summary>
    Added,

    /// <summary>A machine outside of the cluster answers for the address.</summary>
    Claimed,

    /// <summary>A host has the address as its own, on another interface than that of the row, and keeps it
    /// there.</summary>
    OwnOfHost,

    /// <summary>The kernel removed routes together with the address. The node can restore them only after the
    /// address.</summary>
    TookRoutes,
}
