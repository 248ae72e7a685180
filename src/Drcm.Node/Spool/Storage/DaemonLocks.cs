using Drcm.Node.Host.Files;

namespace Drcm.Node.Spool.Storage;

/// <summary>Allows one process for each spool, and one daemon for each run directory, by locks that end with the
/// process. Without the first, two daemons with different run directories could overwrite each other's log in the same
/// spool.</summary>
internal static class DaemonLocks
{
    /// <exception cref="StartupException">Another daemon holds the lock, or the directory cannot be used.</exception>
    public static IDisposable TakeRunDirectory(string runDir) =>
        Take(
            Path.Combine(runDir, "drcmd.lock"),
            "run directory",
            $"another drcmd runs with the run directory {runDir}",
            "end it, or give this one a run directory of its own"
        );

    /// <exception cref="StartupException">Another process holds the lock, or the spool cannot be used.</exception>
    public static IDisposable TakeSpool(string spoolDir) =>
        Take(
            PathIn(spoolDir),
            "spool",
            $"another drcmd uses the spool {spoolDir}, or drcm log verify is reading it",
            "end it, or give this one a spool directory of its own"
        );

    /// <summary>Locks the spool to read it, and creates no file.</summary>
    /// <returns>Null: a daemon uses the spool. Otherwise, keep the returned object until you have read the spool: until
    /// then, no daemon can start on it.</returns>
    public static IDisposable? TryTakeSpoolToRead(string spoolDir) =>
        BestEffort.Read<IDisposable?>(
            () => File.Exists(PathIn(spoolDir)) ? FileLock.TryTakeToRead(PathIn(spoolDir)) : new MemoryStream(),
            null
        );

    private static IDisposable Take(string path, string what, string isTaken, string remedy) =>
        StartupException.Unless(
            () => FileLock.TryTake(path),
            $"cannot lock the {what}",
            "repair its disk, make room there, or give it to the account that runs drcmd"
        ) ?? throw new StartupException(isTaken, remedy);

    private static string PathIn(string spoolDir) => Path.Combine(spoolDir, "lock");
}
