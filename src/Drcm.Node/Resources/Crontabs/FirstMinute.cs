using Drcm.Node.Host.Files;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>The minute in which a crontab was installed under its token, in minutes of Unix time: a file in the run
/// directory, <c>TOKEN MINUTE</c>. Runs that were due in that minute were due before the installation, or the former
/// owner has run them. Cron must not start them here (<see cref="CronPass"/>).</summary>
internal static class FirstMinute
{
    /// <summary>A value that is never the minute of an installation.</summary>
    public const long Never = -1;

    private const long SecondsPerMinute = 60;
    private const UnixFileMode DirectoryMode =
        UnixFileMode.UserRead
        | UnixFileMode.UserWrite
        | UnixFileMode.UserExecute
        | UnixFileMode.GroupRead
        | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead
        | UnixFileMode.OtherExecute;

    public static long Of(DateTimeOffset time) => time.ToUnixTimeSeconds() / SecondsPerMinute;

    /// <summary>Null: the crontab is not installed yet.</summary>
    public static (LogIndex Token, long Minute)? Read(string runDir, ResourceId resource)
    {
        var path = PathOf(runDir, resource);
        if (!File.Exists(path))
            return null;
        var words = File.ReadAllText(path).Split(' ', '\n');
        return
            words.Length >= 2
            && long.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out var token)
            && long.TryParse(words[1], NumberStyles.None, CultureInfo.InvariantCulture, out var minute)
            ? (new LogIndex(token), minute)
            : null;
    }

    /// <summary>Records the minute of the installation. Later calls under the same token change nothing.</summary>
    /// <returns>True: this call created the record.</returns>
    public static bool Write(string runDir, ResourceId resource, LogIndex token, DateTimeOffset now)
    {
        if (Read(runDir, resource) is { } known && known.Token == token)
            return false;
        var path = PathOf(runDir, resource);
        RunFile.Replace(runDir, path, string.Create(CultureInfo.InvariantCulture, $"{token} {Of(now)}\n"));
        return true;
    }

    /// <summary>Creates the directory, and opens the run directory to all accounts: each job has to read the lease, the
    /// tokens and this record.</summary>
    public static string MakeDirectory(string runDir)
    {
        var mode = File.GetUnixFileMode(runDir);
        if ((mode & UnixFileMode.OtherExecute) == UnixFileMode.None)
            File.SetUnixFileMode(runDir, mode | UnixFileMode.OtherExecute);
        var directory = Path.Combine(runDir, "cron");
        Directory.CreateDirectory(directory);
        File.SetUnixFileMode(directory, DirectoryMode);
        return directory;
    }

    private static string PathOf(string runDir, ResourceId resource) =>
        Path.Combine(runDir, "cron", $"{resource.Nickname}.first");
}
