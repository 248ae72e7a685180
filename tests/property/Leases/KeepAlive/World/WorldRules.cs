using Drcm.Simulation.Broken;

namespace Drcm.Property.Tests.Leases.KeepAlive.World;

/// <summary>Rules outside of the lease core, in addition to the core's own. Each can be switched off.</summary>
internal sealed record WorldRules
{
    public static WorldRules All { get; } = new();

    public ProtocolRules Core { get; init; } = ProtocolRules.All;

    /// <summary>L + S fits into D (docs/timing.md).</summary>
    public bool LeaseFits { get; init; } = true;

    /// <summary>O3: only a majority declares a node dead. Off: one voter is enough.</summary>
    public bool MajorityDeclares { get; init; } = true;

    /// <summary>O5: a node is marked as up again only when it has read that it was declared dead.</summary>
    public bool ReturnsInformed { get; init; } = true;

    /// <summary>O9: a node starts nothing before it has applied its own node.started.</summary>
    public bool IntroducesItself { get; init; } = true;

    /// <summary>O10: a report counts only for its own token and incarnation.</summary>
    public bool ReportsAreExact { get; init; } = true;

    /// <summary>O10: after a node has reported "stopped", it never starts the slot under that token again.</summary>
    public bool StoppedIsFinal { get; init; } = true;

    /// <summary>O10: a node reports "stopped" only when no start action is alive.</summary>
    public bool StoppedMeansGone { get; init; } = true;

    /// <summary>O17: a start action is killed when the lease ends.</summary>
    public bool StartsDieWithTheLease { get; init; } = true;

    /// <summary>Assumption about hosts: the clock continues during a pause.</summary>
    public bool ClocksRun { get; init; } = true;

    /// <summary>A message is sent over the log's connection if its datagram is lost. Off: faults do more
    /// harm.</summary>
    public bool SecondPath { get; init; }
}
