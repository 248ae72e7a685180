namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

/// <summary>A node's newest report, and whether it is a recent one.</summary>
public sealed record HeardReport(NodeReport Report, bool IsFresh);
