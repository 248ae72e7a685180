namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

/// <summary>Something that a node cannot serve at present, and the reason: "this node cannot, because …". What it can
/// serve is not reported.</summary>
/// <param name="What">The name of a check, as in <c>check:haproxy</c>, of a resource, or of a
/// <see cref="HostFault"/>.</param>
/// <param name="Why">A clause, at most <see cref="WhyCharsMax"/> or <see cref="DatabaseCharsMax"/>; empty while the
/// node does not know yet whether it can, or if the log has the reason.</param>
public readonly record struct UnfitReport(string What, string Why)
{
    /// <summary>Most reports of one node: they have to fit into a datagram.</summary>
    public const int CountMax = CheckDefinition.CountMax;

    public const int WhyCharsMax = 120;

    /// <summary>The reason for a database has paths and its remedy. A keep-alive has one such reason at most, and only
    /// until the log has it.</summary>
    public const int DatabaseCharsMax = 480;
}
