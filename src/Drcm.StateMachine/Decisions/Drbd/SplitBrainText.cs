using Drcm.StateMachine.Replicas;

namespace Drcm.StateMachine.Decisions.Drbd;

/// <summary>Facts for the choice between two copies that have both changed, and the commands that keep one.</summary>
internal static class SplitBrainText
{
    /// <summary>DRBD leaves at least one host <c>StandAlone</c>. The other one may still wait for a connection, for
    /// example after its reboot.</summary>
    /// <returns>Null: there is no split brain.</returns>
    public static string? Of(DiskOutlook disk)
    {
        var changed = disk
            .Copies.Select(c => c.LastAlone is { } last ? c with { Report = last } : c)
            .Where(c => c.Report is { HasOwnChanges: true });
        if (
            changed.ToArray() is not [{ Report: { } first } one, { Report: { } second } other]
            || !(first.IsAlone || second.IsAlone)
        )
            return null;
        // Without a split brain, it looks the same if a former primary has crashed, and its peer was StandAlone for
        // another reason.
        var (was, test) =
            first.IsAlone && second.IsAlone
                ? ("was", "")
                : (
                    "was probably",
                    $"If not, drbdadm connect {disk.Disk} on {(first.IsAlone ? one : other).Node} is enough. "
                );
        // After a crash, DRBD counts all parts that were in use. After a new disk, it counts all of it.
        var amounts = string.Create(
            CultureInfo.InvariantCulture,
            $"{one.Node} has changed up to {first.OutOfSync} KiB alone, {other.Node} up to {second.OutOfSync} KiB"
        );
        return $"{disk.Disk} {was} written on two nodes while they were apart (split brain), "
            + $"and drcm keeps both copies: {amounts}. "
            + $"{test}{History(disk)}. "
            + "Keeping one copy overwrites the changes of the other for good, so first save the files that you need. "
            + $"{Keep(disk, one, other)}. {Keep(disk, other, one)}";
    }

    /// <summary>DRBD does not know when a copy was written, but the log knows who had the file system.</summary>
    private static string History(DiskOutlook disk) =>
        (
            disk.MountedSince is { } since
                ? string.Create(
                    CultureInfo.InvariantCulture,
                    $"{disk.Owner} has had the file system since {since.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC; "
                )
                : ""
        )
        + $"drcm events tail --resource {Row(disk)} shows when each node had "
        + $"{(disk.MountedSince is null ? "the file system" : "it")}";

    /// <summary>DRBD 8.4 refuses to disconnect a host that is <c>StandAlone</c>, and to connect one that is
    /// not.</summary>
    private static string Keep(DiskOutlook disk, DiskCopy kept, DiskCopy lost)
    {
        // Without an owner, drcm could start the copy that is given up, which makes DRBD forget that.
        var (name, isStopped) = (disk.Disk, kept.Node != disk.Owner);
        string?[] before =
        [
            $"drcm resource stop {Row(disk)} --wait",
            kept.IsOutdated ? $"{StaleCopies.AcceptLoss(name, kept.Node.Value)} --yes" : null,
        ];
        string?[] onLost =
        [
            lost.Report!.IsAlone ? null : $"drbdadm disconnect {name}",
            $"drbdadm secondary {name}",
            $"drbdadm connect --discard-my-data {name}",
        ];
        // Until DRBD has connected, the copy that is given up looks usable.
        string?[] onKept =
        [
            kept.Report!.IsAlone ? $"drbdadm connect {name}" : null,
            isStopped ? $"drbdadm wait-connect {name}; drcm resource start {Row(disk)}" : null,
        ];
        return $"To keep that of {kept.Node}: "
            + $"{Join([isStopped ? Join(before) : null, On(lost, onLost), On(kept, onKept)])}";
    }

    private static string? On(DiskCopy copy, string?[] commands) =>
        Join(commands) is { Length: > 0 } all ? $"on {copy.Node}: {all}" : null;

    private static string Join(string?[] parts) => string.Join("; ", parts.OfType<string>());

    private static string Row(DiskOutlook disk) => ShellWords.Quoted(disk.Slot.Resource.ToString());
}
