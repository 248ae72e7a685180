using System.IO.Enumeration;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Asks the kernel about a replicated directory.</summary>
internal static unsafe partial class DirectoryLook
{
    /// <summary>Time for reading a tree: half of the time in which the other node expects its answer.</summary>
    private static readonly TimeSpan WalkMax = TimeSpan.FromSeconds(5);

    /// <param name="rules">Whatever decides which files a push replaces.</param>
    /// <exception cref="IOException">The directory is missing.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory cannot be read.</exception>
    public static DirectoryFacts FactsOf(string directory, string rules, string bootId)
    {
        var facts = FileFacts.Of(directory)
            ?? throw new IOException($"the directory {directory} does not exist; create or mount it");
        return new DirectoryFacts(
            Place: $"{facts.Inode} {facts.Birth} {Uri.EscapeDataString(rules)}",
            Mount: $"{bootId} {facts.Device} {(IsMountPoint(directory) ? facts.Birth : -1)}",
            TimeProvider.System.GetUtcNow().UtcTicks, IsEmpty(directory));
    }

    /// <summary>A new file system, which has only an empty <c>lost+found</c>, is empty too.</summary>
    public static bool IsEmpty(string directory) => Directory.EnumerateFileSystemEntries(directory).All(entry =>
        Path.GetFileName(entry) == "lost+found" && Directory.Exists(entry)
        && !Directory.EnumerateFileSystemEntries(entry).Any());

    /// <summary>Whether a file cannot be renamed from the directory to a place beside it.</summary>
    public static bool IsMountPoint(string directory)
    {
        var real = FileFacts.RealPath(directory);
        return Status(real) is { IsMountRoot: true }
            || FileFacts.Of(real)?.Device != FileFacts.Of($"{real}/..")?.Device;
    }

    /// <summary>Whether nothing in the tree has changed after a time. False also if that cannot be shown in time.
    /// </summary>
    public static bool IsQuietSince(string directory, long ticks)
    {
        var (real, end) = (FileFacts.RealPath(directory), MonotonicClock.Now + WalkMax);
        var options = new EnumerationOptions
        {
            RecurseSubdirectories = true, AttributesToSkip = FileAttributes.None, IgnoreInaccessible = false,
        };
        return BestEffort.Read(() => Tree().Prepend(real).All(IsQuiet), false);

        bool IsQuiet(string path) => Status(path)?.Changed <= ticks && MonotonicClock.Now < end;

        FileSystemEnumerable<string> Tree() => new(real, (ref entry) => entry.ToFullPath(), options)
        {
            ShouldRecursePredicate = (ref entry) => !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
        };
    }

    /// <summary>What the file system of the directory can store.</summary>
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

    /// <returns>The time of the last change of content or inode, in ticks; null: there is no such file.</returns>
    private static (long Changed, bool IsMountRoot)? Status(string path)
    {
        // statx(2)
        const int currentDirectory = -100, noFollow = 0x100, bytes = 256, attributes = 8, changed = 96;
        const uint wanted = 0x80, mountRoot = 0x2000;
        var answer = stackalloc byte[bytes];
        fixed (byte* name = Encoding.UTF8.GetBytes(path + '\0'))
        {
            if (RawPosix.Status(currentDirectory, name, noFollow, wanted, answer) != 0) return null;
        }
        var ticks = DateTime.UnixEpoch.Ticks + (Unsafe.ReadUnaligned<long>(answer + changed) * TimeSpan.TicksPerSecond)
            + (Unsafe.ReadUnaligned<uint>(answer + changed + sizeof(long)) / TimeSpan.NanosecondsPerTick);
        return (ticks, (Unsafe.ReadUnaligned<ulong>(answer + attributes) & mountRoot) != 0);
    }

    [LibraryImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static partial int FlushFilesystem(Descriptor file);

    [LibraryImport("libc", EntryPoint = "getxattr", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint GetAttribute(string path, string name, nint value, nuint size);
}
