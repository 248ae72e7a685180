namespace Drcm.Cli.Changing;

/// <summary>Data that one node alone may have. A removed node does not come back with them by itself.</summary>
internal static class OnlyCopies
{
    private const string Repeat = "repeat this when another node has them, or when you have accepted their loss";

    /// <returns>Null: the others can continue without the node.</returns>
    public static (string Why, string Remedy)? On(string node, ClusterStatus status)
    {
        // Its servers report nothing.
        var stopped = status.Slots.FirstOrDefault(slot => slot.StoppedWith is not null
            && ResourceKinds.TryParse(slot.Kind, out var kind) && kind.IsDatabase()
            && (slot.Home == node || slot.Backups.Contains(node)));
        if (stopped is not null)
            return ($"{stopped.Resource} is stopped, so its copies cannot be compared", "start it, and repeat this");
        var reasons = status.Databases.Select(d => WhyNeeded(node, d))
            .Concat(status.Disks.Select(d => WhyNeeded(node, d)));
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
        if (!disk.Copies.Any(copy => copy.Node == node) || disk.NeedsAcceptLoss == node) return null;
        if (disk.NeedsAcceptLoss is not null) return $"it has the newest copy of the disk {disk.Disk}";
        string?[] others = [.. disk.Copies.Where(copy => copy.Node != node).Select(copy => copy.WhyNot)];
        return others.Contains(null) ? null
            : $"no node can take the disk {disk.Disk} over: {string.Join(", ", others)}";
    }
}
