using System.Runtime.InteropServices;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Resources.Mounts;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories.Trees;

/// <summary>Inspects a replicated directory: its identity, its mounts, whether it is empty, and what its file system
/// supports. Also flushes that file system.</summary>
/// <remarks>drcm records what each push (an rsync run between nodes) has brought. These facts show whether such a
/// record still describes the directory; a stale one could let a push destroy files that exist only here.</remarks>
internal static partial class DirectoryInspector
{
    /// <summary>Reads the facts that later show whether the directory was replaced or mounted again.</summary>
    /// <param name="rules">The options that decide which files a push replaces.</param>
    /// <exception cref="IOException">The directory is missing.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory cannot be read.</exception>
    public static DirectoryFacts FactsOf(string directory, string rules, string bootId)
    {
        var facts = FileFacts.Of(directory)
            ?? throw new IOException($"the directory {directory} does not exist; create or mount it");
        // A mount shows or hides files that no push has brought or deleted. Its device may change at a boot,
        // and stays the same for a new file system.
        var below = MountsBelow(directory);
        var points = string.Concat(
            below.Select(mount => $" {Uri.EscapeDataString(mount.Point)} {FileFacts.Of(mount.Point)?.Birth}")
        );
        var devices = string.Concat(below.Select(mount => $" {mount.Device}"));
        return new DirectoryFacts(
            Place: $"{facts.Inode} {facts.Birth}{points} {Uri.EscapeDataString(rules)}",
            Mount: $"{bootId} {facts.Device} {(IsMountPoint(directory) ? facts.Birth : -1)}{points}{devices}",
            TimeProvider.System.GetUtcNow().UtcTicks,
            IsEmpty(directory)
        )
        {
            Disk = MountAbove(directory)?.Point ?? "",
        };
    }

    /// <summary>Whether the directory is the one whose facts had that <see cref="DirectoryFacts.Place"/>.</summary>
    public static bool IsRootOf(string place, string directory) =>
        FileFacts.Of(directory) is { } now && place.StartsWith($"{now.Inode} {now.Birth} ", StringComparison.Ordinal);

    /// <summary>After a repair of the file system, all that is left may be in <c>lost+found</c>.</summary>
    public static bool HasNoFiles(string directory) =>
        Directory.EnumerateFileSystemEntries(directory).All(entry => Path.GetFileName(entry) == "lost+found");

    /// <summary>Whether inotify sees all changes: no other host, program or layer can make any.</summary>
    public static bool IsLocal(string directory) =>
        MountsBelow(directory)
            .Append(MountAbove(directory))
            .All(mount =>
                mount is null or { MayHang: false, Type: not ("overlay" or "gfs2" or "ocfs2" or "virtiofs") }
            );

    /// <summary>Whether the directory has no entries, apart from the empty <c>lost+found</c> of a new file
    /// system.</summary>
    public static bool IsEmpty(string directory) =>
        Directory
            .EnumerateFileSystemEntries(directory)
            .All(entry =>
                Path.GetFileName(entry) == "lost+found"
                && Directory.Exists(entry)
                && !Directory.EnumerateFileSystemEntries(entry).Any()
            );

    /// <summary>Whether the directory is or contains a mount point. Then some files cannot be hard-linked, so
    /// the push first checks that there is room to copy them.</summary>
    public static bool HasMounts(string directory) => IsMountPoint(directory) || MountsBelow(directory).Length > 0;

    /// <summary>The directory's device and the mounts below it. Opens nothing there, so it blocks no unmount.</summary>
    public static string MountsOf(string directory) =>
        $"{FileFacts.Of(directory)?.Device} "
        + $"{string.Join(' ', MountsBelow(directory).Select(m => (m.Point, m.Device)))}";

    /// <summary>Whether all files below the directory are on one device. Each subvolume of btrfs has its own. If this
    /// is true, the push is told not to delete on a file system that is mounted later.</summary>
    public static bool IsOneFilesystem(string directory) =>
        MountsBelow(directory).Length == 0 && new DriveInfo(directory).DriveFormat != "btrfs";

    private static bool IsMountPoint(string directory)
    {
        var real = FileFacts.RealPath(directory);
        return new Tree(real).IsMountRoot || FileFacts.Of(real)?.Device != FileFacts.Of($"{real}/..")?.Device;
    }

    /// <summary>Whether the directory's file system can store ACLs and extended attributes.</summary>
    public static FileExtras ExtrasOf(string directory)
    {
        return Has("system.posix_acl_access", FileExtras.Acls) | Has("user.drcm", FileExtras.Attributes);

        FileExtras Has(string name, FileExtras extra) =>
            GetAttribute(directory, name, 0, 0) < 0 && Marshal.GetLastPInvokeError() == Posix.Eopnotsupp
                ? FileExtras.None
                : extra;
    }

    /// <summary>Writes all changes of the directory's file system to its disk.</summary>
    /// <exception cref="IOException">They are not on the disk.</exception>
    public static void Flush(string directory)
    {
        using var opened = Posix.Open(directory, Posix.CloseOnExec, 0);
        if (opened.IsInvalid || FlushFilesystem(opened) != 0)
            throw new IOException($"cannot flush {directory}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    private static MountEntry? MountAbove(string directory)
    {
        var real = FileFacts.RealPath(directory) + '/';
        return MountEntry
            .All()
            .Where(mount => real.StartsWith(mount.Point.TrimEnd('/') + '/', StringComparison.Ordinal))
            .OrderBy(mount => mount.Point.Length)
            .LastOrDefault();
    }

    private static MountEntry[] MountsBelow(string directory)
    {
        var top = FileFacts.RealPath(directory) + '/';
        var mounts = MountEntry.All().Where(mount => mount.Point.StartsWith(top, StringComparison.Ordinal));
        return [.. mounts.OrderBy(mount => mount.Point, StringComparer.Ordinal)];
    }

    [LibraryImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static partial int FlushFilesystem(Descriptor file);

    [LibraryImport("libc", EntryPoint = "getxattr", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint GetAttribute(string path, string name, nint value, nuint size);
}
