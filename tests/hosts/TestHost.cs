using System.Diagnostics;
using System.Net.Sockets;

namespace Drcm.TestHosts;

/// <summary>One host: its own network, processes, shared memory, name, boot id, and private <c>/etc</c>, <c>/var</c>
/// and <c>/run</c>. Its disk outlives a power cut; addresses, routes, nft rules and <c>/run</c> do not.</summary>
public sealed class TestHost : IAsyncDisposable
{
    private readonly TestNetwork _network;
    private Process? _supply;
    private int _init;
    private HostEntrance? _entrance;
    private bool _hasSpool;
    private readonly List<HostProcess> _started = [];
    private Responder? _responder;

    internal TestHost(TestNetwork network, int number)
    {
        _network = network;
        Number = number;
        Name = $"node{number}";
        Netns = $"{network.Name}-h{number}";
        Port = $"p{number}";
        Disk = Path.Combine(network.Root, Name);
    }

    /// <summary>All its processes are about to be killed.</summary>
    public event EventHandler? Dying;

    /// <summary>Starts at 1.</summary>
    public int Number { get; }

    /// <summary>Its <c>uname -n</c>.</summary>
    public string Name { get; }

    /// <summary>Fixed address on eth0, with a /24.</summary>
    public IPAddress Address => IPAddress.Parse($"10.88.0.{10 + Number}");

    public bool IsOn => _supply is not null;

    /// <summary>Its processes get their kill, and its interfaces are not removed yet. On a busy machine, that can take
    /// longer than a takeover.</summary>
    public bool IsLosingPower { get; private set; }

    /// <summary>New at every power-on; processes see it in /proc.</summary>
    public Guid BootId { get; private set; }

    /// <summary>The host's <c>/etc/drcm</c> as a path of this machine.</summary>
    public string ConfigurationDirectory => Path.Combine(Disk, "etc-drcm");

    /// <summary>Its <c>/etc/cron.d</c>.</summary>
    public string CronDirectory => Path.Combine(Disk, "cron.d");

    /// <summary>Its <c>/var/log/drcm</c>.</summary>
    public string LogDirectory => Path.Combine(Disk, "log");

    /// <summary>Its <c>/var/spool/drcm</c>.</summary>
    public string SpoolDirectory => Path.Combine(Disk, "spool");

    /// <summary>Its <c>/var/run/drcm</c>, emptied at power-on.</summary>
    public string RunDirectory => Path.Combine(Disk, "run");

    /// <summary>Directory for files of a test. Its path is the same inside and outside of the host.</summary>
    public string SharedDirectory => Path.Combine(Disk, "shared");

    /// <summary>Directory of the host's first process in this machine's /proc. Does not exist while the host is off. A
    /// file in it that is kept open keeps the mounts of a dead host.</summary>
    public string FirstProcess => $"/proc/{_init}";

    internal string Netns { get; }

    internal string Port { get; }

    private string Disk { get; }

    private string[] Enter =>
        [.. TestPrograms.Patiently, .. _entrance?.CommandLine ?? throw new InvalidOperationException($"{Name} is off")];

    /// <summary>Boots the host: connects the cable, mounts private file systems, and starts a first process that only
    /// reaps others.</summary>
    public async Task PowerOnAsync(CancellationToken cancellationToken)
    {
        if (IsOn)
            throw new InvalidOperationException($"{Name} is on");
        foreach (
            var directory in new[]
            {
                ConfigurationDirectory,
                CronDirectory,
                LogDirectory,
                SpoolDirectory,
                SharedDirectory,
            }
        )
            Directory.CreateDirectory(directory);
        await MountSpoolAsync(cancellationToken);
        if (Directory.Exists(RunDirectory))
            Directory.Delete(RunDirectory, recursive: true);
        Directory.CreateDirectory(RunDirectory);
        Directory.CreateDirectory(Path.Combine(Disk, "scratch"));
        BootId = Guid.NewGuid();
        await File.WriteAllTextAsync(Path.Combine(Disk, "boot_id"), BootId + "\n", cancellationToken);
        await _network.PlugAsync(Netns, Port, 10 + Number, cancellationToken);
        await _network.PlugFurtherAsync(this, cancellationToken);
        var start = new ProcessStartInfo("nsenter")
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var word in HostInit.CommandLine(Namespaces.PathOf(Netns), Name, Disk))
            start.ArgumentList.Add(word);
        _supply = Process.Start(start)!;
        if (await _supply.StandardOutput.ReadLineAsync(cancellationToken) != HostInit.Ready)
            throw new InvalidOperationException(
                $"{Name} did not boot: {await _supply.StandardError.ReadToEndAsync(cancellationToken)}"
            );
        _init = Processes.Children(_supply.Id).Single();
        _entrance = new HostEntrance(_init);
        _responder = new Responder(this);
    }

    /// <summary>Cuts the power: first the network connection is lost, then every process dies at once. Other hosts see
    /// silence, and no RST.</summary>
    public async Task PowerOffAsync(CancellationToken cancellationToken)
    {
        if (!IsOn)
            throw new InvalidOperationException($"{Name} is off");
        await _network.SetPortAsync(Port, isUp: false, cancellationToken);
        await _network.SetFurtherPortAsync(this, isUp: false, cancellationToken);
        IsLosingPower = true;
        await KillAsync();
        await _network.UnplugAsync(Port, cancellationToken);
        await _network.UnplugFurtherAsync(this, cancellationToken);
        IsLosingPower = false;
        await Tool.RunAsync(
            ["nsenter", "--net=" + Namespaces.PathOf(Netns), "nft", "flush", "ruleset"],
            "",
            cancellationToken
        );
    }

    /// <summary>Starts a program in the host and does not wait for it. It sees the host's name, files and
    /// processes.</summary>
    public async Task<HostProcess> StartAsync(IReadOnlyList<string> argv, CancellationToken cancellationToken)
    {
        var process = await HostProcess.StartAsync([.. Enter, .. argv], cancellationToken);
        _started.RemoveAll(p => p.HasExited);
        _started.Add(process);
        return process;
    }

    /// <summary>Runs a program in the host to its end.</summary>
    public Task<ToolResult> RunAsync(IReadOnlyList<string> argv, CancellationToken cancellationToken) =>
        Tool.RunAsync([.. Enter, .. argv], "", cancellationToken);

    /// <summary>The switch drops all frames from the host, to the host, or both. The host keeps its carrier.</summary>
    public Task CutLinkAsync(LinkDirection direction, CancellationToken cancellationToken) =>
        _network.CutAsync(this, direction, cancellationToken);

    /// <summary>The switch drops this percentage of the host's frames in each given direction. 0 ends the
    /// loss.</summary>
    public Task LoseFramesAsync(
        int percent,
        CancellationToken cancellationToken,
        LinkDirection direction = LinkDirection.Both
    ) => _network.LoseAsync(this, percent, direction, cancellationToken);

    /// <summary>Ends every cut, partition and loss that affects this host.</summary>
    public Task RestoreLinkAsync(CancellationToken cancellationToken) => _network.RestoreAsync(this, cancellationToken);

    /// <summary>Pulls the cable: the host sees no carrier, but keeps its addresses.</summary>
    public Task UnplugAsync(CancellationToken cancellationToken) =>
        _network.SetPortAsync(Port, isUp: false, cancellationToken);

    public Task PlugInAsync(CancellationToken cancellationToken) =>
        _network.SetPortAsync(Port, isUp: true, cancellationToken);

    /// <summary>Whether the address answers an ICMP echo request within this time.</summary>
    public Task<bool> IsAnsweredByAsync(IPAddress address, TimeSpan timeout) =>
        Echo.IsAnsweredAsync(Netns, address, timeout);

    /// <summary>A socket of the host's network.</summary>
    public Socket OpenSocket(AddressFamily family, SocketType type, ProtocolType protocol) =>
        Namespaces.Within(Netns, () => new Socket(family, type, protocol));

    /// <summary>Runs <paramref name="work"/> of this process in the host's network; blocks until it is done.</summary>
    public T Within<T>(Func<T> work) => Namespaces.Within(Netns, work);

    public void Within(Action work) => Namespaces.Within(Netns, () =>
        {
            work();
            return true;
        });

    /// <summary>Called by the network for all of its hosts.</summary>
    public async ValueTask DisposeAsync() => await KillAsync();

    /// <summary>Kills the first process, which ends all others of its namespace. The process that acts as the power
    /// supply ends last.</summary>
    private async Task KillAsync()
    {
        if (_supply is null)
            return;
        Dying?.Invoke(this, EventArgs.Empty);
        _responder?.Dispose();
        _responder = null;
        // After the end of the supply, another process of the machine may have the number of the first one.
        if (!_supply.HasExited && _init != 0)
            _ = Processes.Kill(_init, Processes.SigKill);
        if (!_supply.HasExited && _init == 0)
            _supply.Kill();
        await UntilOffAsync(_supply.WaitForExitAsync(CancellationToken.None));
        _entrance?.Dispose();
        _entrance = null;
        _supply.Dispose();
        _supply = null;
        _init = 0;
    }

    /// <summary>Mounts the spool in the machine's own mount namespace, so that it survives a loss of power. It is
    /// removed with the network.</summary>
    private async Task MountSpoolAsync(CancellationToken cancellationToken)
    {
        if (_network.SpoolMiB == 0 || _hasSpool)
            return;
        await Tool.MustAsync(
            ["mount", "-t", "tmpfs", "-o", $"size={_network.SpoolMiB}m,mode=750", "spool", SpoolDirectory],
            "",
            cancellationToken
        );
        _hasSpool = true;
    }

    /// <summary>Waits until no process of the host is left. A stopped process has to continue before it can
    /// end.</summary>
    private async Task UntilOffAsync(Task off)
    {
        while (!off.IsCompleted)
        {
            foreach (var process in _started)
                process.ContinueEntrance();
            await off.WaitAsync(HostProcess.PollInterval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        _started.Clear();
    }
}
