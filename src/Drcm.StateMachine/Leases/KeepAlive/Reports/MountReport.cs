namespace Drcm.StateMachine.Leases.KeepAlive.Reports;

/// <summary>An exclusive file system that a node has mounted without drcm: an administrator did it, or
/// <c>/etc/fstab</c> at boot.</summary>
/// <param name="Filesystem">Nickname of the file system in cm.cfg; empty: any that is not listed, because the report
/// has no room for all.</param>
/// <param name="Point">Where it is mounted; at most <see cref="PointCharsMax"/>.</param>
public readonly record struct MountReport(string Filesystem, string Point)
{
    /// <summary>Most reports of one node: they have to fit into a datagram.</summary>
    public const int CountMax = 16;

    public const int PointCharsMax = 100;

    private const string Any = "";

    /// <summary>Shortens the list to the bounds, with one report for each file system.</summary>
    public static ImmutableArray<MountReport> Bounded(IEnumerable<MountReport> mounts)
    {
        MountReport[] all =
        [
            .. mounts.DistinctBy(m => m.Filesystem).OrderBy(m => m.Filesystem, StringComparer.Ordinal),
        ];
        var kept = all.Length <= CountMax ? all : [.. all.Take(CountMax - 1), new MountReport(Any, "")];
        return [.. kept.Select(m => m with { Point = Words.Clip(m.Point, PointCharsMax) })];
    }

    /// <summary>What a node reports of one file system; null: it has not mounted it.</summary>
    public static MountReport? Of(ImmutableArray<MountReport> mounts, ResourceId filesystem)
    {
        foreach (var mount in mounts)
        {
            if (mount.Filesystem == filesystem.Nickname || mount.Filesystem == Any)
                return mount;
        }
        return null;
    }
}
