using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

/// <summary>An interface for floating addresses that does not work on a node, or not for long enough. What works is not
/// reported.</summary>
/// <param name="Link">As <see cref="Configuration.Model.IpAddressDefinition.Link"/>; empty: every interface that is not
/// listed, because the report has no room for all.</param>
public readonly record struct LinkReport(string Link, LinkFault Fault)
{
    /// <summary>Most reports of one node: they have to fit into a datagram.</summary>
    public const int CountMax = 64;

    private const string Any = "";

    /// <summary>Shortens the list to the bound. The last entry then stands for all that are left out, with their worst
    /// fault.</summary>
    public static ImmutableArray<LinkReport> Bounded(ImmutableArray<LinkReport> links) =>
        links.Length <= CountMax
            ? links
            : [.. links.Take(CountMax - 1), new LinkReport(Any, links.Skip(CountMax - 1).Max(l => l.Fault))];

    /// <summary>The fault that a node reports of one link; null: it works.</summary>
    public static LinkFault? Of(ImmutableArray<LinkReport> links, string link)
    {
        foreach (var report in links)
        {
            if (report.Link == link || report.Link == Any)
                return report.Fault;
        }
        return null;
    }
}
