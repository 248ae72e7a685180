using Drcm.Integration.Tests.Stories.Clusters;

namespace Drcm.Chaos.Databases;

/// <summary>Switches the hosts' power. Fence agents request this with files, the test calls the methods.</summary>
internal sealed class PlugBoard : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly ClusterOfHosts _cluster;
    private readonly string _directory;
    private readonly string _image;
    private readonly Action<string> _tell;
    private readonly SemaphoreSlim _turn = new(1);
    private readonly CancellationTokenSource _end = new();
    private readonly Task _serving;

    /// <param name="directory">Directory of the plugs' files.</param>
    /// <param name="image">The shared disk.</param>
    public PlugBoard(ClusterOfHosts cluster, string directory, string image, Action<string> tell)
    {
        _cluster = cluster;
        _directory = directory;
        _image = image;
        _tell = tell;
        _serving = Task.Run(ServeAsync);
    }

    public int Fenced { get; private set; }

    /// <summary>Cuts the power of a host. Does nothing if the host is off.</summary>
    public async Task CutPowerAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (!daemon.Host.IsOn)
                return;
            using (var disk = DiskCut.Hold(daemon.Host, DatabaseFiles.MountPoint))
            {
                await daemon.PowerOffAsync(cancellationToken);
                disk?.Cut();
                if (disk is null)
                    return;
            }
            // All hosts share one kernel, so the next mount would reuse the one that was cut off.
            while (IsInUse())
                await Task.Delay(PollInterval, cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Heals the network, switches every host on, and starts every daemon.</summary>
    public async Task RestoreAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            await _cluster.Network.HealAsync(cancellationToken);
            foreach (var daemon in _cluster.Daemons)
            {
                File.Delete(PlugOf(daemon, "off"));
                if (!daemon.Host.IsOn)
                    await daemon.Host.PowerOnAsync(cancellationToken);
                if (!daemon.IsRunning)
                    await daemon.StartAsync(cancellationToken);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _serving;
        _end.Dispose();
        _turn.Dispose();
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                foreach (var daemon in _cluster.Daemons)
                {
                    if (!File.Exists(PlugOf(daemon, "wanted")))
                        continue;
                    await CutPowerAsync(daemon, _end.Token);
                    File.Move(PlugOf(daemon, "wanted"), PlugOf(daemon, "off"), overwrite: true);
                    Fenced++;
                    _tell($"{daemon.Name} was fenced");
                }
                await Task.Delay(PollInterval, _end.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // Disposed.
        }
    }

    private string PlugOf(HostDaemon daemon, string state) => Path.Combine(_directory, $"{daemon.Name}.{state}");

    private bool IsInUse() =>
        Directory
            .GetDirectories("/sys/block", "loop*")
            .Select(d => Path.Combine(d, "loop/backing_file"))
            .Any(f => File.Exists(f) && File.ReadAllText(f).TrimEnd() == _image);
}
