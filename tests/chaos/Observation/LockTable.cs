using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Chaos.Observation;

/// <summary>Reads from the kernel's own table which files are locked with flock(2): one read for all hosts.</summary>
internal sealed partial class LockTable : IDisposable
{
    private readonly FileStream _table = new(
        "/proc/locks",
        FileMode.Open,
        FileAccess.Read,
        FileShare.ReadWrite,
        bufferSize: 0
    );
    private readonly byte[] _bytes = new byte[64 * 1024];
    private string _text = "";

    public void Read()
    {
        _table.Seek(0, SeekOrigin.Begin);
        var count = 0;
        for (int read; (read = _table.Read(_bytes, count, _bytes.Length - count)) > 0; )
            count += read;
        _text = Encoding.ASCII.GetString(_bytes, 0, count);
    }

    /// <param name="number">See <see cref="NumberOf"/>.</param>
    public bool IsLocked(string number) => _text.Contains(number, StringComparison.Ordinal);

    /// <summary>Asks the file itself. The kernel returns the table page by page, and skips a line if another lock ends
    /// in between. This is only for a lock that seems to have ended, because it holds the file for a moment.</summary>
    public static bool IsStillLocked(string path)
    {
        using var file = new SafeFileHandle(Open(path, CloseOnExec), ownsHandle: true);
        return !file.IsInvalid && Flock(file, SharedAtOnce) != 0;
    }

    /// <summary>A file's device and inode as the table writes them. Each new tmpfs has the same small inodes. The
    /// device is that of the mount, because btrfs gives its files another one.</summary>
    public static string NumberOf(string path)
    {
        var buffer = new byte[256];
        if (Stat(AtCurrent, path, 0, InodeWanted | MountWanted, buffer) != 0)
            throw new IOException($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");
        var mount = $"{BitConverter.ToUInt64(buffer, MountAt)} ";
        var line = File.ReadLines("/proc/self/mountinfo").First(l => l.StartsWith(mount, StringComparison.Ordinal));
        var device = line.Split(' ')[2].Split(':').Select(n => $"{int.Parse(n, CultureInfo.InvariantCulture):x2}");
        return $" {string.Join(':', device)}:{BitConverter.ToUInt64(buffer, InodeAt)} 0 EOF";
    }

    public void Dispose() => _table.Dispose();

    private const int CloseOnExec = 0x80000;

    /// <summary>LOCK_SH and LOCK_NB.</summary>
    private const int SharedAtOnce = 1 | 4;
    private const int AtCurrent = -100;
    private const uint InodeWanted = 0x100;
    private const uint MountWanted = 0x1000;

    /// <summary>stx_ino of struct statx.</summary>
    private const int InodeAt = 32;

    /// <summary>stx_mnt_id of struct statx.</summary>
    private const int MountAt = 144;

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "flock")]
    private static partial int Flock(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Stat(int directory, string path, int flags, uint mask, [Out] byte[] buffer);
}
