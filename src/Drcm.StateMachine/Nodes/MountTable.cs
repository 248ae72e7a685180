using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>Exclusive file systems that were mounted here without drcm. They are left alone, and the leader lets no
/// other node mount them.</summary>
/// <param name="isRead">False: this daemon does not look for mounts.</param>
internal sealed class MountTable(bool isRead, Reconciler reconciler)
{
    private ImmutableArray<SeenMount> _mounts = [];
    private ImmutableArray<ResourceId> _filesystems = [];
    private LogIndex _seenFor = LogIndex.None;

    /// <summary>Index of the configuration whose exclusive file systems were looked for.</summary>
    public LogIndex SeenFor => isRead ? _seenFor : new LogIndex(long.MaxValue);

    /// <summary>Mounts that drcm did not make.</summary>
    public ImmutableArray<MountReport> Outside =>
        _mounts.IsEmpty
            ? []
            : MountReport.Bounded(
                _mounts
                    .Where(m => m.Row is not { } row || !reconciler.Has(row))
                    .Select(m => new MountReport(m.Filesystem.Nickname, m.Point))
            );

    public void See(TimeSpan now, LogIndex configuredAt, ImmutableArray<SeenMount> mounts)
    {
        // Until the repair, the users of a file system write into its empty mount point.
        foreach (var row in _mounts.Except(mounts).Select(m => m.Row).OfType<ResourceId>())
            reconciler.MountEnded(now, row);
        _seenFor = configuredAt;
        _mounts = mounts;
        _filesystems = [.. mounts.Select(m => m.Filesystem).Distinct()];
    }

    /// <summary>Exclusive file systems that are or may be mounted here. Until the table of mounts has been read for the
    /// newest configuration, that is all of them.</summary>
    public ImmutableArray<ResourceId> Mounted(ClusterState state) =>
        SeenFor >= state.ConfiguredAt || state.Definition is not { } definition
            ? _filesystems
            : Topology.Of(definition).Filesystems;
}
