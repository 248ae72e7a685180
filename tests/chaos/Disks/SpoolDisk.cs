using System.Diagnostics;
using Drcm.TestHosts;

namespace Drcm.Chaos.Disks;

/// <summary>The spool of a host as an ext4 file system on a disk of <c>disk.py</c>, which can be slow, pause or fail.
/// When the host loses its power, everything that was not flushed is lost.</summary>
internal sealed class SpoolDisk : IDisposable
{
    private const string Size = "128M";

    /// <summary>With that interval of the journal, only a flush stores anything while a step lasts.</summary>
    private const string Options = "loop,errors=remount-ro,commit=600";

    /// <summary>Even if the run is stuck, a fault ends after this time.</summary>
    private static readonly TimeSpan FaultLimit = TimeSpan.FromMinutes(5);

    private readonly TestHost _host;
    private readonly string _folder;
    private Process? _server;

    private SpoolDisk(TestHost host)
    {
        _host = host;
        _folder = host.SpoolDirectory + "-disk";
        // The host's cable is dead by then, so no other node learns of the errors that follow.
        host.Dying += (_, _) => Dispose();
    }

    /// <summary>Why such disks cannot be made here; empty if they can.</summary>
    public static string WhyUnavailable { get; } =
        Array.Find(["/dev/fuse", "/dev/loop-control", "/usr/sbin/mkfs.ext4", "/usr/bin/python3"], f => !File.Exists(f))
            is { } missing
            ? $"needs {missing}"
            : "";

    private string Image => _folder + ".img";

    private string Device => Path.Combine(_folder, "device");

    /// <summary>Gives a host that is off an empty disk.</summary>
    public static async Task<SpoolDisk> CreateAsync(TestHost host, CancellationToken cancellationToken)
    {
        var disk = new SpoolDisk(host);
        await Tool.MustAsync(
            ["/usr/sbin/mkfs.ext4", "-q", "-b", "4096", "-E", "lazy_itable_init=0", disk.Image, Size],
            "",
            cancellationToken
        );
        var mode = File.GetUnixFileMode(host.SpoolDirectory);
        await disk.MountAsync(cancellationToken);
        File.SetUnixFileMode(host.SpoolDirectory, mode);
        await Tool.MustAsync(["sync", "--file-system", host.SpoolDirectory], "", cancellationToken);
        return disk;
    }

    public void Slow(TimeSpan flush) => Harm("slow", flush);

    /// <summary>Every read, write and flush waits.</summary>
    public void Pause() => Harm("pause");

    /// <summary>Every read, write and flush returns an error.</summary>
    public void Fail() => Harm("fail");

    public void Heal() => File.WriteAllText(Path.Combine(_folder, "fault"), "");

    /// <summary>False after some errors: the file system then stays read-only until the host boots.</summary>
    public async Task<bool> IsWritableAsync(CancellationToken cancellationToken)
    {
        var probe = Path.Combine(_host.SpoolDirectory, "probe");
        var result = await Tool.RunAsync(["dd", $"of={probe}", "conv=fsync"], "probe", cancellationToken);
        if (result.ExitCode == 0)
            File.Delete(probe);
        return result.ExitCode == 0;
    }

    /// <summary>Mounts what has reached the disk before the host lost its power. The host is off.</summary>
    public async Task RemountAsync(CancellationToken cancellationToken)
    {
        await Tool.MustAsync(["umount", "--lazy", "--no-canonicalize", _host.SpoolDirectory], "", cancellationToken);
        await Tool.MustAsync(["umount", "--lazy", "--no-canonicalize", Device], "", cancellationToken);
        // Hosts that have booted meanwhile have copies of both mounts. Those end with their mount points.
        Directory.Delete(_host.SpoolDirectory);
        Directory.Delete(_folder, recursive: true);
        await MountAsync(cancellationToken);
    }

    /// <summary>Nothing reaches the disk any more. The mounts are removed with the network.</summary>
    public void Dispose()
    {
        _server?.Kill();
        _server?.WaitForExit();
        _server?.Dispose();
        _server = null;
    }

    private async Task MountAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(_folder);
        Directory.CreateDirectory(_host.SpoolDirectory);
        _server = Process.Start(
            "/usr/bin/python3",
            ["-S", Path.Combine(AppContext.BaseDirectory, "Disks", "disk.py"), Image, _folder]
        );
        await Wait.UntilAsync(
            $"{_host.Name} has a disk",
            () => _server.HasExited || new FileInfo(Device) is { Exists: true, Length: > 0 },
            cancellationToken
        );
        await Tool.MustAsync(["mount", "-o", Options, Device, _host.SpoolDirectory], "", cancellationToken);
    }

    private void Harm(string how, TimeSpan flush = default) =>
        File.WriteAllText(
            Path.Combine(_folder, "fault"),
            FormattableString.Invariant(
                $"{how} {(DateTimeOffset.UtcNow + FaultLimit).ToUnixTimeSeconds()} {flush.TotalSeconds}"
            )
        );
}
