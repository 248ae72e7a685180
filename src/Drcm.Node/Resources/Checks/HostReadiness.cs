using System.Text.Json;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Network;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Probes;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.Node.Resources.Checks;

/// <summary>Finds what this host lacks for the resources that it may have to take over, secrets that it exposes, and
/// full disks. <c>drcm config check</c> looks, in a process of its own, because agents and systemd may answer
/// slowly.</summary>
/// <param name="program">Path of <c>drcm</c>.</param>
internal sealed class HostReadiness(NodeId self, string program, string configFile, string runDir, ScriptRunner runner)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private const int OutputMax = 1024 * 1024;

    /// <summary>Gives the name by which the daemon finds its node; null: <c>--node</c> names it.</summary>
    public Func<string>? Hostname { get; init; }

    public Func<Task<ClusterState>> ReadState { get; init; } = () => Task.FromResult(ClusterState.Empty);

    /// <summary>A finding if the node is in the configuration, and its daemon would not find it there at a
    /// start.</summary>
    public ImmutableArray<UnfitReport> OfHostname(ClusterDefinition? definition) =>
        Hostname?.Invoke() is { } name
        && definition?.Nodes.FirstOrDefault(n => n.Id == self) is { } here
        && definition.NodeOf(name)?.Id != self
            ?
            [
                new UnfitReport(
                    new HostFault(HostFaultKind.Hostname).ToString(),
                    $"uname -n prints {name}, and cm.cfg has {here.Hostname}"
                ),
            ]
            : [];

    /// <summary>With this node's cm.cfg. What the daemon watches all the time is left out.</summary>
    /// <returns>Each finding with its first reason; null: the program has failed, or an upgrade is replacing
    /// it.</returns>
    public Task<ImmutableArray<UnfitReport>?> CheckAsync(CancellationToken cancellationToken) =>
        RunAsync(
            configFile,
            f => f.GetProperty("is_watched").GetBoolean() ? "" : Text(f, "prevents") + Text(f, "fault"),
            cancellationToken
        );

    /// <summary>What this host could not start with another cm.cfg: resources, or the daemon itself.</summary>
    /// <exception cref="IOException">The run directory cannot be written.</exception>
    public async Task<ImmutableArray<UnfitReport>?> TryAsync(string file, CancellationToken cancellationToken)
    {
        var path = Path.Combine(runDir, $"candidate-{Guid.NewGuid():N}.cfg");
        try
        {
            DurableFile.Replace(path, Encoding.UTF8.GetBytes(file));
            var read = CmConfigReader.Read(file);
            var now = CmConfigReader.Read(BestEffort.Read(() => LimitedFile.Config(configFile), ""));
            return (await RunAsync(path, f => Text(f, "prevents"), cancellationToken))
                ?.InsertRange(0, OfHostname(read.Definition).Concat(OfDirectories(now.Local, read.Local)))
                .AddRange(OfNewAddresses(now.Definition, read.Definition))
                .AddRange(await OfNewAnswersAsync(read.Definition, cancellationToken));
        }
        finally
        {
            File.Delete(path);
        }
    }

    /// <summary>A mistyped <c>answers</c> would restart a service that is well, again and again.</summary>
    private async Task<IEnumerable<UnfitReport>> OfNewAnswersAsync(
        ClusterDefinition? next,
        CancellationToken cancellationToken
    )
    {
        var (state, monitor) = (await ReadState(), new AnswerMonitor());
        var changed =
            from slot in state.Slots.Values
            where slot.Phase == SlotPhase.Started && slot.Owner == self
            join row in next?.Resources ?? [] on slot.Id.Resource equals row.Id
            join former in state.Definition?.Resources ?? [] on row.Id equals former.Id
            where row.Answers != former.Answers
            select row;
        return (await Task.WhenAll(changed.Select(AskAsync))).OfType<UnfitReport>();

        async Task<UnfitReport?> AskAsync(ResourceDefinition row)
        {
            var why = (await monitor.CheckAsync(row, cancellationToken)).Why;
            monitor.Forget(row.Id);
            return why is null
                ? null
                : new UnfitReport(
                    $"{row.Id}",
                    $"it runs there, and would be restarted, because its new answers fails: {why}"
                );
        }
    }

    /// <summary>A new row with a mistyped address would take it from a host that uses it.</summary>
    private static IEnumerable<UnfitReport> OfNewAddresses(ClusterDefinition? now, ClusterDefinition? next)
    {
        var known = AddressesIn(now).Select(ip => IPAddress.Parse(ip.Address)).ToHashSet();
        var present = BestEffort.Read(NetlinkAddresses.List, []);
        return from ip in AddressesIn(next)
            join own in present on IPAddress.Parse(ip.Address) equals own.Address
            where !known.Contains(own.Address) && ip.In(present.Select(a => a.Network)) is { } row && own.IsOn(row)
            select new UnfitReport(
                ip.Id.ToString(),
                $"it has {own.Address} on {own.Interface} already, and will answer for it only as its owner"
            );

        static IEnumerable<IpAddressDefinition> AddressesIn(ClusterDefinition? definition) =>
            definition?.Resources.OfType<IpAddressDefinition>().SelectMany(row => row.Choices()) ?? [];
    }

    /// <summary>Only those that change, because options of the daemon may override the others.</summary>
    private static IEnumerable<UnfitReport> OfDirectories(LocalSettings now, LocalSettings next)
    {
        (string Key, string Now, string Next)[] all =
        [
            ("run_dir", now.RunDir, next.RunDir),
            ("log_dir", now.LogDir, next.LogDir),
            ("spool_dir", now.SpoolDir, next.SpoolDir),
        ];
        return from directory in all
            where directory.Next != directory.Now
            let why = IdentityReader.WhyNotUsable(directory.Key, directory.Next)
            where why is not null
            select new UnfitReport(new HostFault(HostFaultKind.Directory, directory.Key).ToString(), why);
    }

    private static string Text(JsonElement finding, string field) => finding.GetProperty(field).GetString() ?? "";

    /// <param name="nameOf">Name under which a finding is reported; empty: it is not.</param>
    private async Task<ImmutableArray<UnfitReport>?> RunAsync(
        string path,
        Func<JsonElement, string> nameOf,
        CancellationToken cancellationToken
    )
    {
        var result = await runner.RunAsync(
            new ScriptCall
            {
                Resource = default,
                Action = ScriptAction.Status,
                Timeout = Limit,
                OutputMax = OutputMax,
                Context = new ScriptContext(self, LogIndex.None, "looks whether this host could take over"),
                Words = [program, "config", "check", "--json", "--config", path, "--node", self.Value],
            },
            cancellationToken
        );
        try
        {
            using var report = JsonDocument.Parse(result.Output);
            return ImmutableArray.CreateRange(
                from finding in report.RootElement.GetProperty("findings").EnumerateArray()
                let name = nameOf(finding)
                where name.Length > 0
                group Text(finding, "what") by name into reasons
                select new UnfitReport(reasons.Key, reasons.First())
            );
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException)
        {
            return null;
        }
    }
}
