namespace Drcm.Consensus.Tests.InMemory;

/// <summary>Fault that a test can inject into one append.</summary>
public enum AppendFault
{
    /// <summary>The append is rejected and never commits.</summary>
    Reject,

    /// <summary>The caller gets "unknown", and the entry never commits.</summary>
    Lose,

    /// <summary>The caller gets "unknown". The entry commits at <see cref="InMemoryCluster.CommitHeld"/> or not at
    /// all.</summary>
    Hold,
}
