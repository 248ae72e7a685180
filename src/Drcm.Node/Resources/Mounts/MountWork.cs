using Drcm.Node.Host.Native;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Mounts;

/// <summary>Looks for reasons not to mount or release a file system: another one at its mount point, or files that are
/// open where they would be hidden.</summary>
internal sealed class MountWork(FilesystemDefinition filesystem, MountRecord record) : ResourceWork(filesystem)
{
    /// <summary>File systems that consist of several disks. The table of mounts may name any of these disks.</summary>
    private static readonly string[] OfSeveralDisks = ["btrfs", "bcachefs", "zfs"];

    /// <summary>Longest wait for the kernel to close the files of a process that has just ended.</summary>
    private static readonly TimeSpan LastWritesMax = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Mounting over a directory hides what a process writes there, and the next stop would cut off that
    /// process.</summary>
    public override string? WhyNotStart()
    {
        if (MountEntry.At(filesystem.Target) is { } mount)
            return IsOther(mount)
                ? $"{filesystem.Target} is mounted from {mount.Source}, not from {filesystem.Source}; "
                    + $"umount {filesystem.Target}"
                : null;
        return OpenFiles.Below(KernelPath.Of(filesystem.Target, [.. MountEntry.All()])) is { } process
            ? $"{process} has files open in {filesystem.Target}, which the mount would hide; stop it first"
            : null;
    }

    /// <summary>A file system that is already mounted in its place stays mounted. Mounting it again would show an empty
    /// tmpfs, or hide the files of a disk.</summary>
    public override string? WhyStarted() => Probe().State == ProbeState.Active ? "it was mounted already" : null;

    public override ProbeResult Probe() => FilesystemProbe.Of(filesystem);

    public override void Remember()
    {
        if (filesystem.IsExclusive && MountEntry.At(filesystem.Target) is { } mount)
            record.Set(filesystem.Id, mount.Id);
    }

    /// <summary>After a lazy unmount, processes may still write to the file system.</summary>
    public override async Task<string?> WhyNotGoneAsync(CancellationToken cancellationToken)
    {
        if (record.Of(filesystem.Id) is not { } number)
            return null;
        // The kernel reuses the number of a mount only when that mount is gone.
        if (!MountEntry.All().Any(m => m.Id == number) && OpenFiles.On(number) is { } process)
            return $"{process} still has files open on it: it was only detached from its directory; end that process";
        for (var waited = TimeSpan.Zero; BlockDevice.IsInHiddenUse(filesystem.Source); waited += PollInterval)
        {
            if (waited >= LastWritesMax)
                return $"{filesystem.Source} is still in use, but no mount of it is visible: "
                    + "end the container that has it mounted";
            await Task.Delay(PollInterval, cancellationToken);
        }
        record.Set(filesystem.Id, null);
        return null;
    }

    private bool IsOther(MountEntry mount) =>
        !OfSeveralDisks.Contains(mount.Type, StringComparer.Ordinal)
        && BlockDevice.NameOf(filesystem.Source) is { } wanted
        && !(BlockDevice.NameOf(mount) is { } found && BlockDevice.IsOn(found, wanted));
}
