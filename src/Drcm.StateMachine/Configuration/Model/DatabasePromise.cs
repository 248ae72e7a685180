namespace Drcm.StateMachine.Configuration.Model;

/// <summary>What a replicated database can lose with the nodes and the <c>sync</c> of the file
/// (docs/internals/postgres.md).</summary>
internal static class DatabasePromise
{
    /// <summary>One line for each database.</summary>
    public static IEnumerable<(ResourceId Database, string Text)> Of(ClusterDefinition definition)
    {
        foreach (var slot in Topology.Of(definition).InOrder)
        {
            if (slot.Resource is DatabaseDefinition database)
                yield return (database.Id, Of(definition, database, NodesOf(definition, slot)) + OfRemote(database));
        }
    }

    /// <summary>Active nodes with a copy that may take over, the home node first.</summary>
    public static NodeId[] NodesOf(ClusterDefinition definition, SlotTopology slot) =>
        [
            .. slot
                .Candidates.Select(c => definition.Nodes[c])
                .Where(n => n is { IsActive: true, IsWitness: false })
                .Select(n => n.Id)
                .Except(((DatabaseDefinition)slot.Resource).RemoteNodes),
        ];

    private static string OfRemote(DatabaseDefinition database) =>
        database.RemoteNodes.IsEmpty
            ? ""
            : $"; remote on {Words.List(database.RemoteNodes)}, which may lack the newest rows and takes "
                + "over only by hand";

    private static string Of(ClusterDefinition definition, DatabaseDefinition database, NodeId[] nodes) =>
        nodes.Length < 2
            ? database.RemoteNodes.IsEmpty
                ? "one copy: if its disk breaks, all rows are lost"
                : "no replica takes over"
            : OfSync(database, nodes.Length) + Takeover(definition);

    private static string OfSync(DatabaseDefinition database, int nodes) =>
        database.Sync == SyncMode.Sites
            ? "sync = sites: each acknowledged row is at two sites; while too few replicas at "
                + "other sites are up, "
                + "commits wait"
        : database.SyncCopies == 1 ? OfOne(database.Sync, nodes == 2 ? "the replica is" : "all replicas are")
        : OfMany(database);

    private static string OfOne(SyncMode sync, string others) =>
        sync == SyncMode.Always
            ? $"sync = always: each acknowledged row is on two hosts; while {others} down, commits wait"
            : $"sync = available: no acknowledged row is lost when one host fails; while {others} down, "
                + "commits continue, "
                + "and their rows are on one disk only";

    private static string OfMany(DatabaseDefinition database) =>
        $"sync = {database.Sync.Word()}: each acknowledged row is on "
        + $"{database.SyncCopies + 1} hosts; "
        + $"while fewer than {database.SyncCopies} replicas are up, "
        + $"commits {(database.Sync == SyncMode.Always ? "wait" : "continue, and their rows are on fewer hosts")}";

    /// <summary>Two nodes alone cannot know which of them has the newest rows after a gap (rule 8).</summary>
    private static string Takeover(ClusterDefinition definition) =>
        definition.IsPair
            ? "; without a witness, a node that was just restarted takes over only after an operator has confirmed the "
                + "loss of the other"
            : "";
}
