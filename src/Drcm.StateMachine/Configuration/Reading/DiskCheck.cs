namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Reports two rows for one disk that may be mounted on different nodes at the same time, which destroys its
/// data. In a group, or if one of them uses the other, they are on one node.</summary>
internal static class DiskCheck
{
    public static void Check(ClusterDefinition definition, ResourceRows rows, DiagnosticBag bag)
    {
        var filesystems = definition
            .Resources.OfType<FilesystemDefinition>()
            .Where(f => f.IsExclusive && SharedDisks.IsOne(f));
        foreach (var disk in filesystems.GroupBy(f => f.Disk, StringComparer.Ordinal).Where(d => d.Skip(1).Any()))
        {
            var topology = Topology.Of(definition);
            var first = disk.First();
            foreach (
                var other in disk.Where(f => f.Identity != first.Identity && !AreTogether(topology, first.Id, f.Id))
            )
            {
                if (rows.Find(other.Id) is not { } row)
                    continue;
                bag.Warn(
                    row.At,
                    $"{other.Id} is on the same disk as {first.Id} ({disk.Key}): if two nodes mount it at the same "
                        + "time, its data is destroyed",
                    $"put {first.Id} and {other.Id} into one row of [{GroupDefinition.Section}], or remove one of them"
                );
            }
        }
    }

    private static bool AreTogether(Topology topology, ResourceId one, ResourceId other) =>
        topology.Groups.GetValueOrDefault(one)?.Members.Contains(other) == true
        || topology.Uses.GetValueOrDefault(one, []).Contains(other)
        || topology.Uses.GetValueOrDefault(other, []).Contains(one);
}
