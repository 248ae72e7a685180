using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Replicas.Drbd;

/// <summary>Explains why this host's copy of a DRBD resource must not be used, with the remedy. <c>DiskWatch</c> calls
/// it with the polled state of DRBD, to find out whether this node is fit to mount the file system.</summary>
public static class CopyFault
{
    /// <param name="seen">Null: the resource is not up.</param>
    /// <param name="isOwner">The file system belongs on this node, so its copy is the one in use.</param>
    /// <param name="isLast">The other nodes with a copy are down or outdated, so the log alone decides.
    /// DRBD 8.4 becomes <c>StandAlone</c> when a cable to them has no carrier.</param>
    /// <returns>A clause; null: the copy may be used.</returns>
    public static string? Of(string disk, DrbdState? seen, bool isOwner, bool isLast = false) =>
        seen switch
        {
            null => $"{disk} is not up: drbdadm up {disk}, and systemctl enable drbd",
            { IsFrozen: true } when !isOwner =>
                $"{disk} has frozen writes that no other node has; reset this host (DRBD 9.1.7: "
                    + $"drbdadm secondary --force {disk})",
            { Peers: var peers } when !isLast && peers.Any(p => p.IsAlone) =>
                $"{disk} is StandAlone; to connect it again, run drbdadm connect {disk}",
            { Suspended: "user" } =>
                $"somebody has suspended the writes to {disk}; to continue them, run drbdadm resume-io {disk}",
            _ when seen.IsWhole || (isOwner && !DrbdState.MissesWrites(seen.Disk)) => null,
            _ => DiskReport.FaultOf(disk, seen.Disk),
        };

    /// <summary>The fault of frozen writes whose lost peer is not in cm.cfg. The log can mark only the copy of a listed
    /// node as outdated, so DRBD's fence-peer handler gets no answer.</summary>
    internal static string WithoutPeer(string disk) =>
        $"writes to {disk} wait, because its lost peer is no backup node in cm.cfg; list that node again";
}
