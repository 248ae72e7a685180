namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

/// <summary>Recent keep-alives to one node that got no answer, over the worst of its paths.</summary>
/// <param name="Percent">Their share, from 1 to 100. Losses in both directions count.</param>
/// <param name="IsLasting">The losses are many, and keep coming.</param>
/// <param name="Network">An address in the network of that path; empty if there is only one path.</param>
public readonly record struct LossReport(NodeId To, int Percent, bool IsLasting, string Network)
{
    /// <summary>Most of them in a report. Only voters answer keep-alives, so there are rarely more.</summary>
    public const int CountMax = 16;
}
