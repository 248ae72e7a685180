using System.Diagnostics;
using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Drbd;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Drbd;

/// <summary>The part of this host in <c>drcm drbd init</c>. Only a resource that it has created itself, on an empty
/// disk, is ever forced to be primary.</summary>
internal sealed class DiskInit(NodeDefinition self, DrbdPrograms programs, DiskMonitor monitor, DataSafety safety)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(8);

    /// <summary>For metadata and file systems of large disks.</summary>
    private static readonly TimeSpan LongLimit = TimeSpan.FromHours(1);

    /// <summary>DRBD connects within seconds, unless a firewall prevents it.</summary>
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(30);

    /// <summary>If the first host takes longer, it has probably failed.</summary>
    private static readonly TimeSpan BehindLimit = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private const int DemotionsMax = 50;

    /// <summary>The run that has created the resource on this host.</summary>
    private string _created = "";

    public string Node => self.Id.Value;

    public async Task<DiskHost> InspectAsync(DrbdSetup setup, CancellationToken cancellationToken)
    {
        var (disk, isFirst) = (DiskOf(setup), IsFirst(setup));
        var host = new DiskHost(Node, "")
        {
            Hostname = Dns.GetHostName(),
            Address = self.KeepAliveAddresses[^1],
            Bytes = EmptyDisk.SizeOf(disk),
        };
        var known = await programs.RunAsync(["drbdadm", "dump-xml"], Limit, cancellationToken);
        if (!known.HasStarted)
            return host with { Problem = "drbdadm is missing; install drbd-utils" };
        if (!known.Succeeded)
            return host with { Problem = $"drbdadm cannot read its files: {known.Summary}" };
        DrbdFile[] files = [.. DrbdFile.ReadAll(known.Output)];
        host = host with
        {
            Minors = [.. files.SelectMany(f => f.Minors)],
            Ports = [.. files.SelectMany(f => f.Ports)],
            Version = await VersionAsync(cancellationToken),
        };
        var problem =
            host.Version == 0 ? "the kernel module drbd is missing; install it"
            : files.Any(f => f.Name == setup.Name) || File.Exists(setup.File)
                ? $"it has a resource {setup.Name} already, which drcm can use as it is; {Undoing(setup)}"
            : isFirst && !HasMaker(setup.Type) ? $"mkfs.{setup.Type} is missing; install it, or choose another --type"
            : await EmptyDisk.WhyNotAsync(disk, programs, cancellationToken);
        return host with { Problem = problem ?? "" };
    }

    /// <returns>Why it failed; null: it did not.</returns>
    public async Task<string?> CreateAsync(DiskOrder order, CancellationToken cancellationToken)
    {
        var (run, setup) = (order.Run, order.Setup);
        if (await EmptyDisk.WhyNotAsync(DiskOf(setup), programs, cancellationToken) is { } whyNot)
            return whyNot;
        try
        {
            using (var file = new StreamWriter(new FileStream(setup.File, FileMode.CreateNew)))
                await file.WriteAsync(setup.Text.AsMemory(), cancellationToken);
            DurableFile.Flush(setup.File);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"{setup.File} cannot be written: {e.Message}";
        }
        _created = run;
        var permit = safety.Confirmed(DiskSource.NameOf(setup.Name), DiskOf(setup), order.By ?? "an operator");
        if (!IsFirst(setup))
            _ = StayBehindAsync(run, setup);
        return await OverwriteAsync(setup, permit, cancellationToken)
            ?? await DoAsync(["drbdadm", "up", setup.Name], cancellationToken)
            ?? (
                Directory.Exists("/run/systemd/system")
                    ? await DoAsync(["systemctl", "enable", "drbd"], cancellationToken)
                    : null
            );
    }

    private async Task<string?> OverwriteAsync(DrbdSetup setup, Permit permit, CancellationToken cancellationToken)
    {
        permit.Require(DiskOf(setup));
        return await DoAsync(MetadataCommand(setup.Name, await VersionAsync(cancellationToken)), cancellationToken);
    }

    /// <returns>Why it failed; null: it did not.</returns>
    public async Task<string?> UndoAsync(string run, DrbdSetup setup, CancellationToken cancellationToken)
    {
        if (_created != run)
            return null;
        _created = "";
        // The first host is asked first. It keeps the resource once it has written to it.
        if (
            !IsFirst(setup)
            && await programs.StateAsync(setup.Name, cancellationToken) is { Peers: [{ IsCurrent: true }] }
        )
            return null;
        var problem = await DoAsync(["drbdadm", "down", setup.Name], cancellationToken)
            ?? await DoAsync(["wipefs", "--all", "--types", "drbd", DiskOf(setup)], cancellationToken);
        if (problem is not null)
            return $"{problem}; {Undoing(setup)}";
        return BestEffort.Do(() => File.Delete(setup.File)) ? null : $"{setup.File} could not be removed";
    }

    /// <returns>Why it failed; null: it did not.</returns>
    public async Task<string?> BeginAsync(string run, DrbdSetup setup, CancellationToken cancellationToken)
    {
        if (_created != run)
            return $"{setup.Name} was not created by this command";
        if (!await IsConnectedAsync(setup.Name, cancellationToken))
            return $"DRBD reaches no {setup.Hosts.First(h => h.Node != Node).Hostname}; open TCP port {setup.Port} "
                + "between the hosts";
        _created = "";
        _ = monitor.TryReserve(setup.Name, StillWorks(setup));
        try
        {
            var problem = await DoAsync(["drbdadm", "primary", "--force", setup.Name], cancellationToken)
                ?? await DoAsync([$"mkfs.{setup.Type}", setup.Device], cancellationToken)
                ?? await DemoteAsync(setup.Name, cancellationToken);
            return problem is null
                ? null
                : $"{problem}; {setup.Name} is there, so do the rest by hand, unless it is in use by then, "
                    + $"because mkfs erases it: drbdadm primary {setup.Name}; "
                    + $"mkfs.{setup.Type} {setup.Device}; drbdadm secondary {setup.Name}";
        }
        finally
        {
            monitor.Release(setup.Name);
        }
    }

    public async Task<DiskHost> ProgressAsync(DrbdSetup setup, CancellationToken cancellationToken)
    {
        var state = await programs.StateAsync(setup.Name, cancellationToken);
        return new DiskHost(Node, "")
        {
            IsDone = state?.IsWhole == true,
            Synchronised = state?.ToReport(setup.Name, default).Synchronised ?? 0,
        };
    }

    /// <summary>Not forced: DRBD itself refuses a disk with data.</summary>
    /// <remarks>
    /// With metadata for one peer, a secondary of DRBD 9 keeps its activity log in memory only, and a promotion does
    /// not write it. What that host then writes alone can be missing from the resynchronisation after its crash.
    /// </remarks>
    internal static ImmutableArray<string> MetadataCommand(string name, int version) =>
        version >= 9 ? ["drbdadm", "create-md", "--max-peers=2", name] : ["drbdadm", "create-md", name];

    /// <summary>Names no disk: the resource may be on another one than the operator has typed.</summary>
    private static string Undoing(DrbdSetup setup) =>
        $"to remove it and begin again, run there: drbdadm down {setup.Name} && drbdadm wipe-md {setup.Name} "
        + $"&& rm {setup.File}";

    private static bool HasMaker(string type) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(':')
            .Any(d => File.Exists(Path.Combine(d, $"mkfs.{type}")));

    private bool IsFirst(DrbdSetup setup) => setup.Hosts[0].Node == Node;

    /// <summary>A small disk may be copied before the first host is done. Its file system would start here, and move
    /// back at once.</summary>
    private async Task StayBehindAsync(string run, DrbdSetup setup)
    {
        if (!monitor.TryReserve(setup.Name, StillWorks(setup)))
            return;
        var (began, first) = (Stopwatch.GetTimestamp(), new NodeId(setup.Hosts[0].Node));
        while (
            _created == run
            && Stopwatch.GetElapsedTime(began) < BehindLimit
            && monitor.State().Nodes.GetValueOrDefault(first)?.Unfit.ContainsKey(DiskSource.NameOf(setup.Name)) == true
        )
        {
            await Task.Delay(Pause);
        }
        monitor.Release(setup.Name);
    }

    private static string StillWorks(DrbdSetup setup) => $"drcm drbd init still works on {setup.Name}";

    private string DiskOf(DrbdSetup setup) => setup.Hosts.First(h => h.Node == Node).Disk;

    private async Task<bool> IsConnectedAsync(string name, CancellationToken cancellationToken)
    {
        for (
            var began = Stopwatch.GetTimestamp();
            Stopwatch.GetElapsedTime(began) < ConnectLimit;
            await Task.Delay(Pause, cancellationToken)
        )
        {
            if (await programs.StateAsync(name, cancellationToken) is { Peers: [{ IsConnected: true }] })
                return true;
        }
        return false;
    }

    /// <summary>Others may have the disk open for a moment: udev reads it.</summary>
    private async Task<string?> DemoteAsync(string name, CancellationToken cancellationToken)
    {
        for (var left = DemotionsMax; ; left--, await Task.Delay(Pause, cancellationToken))
        {
            var problem = await DoAsync(["drbdadm", "secondary", name], cancellationToken);
            if (problem is null || left == 0)
                return problem;
        }
    }

    /// <returns>0: there is none.</returns>
    private async Task<int> VersionAsync(CancellationToken cancellationToken)
    {
        var loaded = DrbdPrograms.LoadedVersion();
        var version =
            loaded.Length > 0
                ? loaded
                : (await programs.RunAsync(["modinfo", "--field", "version", "drbd"], Limit, cancellationToken)).Output;
        return int.TryParse(version.Split('.')[0], CultureInfo.InvariantCulture, out var major) ? major : 0;
    }

    /// <returns>Why it failed; null: it did not.</returns>
    private async Task<string?> DoAsync(ImmutableArray<string> words, CancellationToken cancellationToken)
    {
        var result = await programs.RunAsync(words, LongLimit, cancellationToken);
        return result.Succeeded ? null : $"{string.Join(' ', words)}: {result.Summary}";
    }
}
