using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>The directory of one log, <c>raft/</c> for the first generation. It is created with mode 0700, and contains
/// a file that names the format of the log. Both are flushed before the log has another file.</summary>
internal static class LogDirectory
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public static string PathIn(string parent, string name) => Path.GetFullPath(Path.Combine(parent, name));

    /// <returns>The full path of the directory.</returns>
    /// <exception cref="LogDamagedException">The directory cannot be created, or its log has another
    /// format.</exception>
    public static string Prepare(string parent, string name)
    {
        var path = PathIn(parent, name);
        try
        {
            if (!OperatingSystem.IsWindows())
            {
                Directory.CreateDirectory(path, OwnerOnly);
                File.SetUnixFileMode(path, OwnerOnly);
            }

            CheckFormat(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FlushFailedException)
        {
            throw new LogDamagedException(
                $"{path}: {e.Message}; make its parent a directory that this user may write to, with space left",
                e
            );
        }

        return path;
    }

    private static void CheckFormat(string directory)
    {
        var file = Path.Combine(directory, LogFormat.FileName);
        var found = File.Exists(file) ? File.ReadAllText(file) : "";
        if (LogFormat.IsUnwritten(found))
        {
            DiskFiles disk = new();
            disk.FlushDirectory(Path.GetDirectoryName(directory)!);
            disk.Replace(file, Encoding.ASCII.GetBytes(LogFormat.Plain));
        }
        else if (LogFormat.LevelOf(found) is null)
        {
            throw new LogDamagedException(
                $"{file}: says '{found.Trim()}', this release reads '{LogFormat.Plain.Trim()}'; "
                    + "start the release that wrote it, "
                    + "or move the spool directory away and let this node copy the log from the others"
            )
            {
                IsOfLaterRelease = true,
            };
        }
    }
}
