using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Node.Host.Files;

/// <summary>Room that the daemon holds in its run directory, so that a failover works when other programs have filled
/// that file system. A write that fails gets a part of it, and whatever is free afterwards is taken back at once.
/// Thread-safe.</summary>
internal static partial class RunReserve
{
    /// <summary>Name of its folder in the run directory.</summary>
    public const string Name = "reserve";

    /// <summary>Two run tables of a node with as many resources as its guard can release.</summary>
    private const int Bytes = 4 * 1024 * 1024;

    /// <summary>Empty files, because a file system can also run out of inodes. A crontab needs up to six.</summary>
    private const int Files = 64;

    /// <summary>Another program may be quicker to take the room.</summary>
    private const int TriesMax = 8;

    private static readonly Lock Changing = new();

    /// <summary>Takes as much of the missing room as there is.</summary>
    /// <returns>Why the reserve is not complete; null: it is.</returns>
    public static string? Fill(string runDir)
    {
        string? whyNot = null;
        lock (Changing)
        {
            _ = BestEffort.Do(() => TakeBytes(runDir), why => whyNot = why);
            _ = BestEffort.Do(() => TakeFiles(runDir), why => whyNot ??= why);
        }
        return whyNot;
    }

    /// <summary>Writes into the run directory, with room from the reserve if it fails without.</summary>
    /// <param name="bytes">What the write needs.</param>
    /// <param name="write">May be called several times.</param>
    /// <exception cref="IOException">The reserve did not help.</exception>
    public static void Use(string runDir, int bytes, Action write)
    {
        if (BestEffort.Do(write))
            return;
        lock (Changing)
        {
            try
            {
                for (var tries = 1; tries < TriesMax && BestEffort.Do(() => Release(runDir, bytes)); tries++)
                {
                    if (BestEffort.Do(write))
                        return;
                }
                write();
            }
            finally
            {
                _ = Fill(runDir);
            }
        }
    }

    /// <summary>Gives a part of a file its blocks, and leaves its content alone.</summary>
    /// <returns>0, or the errno.</returns>
    [LibraryImport("libc", EntryPoint = "posix_fallocate")]
    public static partial int Allocate(SafeFileHandle file, long offset, long length);

    private static void TakeBytes(string runDir)
    {
        // A run directory that was removed stays so.
        if (Directory.Exists(runDir))
            Directory.CreateDirectory(Path.Combine(runDir, Name));
        using var room = File.OpenHandle(RoomIn(runDir), FileMode.OpenOrCreate, FileAccess.Write);
        for (long length, step = Bytes; (length = RandomAccess.GetLength(room)) < Bytes; )
        {
            var error = Allocate(room, length, Math.Min(step, Bytes - length));
            if (error != 0 && (step /= 2) < Environment.SystemPageSize)
                throw new IOException(Marshal.GetPInvokeErrorMessage(error));
        }
    }

    private static void TakeFiles(string runDir)
    {
        foreach (var path in FilesIn(runDir).Where(path => !File.Exists(path)))
            File.OpenHandle(path, FileMode.Create, FileAccess.Write).Dispose();
    }

    private static void Release(string runDir, int bytes)
    {
        using (var room = File.OpenHandle(RoomIn(runDir), FileMode.Open, FileAccess.Write))
        {
            var pages = (RandomAccess.GetLength(room) - bytes) / Environment.SystemPageSize;
            RandomAccess.SetLength(room, Math.Max(0, pages - 1) * Environment.SystemPageSize);
        }
        if (FilesIn(runDir).FirstOrDefault(File.Exists) is { } file)
            File.Delete(file);
    }

    private static string RoomIn(string runDir) => Path.Combine(runDir, Name, "room");

    private static IEnumerable<string> FilesIn(string runDir) =>
        Enumerable.Range(1, Files).Select(number => Path.Combine(runDir, Name, $"{number}"));
}
