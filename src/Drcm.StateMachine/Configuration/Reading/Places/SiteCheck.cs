using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.StateMachine.Configuration.Reading.Places;

/// <summary>Reports sites that are misspelt, or whose loss the cluster does not survive.</summary>
internal static class SiteCheck
{
    public static void Check(
        ClusterDefinition definition,
        ImmutableArray<NodeSection> nodes,
        OptionRows options,
        DiagnosticBag bag
    )
    {
        var sites = Topology.Of(definition).Sites;
        foreach (var (site, gaps) in SiteLoss.Of(definition))
        {
            NodeSection[] here = [.. nodes.Where(node => node.Site == site)];
            var at = here[0].Values.PositionOf("site");
            if (here is [var only] && sites.Names.FirstOrDefault(other => IsSlip(site, other)) is { } meant)
                bag.Warn(
                    at,
                    $"only {only.Id} has the site {site}, which is not {meant}",
                    "if they are one site, use one name"
                );
            foreach (var (what, remedy) in gaps.Where(gap => gap.Remedy.Length > 0))
                bag.Warn(at, $"if the site {site} is lost, {what}", remedy);
            if (here.Length > 1 && here.FirstOrDefault(node => node.IsWitness) is { } witness)
                bag.Warn(
                    witness.Values.PositionOf("site"),
                    $"the witness {witness.Id} is lost together with other nodes at {site}",
                    "run it at a third place"
                );
        }
        foreach (var slot in Topology.Of(definition).Databases)
        {
            if (slot.Resource is not DatabaseDefinition { Sync: SyncMode.Sites } row)
                continue;
            var all = DatabasePromise.NodesOf(definition, slot);
            if (all.Any(primary => all.Count(node => !sites.AreTogether(node, primary)) < row.SyncCopies))
            {
                bag.Error(
                    options.Of(row.Id)!.PositionOf("sync"),
                    $"commits of {row.Id} could wait forever: sync is sites, and too few replicas are at other sites",
                    "add a replica at another site, lower sync_copies, or write sync=always"
                );
            }
        }
    }

    /// <summary>Replaces each <c>site:NAME</c> in <c>remote</c> by the nodes of the database at that site.</summary>
    public static ClusterDefinition WithRemoteNodes(ClusterDefinition definition)
    {
        return definition with
        {
            Resources =
            [
                .. definition.Resources.Select(resource =>
                    resource is DatabaseDefinition row && row.Remote.Contains(Sites.Prefix, StringComparison.Ordinal)
                        ? row with
                        {
                            Remote = string.Join(
                                ' ',
                                DatabaseDefinition.Names(row.Remote).SelectMany(word => NodesOf(row, word))
                            ),
                        }
                        : resource
                ),
            ],
        };

        // An unknown site stays, and is reported like an unknown node.
        IEnumerable<string> NodesOf(DatabaseDefinition row, string word) =>
            definition
                .Nodes.Where(node => node.Site.Length > 0 && node.Site == Sites.NameIn(word))
                .Where(node => node.HomeResources.Contains(row.Id) || node.Backups.Any(slot => slot.Resource == row.Id))
                .Select(node => node.Id.Value)
                .DefaultIfEmpty(word);
    }

    /// <summary>Names that differ only in digits or in their last letter are a series: dc1 and dc2, room-a and room-b.
    /// </summary>
    private static bool IsSlip(string name, string other)
    {
        if (name.Equals(other, StringComparison.OrdinalIgnoreCase))
            return name != other;
        var (one, two) = (Letters(name), Letters(other));
        if (Math.Min(one.Length, two.Length) < 3 || one[..^1] == two[..^1])
            return false;
        return Nearest.Distance(one, two) == 1 || one.Order().SequenceEqual(two.Order());

        static string Letters(string text) => string.Concat(text.Where(char.IsLetter));
    }
}
