using Drcm.Integration.Tests.Cli;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>An ext4 file system on a loop device. A test can simulate an error, after which the kernel makes the file
/// system read-only although files are open, or a power cut.</summary>
internal sealed class FailingDisk(string directory, string device) : IAsyncDisposable
{
    /// <summary>With that interval of the journal, only a flush stores a name while a test runs.</summary>
    private const string Options = "loop,errors=remount-ro,commit=600";

    public static bool IsPossible =>
        File.Exists("/dev/loop-control") && File.Exists("/usr/sbin/mkfs.ext4") && Directory.Exists("/sys/fs/ext4");

    private static string Image(string directory) => $"{directory}.img";

    public static async Task<FailingDisk> MountAsync(
        string directory,
        int mebibytes,
        CancellationToken cancellationToken
    )
    {
        Directory.CreateDirectory(directory);
        await using (var image = new FileStream(Image(directory), FileMode.CreateNew))
            image.SetLength(mebibytes * 1024L * 1024);
        await MustAsync("/usr/sbin/mkfs.ext4", ["-q", "-F", Image(directory)], cancellationToken);
        await MustAsync("mount", ["-o", Options, Image(directory), directory], cancellationToken);
        File.SetUnixFileMode(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var source = await MustAsync("findmnt", ["-no", "SOURCE", directory], cancellationToken);
        return new FailingDisk(directory, Path.GetFileName(source.Trim()));
    }

    public void Fail() => File.WriteAllText($"/sys/fs/ext4/{device}/trigger_fs_error", "for a test\n");

    /// <summary>Shrinks the device to nothing. Writes still reach the kernel's cache, so only flushes fail.</summary>
    public async Task FailFlushesAsync(CancellationToken cancellationToken)
    {
        await MustAsync("truncate", ["--size=0", Image(directory)], cancellationToken);
        await MustAsync("/usr/sbin/losetup", ["--set-capacity", $"/dev/{device}"], cancellationToken);
    }

    /// <summary>From now on, every write and every flush waits, as on a disk that is busy or about to fail.</summary>
    public Task FreezeAsync() => MustAsync("fsfreeze", ["--freeze", directory], CancellationToken.None);

    public Task ThawAsync() => MustAsync("fsfreeze", ["--unfreeze", directory], CancellationToken.None);

    /// <summary>Loses all that is not flushed: a copy of the device takes the place of the file system. Nothing may
    /// write meanwhile, and <see cref="Fail"/> does not work afterwards.</summary>
    public async Task CutPowerAsync(CancellationToken cancellationToken)
    {
        var copy = $"{Image(directory)}.cut";
        await MustAsync("cp", [Image(directory), copy], cancellationToken);
        await MustAsync("umount", ["-l", directory], cancellationToken);
        File.Move(copy, Image(directory), overwrite: true);
        await MustAsync("mount", ["-o", Options, Image(directory), directory], cancellationToken);
    }

    public async ValueTask DisposeAsync() =>
        await RunProgram.ToEndAsync("umount", ["-l", directory], CancellationToken.None);

    private static async Task<string> MustAsync(string program, string[] words, CancellationToken cancellationToken)
    {
        var result = await RunProgram.ToEndAsync(program, words, cancellationToken);
        Assert.True(result.Exit == 0, result.Errors);
        return result.Output;
    }
}
