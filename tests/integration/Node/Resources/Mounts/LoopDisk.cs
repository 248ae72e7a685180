using System.Diagnostics;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Mounts;

/// <summary>A small disk with ext4, made of a file. The kernel removes it after its last unmount and the end of the
/// test process, even if that process is killed.</summary>
internal sealed class LoopDisk : IDisposable
{
    private const long Bytes = 16 << 20;

    private readonly SafeFileHandle _open;

    private LoopDisk()
    {
        var image = Path.GetTempFileName();
        try
        {
            using (var file = File.OpenWrite(image))
                file.SetLength(Bytes);
            Run("mkfs.ext4", "-q", "-F", image);
            Device = Run("losetup", "--find", "--show", image).Trim();
        }
        finally
        {
            File.Delete(image);
        }
        _open = File.OpenHandle(Device);
        // The device is in use, so the kernel detaches it only when nothing uses it any more.
        Run("losetup", "--detach", Device);
    }

    /// <summary><c>/dev/loop0</c>.</summary>
    public string Device { get; }

    /// <summary>Creates a disk, or skips the test with the reason where that is impossible.</summary>
    public static LoopDisk Make()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        Assert.SkipUnless(File.Exists("/dev/loop-control"), "this kernel has no loop devices");
        Assert.SkipUnless(
            File.ReadLines("/proc/filesystems").Any(l => l.EndsWith("\text4", StringComparison.Ordinal)),
            "this kernel has no ext4"
        );
        return new LoopDisk();
    }

    public static string Run(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments)
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                UseShellExecute = false,
            }
        )!;
        var output = process.StandardOutput.ReadToEnd();
        var errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0
            ? output
            : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {errors}");
    }

    public void Dispose() => _open.Dispose();
}
