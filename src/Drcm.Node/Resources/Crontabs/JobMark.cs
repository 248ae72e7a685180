using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>When <see cref="CronExec"/> last let a job of a crontab begin: the time of a file in the run directory.
/// Jobs run under any account, so all may set that time to the present. The file is a pipe, so that nobody can fill the
/// run directory through it.</summary>
internal static class JobMark
{
    private const UnixFileMode Mode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <exception cref="IOException">The file cannot be created.</exception>
    public static void Prepare(string runDir, ResourceId resource)
    {
        var path = PathOf(runDir, resource);
        if (!File.Exists(path) && Posix.MakeFifo(path, (uint)Mode) != 0)
            throw new IOException($"{path}: {Posix.Describe(Marshal.GetLastPInvokeError())}");
        File.SetUnixFileMode(path, Mode);
    }

    /// <summary>Does nothing if an earlier release has installed the crontab.</summary>
    public static void Set(string runDir, ResourceId resource) => _ = Posix.Touch(PathOf(runDir, resource));

    /// <summary>As <see cref="FirstMinute.Of"/> counts minutes; null: an earlier release has installed the
    /// crontab.</summary>
    public static long? Minute(string runDir, ResourceId resource) =>
        new FileInfo(PathOf(runDir, resource)) is { Exists: true } mark
            ? FirstMinute.Of(new DateTimeOffset(mark.LastWriteTimeUtc))
            : null;

    private static string PathOf(string runDir, ResourceId resource) =>
        Path.Combine(runDir, "cron", $"{resource.Nickname}.mark");
}
