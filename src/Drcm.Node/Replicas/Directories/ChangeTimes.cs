using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Reads the change times (ctime) of the files in a tree, to detect local changes since the last push. Names
/// are read as bytes, because .NET cannot open a file whose name is not UTF-8.</summary>
/// <remarks>A push is an rsync run from the active node. Its receiver uses this check to decide whether the files that
/// rsync replaces have to be kept. The active node uses it to detect changes before its resource starts, and after that
/// resource has stopped.</remarks>
internal static unsafe class ChangeTimes
{
    /// <summary>Timeout for reading a tree: half of the time that the pushing node waits for an answer.</summary>
    private static readonly TimeSpan WalkTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether nothing in the tree has changed after a time. False also if that cannot be shown in time.
    /// </summary>
    public static bool IsQuietSince(string directory, long ticks, TimeSpan? timeout = null)
    {
        var end = MonotonicClock.Now + (timeout ?? WalkTimeout);
        Stack<byte[]> paths = new([Encoding.UTF8.GetBytes(FileFacts.RealPath(directory) + '\0')]);
        while (paths.TryPop(out var path))
        {
            if (MonotonicClock.Now >= end || Status(path) is not { } file || file.Changed > ticks)
                return false;
            if (file.IsDirectory && !TryPushEntries(path, paths))
                return false;
        }
        return true;
    }

    /// <param name="path">Ends with a zero. A link is not followed.</param>
    /// <returns>The time of the last change of content or inode, in ticks; null: there is no such file.</returns>
    public static (long Changed, bool IsDirectory, bool IsMountRoot)? Status(byte[] path)
    {
        // statx(2)
        const int currentDirectory = -100,
            noFollow = 0x100,
            bytes = 256,
            attributes = 8,
            mode = 28,
            changed = 96;
        const uint wanted = 0x81,
            mountRoot = 0x2000,
            types = 0xF000,
            directory = 0x4000;
        var answer = stackalloc byte[bytes];
        fixed (byte* name = path)
        {
            if (RawPosix.Status(currentDirectory, name, noFollow, wanted, answer) != 0)
                return null;
        }
        var ticks =
            DateTime.UnixEpoch.Ticks
            + (Unsafe.ReadUnaligned<long>(answer + changed) * TimeSpan.TicksPerSecond)
            + (Unsafe.ReadUnaligned<uint>(answer + changed + sizeof(long)) / TimeSpan.NanosecondsPerTick);
        return (
            ticks,
            (Unsafe.ReadUnaligned<ushort>(answer + mode) & types) == directory,
            (Unsafe.ReadUnaligned<ulong>(answer + attributes) & mountRoot) != 0
        );
    }

    /// <returns>False: the directory cannot be read.</returns>
    private static bool TryPushEntries(byte[] directory, Stack<byte[]> paths)
    {
        // getdents64(2)
        const int bytes = 16 * 1024,
            lengthOffset = 16,
            nameOffset = 19;
        int opened,
            count;
        // A pipe that has just taken the place of the directory must not block.
        fixed (byte* name = directory)
            opened = RawPosix.Open(name, Posix.CloseOnExec | Posix.NonBlocking, 0);
        if (opened < 0)
            return false;
        var buffer = stackalloc byte[bytes];
        while ((count = RawPosix.ReadDirectory(opened, buffer, bytes)) > 0)
        {
            for (var at = 0; at < count; at += Unsafe.ReadUnaligned<ushort>(buffer + at + lengthOffset))
            {
                var name = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(buffer + at + nameOffset);
                if (!name.SequenceEqual("."u8) && !name.SequenceEqual(".."u8))
                    paths.Push([.. directory.AsSpan(..^1), (byte)'/', .. name, 0]);
            }
        }
        _ = Posix.Close(opened);
        return count == 0;
    }
}
