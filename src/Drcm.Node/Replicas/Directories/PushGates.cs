using System.Security.Cryptography;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Fences pushes of replicated directories with lock files ("gates"). Each push keeps one open on both nodes,
/// from its first process to its last, and holds flock(1) on it so that only one push runs at a time. A gate is opened
/// for one ownership token. When the gate is closed, processes that still have its file open are killed, and later
/// processes do not find the file.</summary>
/// <remarks>A push is one rsync run from the directory's owner to another node. The token is the log index at which
/// that node became the owner.</remarks>
internal sealed class PushGates(string runDir, string clusterGroup)
{
    /// <summary>Time that rsync has to store what has arrived. After it, rsync is killed.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    /// <summary>How long closing a gate waits for processes to exit. One that remains is stuck in the kernel.</summary>
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private const int HashBytes = 8;

    private const UnixFileMode FolderMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupExecute;

    private const UnixFileMode LockFileMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    private readonly string _directory = Path.Combine(runDir, "sync");
    private readonly uint? _group = Accounts.TryFindGroup(clusterGroup, out var group) ? group : null;

    public static string Receiving(CopyName name) => CopyHistory.KeyOf(name) + ".in";

    /// <summary>For runs that change nothing in the directory. They only have to reach the right host.</summary>
    public static string Scanning(CopyName name) => CopyHistory.KeyOf(name) + ".scan";

    public static string Pushing(CopyName name) => CopyHistory.KeyOf(name) + ".out";

    /// <summary>The key of a gate on the node that pushes.</summary>
    public static string KeyOf(LogIndex token) => $"{token.Value}";

    /// <summary>The key of a gate on the node that receives. No other host has that folder, so a push that reaches
    /// another host fails before rsync starts there. The name is hashed, because a shell reads the path.</summary>
    public static string KeyOf(LogIndex token, NodeId receiver) =>
        $"{token.Value}@"
        + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(receiver.Value)), 0, HashBytes);

    /// <summary>The folder of all gates, which the accounts of pushes may enter.</summary>
    public string Folder => _directory;

    /// <summary>Creates <see cref="Folder"/>.</summary>
    public string MakeFolder() => Made(_directory);

    /// <summary>The lock file that a script on this node holds.</summary>
    public string OpenOwn(CopyName name, string key) => Open(Pushing(name), key);

    public string OpenForScans(CopyName name, string key) => Open(Scanning(name), key);

    /// <summary>The lock file without which no rsync changes this node's files.</summary>
    public string OpenForPushes(CopyPlace place, string key, Permit permit)
    {
        permit.Require(place.Directory);
        return Open(Receiving(place.Name), key);
    }

    private string Made(string folder)
    {
        if (!Directory.Exists(folder))
            SetPermissions(Directory.CreateDirectory(folder).FullName, FolderMode);
        return folder;
    }

    /// <summary>Creates the lock file for this key, or returns the existing one.</summary>
    /// <exception cref="IOException">The file cannot be created.</exception>
    /// <exception cref="UnauthorizedAccessException">The file cannot be created.</exception>
    private string Open(string gate, string key)
    {
        var directory = Made(Path.Combine(Made(Path.Combine(MakeFolder(), gate)), key));
        var path = Path.Combine(directory, "lock");
        if (File.Exists(path))
            return path;
        using (File.Create(path))
            SetPermissions(path, LockFileMode);
        return path;
    }

    /// <summary>Whether a push has this lock file open.</summary>
    public static bool IsInUse(string lockFile)
    {
        using var file = Posix.Open(lockFile, Posix.CloseOnExec, 0);
        return !file.IsInvalid && SignalHolders(file, signal: 0);
    }

    /// <summary>Closes the gate. When it returns true, no push is running.</summary>
    /// <param name="exceptKey">The file of this key stays; null: none does.</param>
    public async Task<bool> CloseAsync(string gate, string? exceptKey, CancellationToken cancellationToken)
    {
        var directory = Path.Combine(_directory, gate);
        if (!Directory.Exists(directory))
            return true;
        var removedLockFiles = new List<Descriptor>();
        try
        {
            foreach (var folder in Directory.GetDirectories(directory).Where(d => Path.GetFileName(d) != exceptKey))
            {
                var path = Path.Combine(folder, "lock");
                // Kept open here, so that /proc shows its name until all processes have ended. Not opened as a stream
                // of the runtime, because that would need the lock.
                if (Posix.Open(path, Posix.CloseOnExec, 0) is { IsInvalid: false } file)
                    removedLockFiles.Add(file);
#pragma warning disable RS0030 // Lock files in run_dir.
                Directory.Delete(folder, recursive: true);
#pragma warning restore RS0030
            }
            var since = MonotonicClock.Now;
            for (
                var signal = Posix.SigTerm;
                SignalAllHolders(removedLockFiles, signal);
                signal = MonotonicClock.Now - since < Grace ? 0 : Posix.SigKill
            )
            {
                if (MonotonicClock.Now - since > KillTimeout)
                    return false;
                await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
            }
            return true;
        }
        finally
        {
            foreach (var file in removedLockFiles)
                file.Dispose();
        }
    }

    /// <summary>Signals the holders of all files, even after the first one was found in use.</summary>
    private static bool SignalAllHolders(List<Descriptor> files, int signal)
    {
        var found = false;
        foreach (var file in files)
            found |= SignalHolders(file, signal);
        return found;
    }

    /// <param name="signal">0: only checks.</param>
    /// <returns>True: a process had the file open, and was sent the signal.</returns>
    private static bool SignalHolders(Descriptor file, int signal)
    {
        var name = new FileInfo(file.Path).LinkTarget;
        if (name is null)
            return false;
        var found = false;
        foreach (var process in Directory.EnumerateDirectories("/proc"))
        {
            if (
                !int.TryParse(Path.GetFileName(process), out var pid)
                || pid == Environment.ProcessId
                || !HasOpen(process, name)
            )
                continue;
            found = true;
            _ = Posix.Kill(pid, signal);
        }
        return found;
    }

    /// <summary>Whether a process has the lock file open. The kernel also shows names of deleted files, and each name
    /// contains a token that is never reused.</summary>
    private static bool HasOpen(string process, string name) =>
        BestEffort.Read(
            () =>
                Directory
                    .EnumerateFileSystemEntries(Path.Combine(process, "fd"))
                    .Any(d => new FileInfo(d).LinkTarget == name),
            false
        );

    private void SetPermissions(string path, UnixFileMode mode)
    {
        if (_group is { } group)
            PeerCredentials.GiveTo(path, group);
        File.SetUnixFileMode(path, mode);
    }
}
