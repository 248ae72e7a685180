using System.Runtime.CompilerServices;
using Drcm.Node.Host.Native;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Mounts;

/// <summary>The kernel's names of disks. They show that <c>UUID=…</c>, <c>/dev/mapper/data</c> and <c>dm-0</c> are the
/// same disk.</summary>
internal static class BlockDevice
{
    private const string Devices = "/dev/";

    /// <summary>Most devices that are built on each other. An encrypted disk on a logical volume on a RAID has three
    /// layers.</summary>
    private const int LayersMax = 8;

    /// <summary>Each of these has a directory for every disk in use, from its first mount until its last one is
    /// gone.</summary>
    private static readonly string[] AtWork = ["/sys/fs/ext4", "/sys/fs/xfs", "/sys/fs/f2fs"];

    /// <summary>Name of the disk that cm.cfg has as a source; null: it is not a disk, or this host does not have
    /// it.</summary>
    public static string? NameOf(string source)
    {
        var path = DiskTag.Of(source) is { } tag ? PathOf(tag) : DrbdDisk.PathOf(source) ?? source;
        if (!path.StartsWith(Devices, StringComparison.Ordinal))
            path = KernelPath.Of(path, [.. MountEntry.All()]);
        return path.StartsWith(Devices, StringComparison.Ordinal) && NumberOf(path) is { } number
            ? NameOfNumber(number)
            : null;
    }

    /// <summary>Name of the disk that is mounted; null: it is not a disk.</summary>
    public static string? NameOf(MountEntry mount) => NameOfNumber(mount.Device) ?? NameOf(mount.Source);

    /// <summary>Whether the first disk is the second one, or is built on it.</summary>
    public static bool IsOn(string name, string other, int layers = LayersMax)
    {
        if (name == other)
            return true;
        var below = $"/sys/class/block/{name}/slaves";
        return layers > 0
            && Directory.Exists(below)
            && Directory.EnumerateFileSystemEntries(below).Any(s => IsOn(Path.GetFileName(s), other, layers - 1));
    }

    /// <summary>Whether the kernel still uses a file system on that disk, but none of its mounts is visible here: they
    /// are detached, or in containers.</summary>
    public static bool IsInHiddenUse(string source)
    {
        if (NameOf(source) is not { } disk)
            return false;
        var active = AtWork
            .Where(Directory.Exists)
            .SelectMany(Directory.EnumerateDirectories)
            .Select(d => Path.GetFileName(d));
        return active.Any(name => IsOn(name, disk))
            && !MountEntry.All().Any(m => NameOf(m) is { } mounted && IsOn(mounted, disk));
    }

    /// <summary>A container often has no udev, and then no links to its disks.</summary>
    private static string PathOf(DiskTag tag) =>
        Directory.Exists(Path.GetDirectoryName(tag.Path)) ? tag.Path : DiskSearch.Find(tag) ?? tag.Path;

    /// <param name="number">Major and minor number: <c>8:17</c>.</param>
    private static string? NameOfNumber(string number) =>
        BestEffort.Read(() => new FileInfo($"/sys/dev/block/{number}").LinkTarget, null) is { } target
            ? Path.GetFileName(target)
            : null;

    /// <summary>The number of the disk that a path leads to; null: it leads to none. A device may have any name, so
    /// only its number counts.</summary>
    private static unsafe string? NumberOf(string path)
    {
        // statx(2)
        const int bytes = 256,
            mode = 28,
            major = 128,
            minor = 132,
            kind = 0xf000,
            disk = 0x6000;
        const uint type = 1;
        var answer = stackalloc byte[bytes];
        fixed (byte* name = Encoding.UTF8.GetBytes(path + '\0'))
        {
            if (
                RawPosix.Status(0, name, 0, type, answer) != 0
                || (Unsafe.ReadUnaligned<ushort>(answer + mode) & kind) != disk
            )
                return null;
        }
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{Unsafe.ReadUnaligned<uint>(answer + major)}:{Unsafe.ReadUnaligned<uint>(answer + minor)}"
        );
    }
}
