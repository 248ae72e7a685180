using Drcm.StateMachine.Configuration.Model.Fencing;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>What the loss of all hosts of one site does, according to cm.cfg alone.</summary>
/// <param name="Gaps">What does not survive it, and what to change, as clauses; empty: everything does. A gap that
/// cm.cfg asks for has no remedy.</param>
public sealed record SiteLoss(string Site, ImmutableArray<(string What, string Remedy)> Gaps)
{
    private const int NamesMax = 5;

    public static ImmutableArray<SiteLoss> Of(ClusterDefinition definition)
    {
        var topology = Topology.Of(definition);
        return [.. topology.Sites.Names.Select(site => new SiteLoss(site, [.. GapsOf(topology, site)]))];
    }

    private static IEnumerable<(string What, string Remedy)> GapsOf(Topology topology, string site)
    {
        var definition = topology.Definition;
        var (voters, lost) = (topology.WantedVoters.Count, definition.Nodes.Count(n => n.IsVoter && n.Site == site));
        var hasArbitrator = definition is { IsPair: true, ArbitrationAddresses.IsEmpty: false } && lost == 1;
        if (lost * 2 >= voters && !hasArbitrator)
        {
            yield return (
                $"it has {lost} of the {voters} votes, so the others have no majority",
                "give each site less than half of the voters, for example with a witness at a third place"
            );
            yield break;
        }
        SlotTopology[] here = [.. topology.InOrder.Where(slot => NodesOf(slot).Any(IsHere))];
        var elsewhere = topology
            .InOrder.Where(slot => !NodesOf(slot).All(IsHere))
            .Select(s => s.Id.Resource)
            .ToHashSet();
        if (Names(slot => !elsewhere.Contains(slot.Id.Resource) && HasRemoteCopy(slot)) is [_, ..] manual)
            yield return ($"a remote copy takes over {manual} only by hand", "");
        if (Names(slot => !elsewhere.Contains(slot.Id.Resource) && !HasRemoteCopy(slot)) is [_, ..] confined)
            yield return ($"no node elsewhere takes over {confined}", "add a backup node at another site");
        here = [.. here.Where(slot => elsewhere.Contains(slot.Id.Resource))];
        if (Names(slot => slot.Resource is DatabaseDefinition row && IsConfirmedHere(slot, row)) is [_, ..] unsent)
            yield return (
                $"the newest rows of {unsent} may be only there",
                "lower sync_copies, or add replicas elsewhere"
            );
        if (Names(slot => slot.Resource is DatabaseDefinition row && LacksReplicas(slot, row)) is [_, ..] waiting)
            yield return ($"commits of {waiting} wait for its replicas", "");
        // A node that joins has no site. Commits then rely on it as on another site, wherever it is.
        var copies = here.Where(slot => slot.Resource is DatabaseDefinition).SelectMany(NodesOf).Distinct();
        if (copies.Where(node => topology.Sites.Of(node) is null).ToArray() is [_, ..] unplaced)
        {
            var nodes = Words.List(unplaced, NamesMax);
            yield return (
                $"the newest rows may be only there, because cm.cfg has no site for {nodes}",
                $"add the key site to [CM_NODE] of {nodes}"
            );
        }
        var replicated = StorageCut.Replicated(definition);
        if (Names(slot => !replicated.Contains(slot.Id.Resource) && NeedsProof(slot.Resource)) is [_, ..] unfenced)
        {
            yield return (
                $"{unfenced} cannot fail over until an operator confirms it, because fence devices "
                    + "fail with their site",
                "set self_fence = watchdog"
            );
        }

        bool IsHere(NodeId node) => topology.Sites.Of(node) == site;

        IEnumerable<NodeId> NodesOf(SlotTopology slot) =>
            slot.Resource is DatabaseDefinition
                ? DatabasePromise.NodesOf(definition, slot)
                : slot.Candidates.Select(c => definition.Nodes[c]).Where(n => n.IsActive).Select(n => n.Id);

        bool HasRemoteCopy(SlotTopology slot) =>
            slot.Resource is DatabaseDefinition row && !row.RemoteNodes.All(IsHere);

        bool IsConfirmedHere(SlotTopology slot, DatabaseDefinition row) =>
            NodesOf(slot).Count(node => !IsHere(node)) < row.SyncCopies && NodesOf(slot).Count(IsHere) > row.SyncCopies;

        bool LacksReplicas(SlotTopology slot, DatabaseDefinition row)
        {
            NodeId[] rest = [.. NodesOf(slot).Where(node => !IsHere(node))];
            return row.Sync == SyncMode.Sites
                ? rest.Any(primary => rest.Count(node => !topology.Sites.AreTogether(node, primary)) < row.SyncCopies)
                : row.IsStrict && rest.Length <= row.SyncCopies;
        }

        bool NeedsProof(ResourceDefinition resource) =>
            ReleaseRules.BudgetOf(resource, definition.SelfFence, TimeSpan.Zero) == ReleaseRules.Unbounded;

        string Names(Func<SlotTopology, bool> has) =>
            here.Where(has).Select(slot => slot.Id.Resource).Distinct().ToArray() is [_, ..] all
                ? Words.List(all, NamesMax)
                : "";
    }
}
