namespace Drcm.Cli.Configuration;

/// <summary>Data that one node alone may have. A removed node does not come back with them by itself.</summary>
internal static class OnlyCopies
{
    private const string Repeat = "repeat this when another node has them, or when you have accepted their loss";

    /// <returns>Null: the others can continue without the node.</returns>
    public static (string Why, string Remedy)? On(string node, ClusterStatus status) => On(node, status, _ => true);

    /// <summary>A sentence for each node whose data a resource may still need, although the file no longer lists the
    /// node for it.</summary>
    public static ImmutableArray<string> LeftBehind(ClusterDefinition next, ClusterStatus status) =>
        [
            .. from node in status.Nodes
            let data = On(node.Name, status, resource => Leaves(next, node.Name, resource))
            where data is not null
            select $"{node.Name} may have data that no other node has, and this file no longer uses them: "
                + $"{data.Value.Why}.",
        ];

    /// <param name="name">Of a resource or a slot.</param>
    private static bool Leaves(ClusterDefinition next, string node, string name) =>
        next.Resources.Any(row =>
            row.Id.ToString() == name.Split('@')[0]
            && !next.Nodes.Any(n => n.Id.Value == node && ReleaseRules.MayRun(n, row.Id))
        );

    private static (string Why, string Remedy)? On(string node, ClusterStatus status, Func<string, bool> leaves)
    {
        // Its servers report nothing.
        var stopped = status.Slots.FirstOrDefault(slot =>
            slot.StoppedWith is not null
            && leaves(slot.Slot)
            && ResourceKinds.TryParse(slot.Kind, out var kind)
            && kind.IsDatabase()
            && (slot.Home == node || slot.Backups.Contains(node))
        );
        if (stopped is not null)
            return ($"{stopped.Resource} is stopped, so its copies cannot be compared", "start it, and repeat this");
        var reasons = status
            .Databases.Where(d => leaves(d.Database))
            .Select(d => WhyNeeded(node, d))
            .Concat(status.Disks.Where(d => leaves(d.Slot)).Select(d => WhyNeeded(node, d)));
        return reasons.FirstOrDefault(why => why is not null) is { } first ? (first, Repeat) : null;
    }

    private static string? WhyNeeded(string node, DatabaseLine database) =>
        database.IsNew || !database.Copies.Any(copy => copy.Node == node) ? null
        : database.Primary is null ? database.WhyNoPrimary ?? $"{database.Database} has no primary yet"
        : database.Primary != node ? database.WhyNoPrimary
        : database.WhyNoSuccessor is { } why ? $"no node can take {database.Database} over: {why}"
        : null;

    private static string? WhyNeeded(string node, DiskLine disk)
    {
        if (!disk.Copies.Any(copy => copy.Node == node) || disk.NeedsAcceptLoss == node)
            return null;
        if (disk.NeedsAcceptLoss is not null)
            return $"it has the newest copy of the disk {disk.Disk}";
        string?[] others = [.. disk.Copies.Where(copy => copy.Node != node).Select(copy => copy.WhyNot)];
        return others.Contains(null)
            ? null
            : $"no node can take the disk {disk.Disk} over: {string.Join(", ", others)}";
    }
}
