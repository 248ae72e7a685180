using System.Net.Sockets;
using Drcm.Cli.Replicas.Postgres;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>A PostgreSQL with a copy on each of three hosts, driven by real daemons. Its primary loses its power
/// repeatedly, while a client writes all the time. Needs what <see cref="TestNetwork"/> and
/// <see cref="PostgresProgram"/> need.</summary>
public sealed class CopiesRun : IAsyncDisposable
{
    internal const string Database = "shop";

    /// <summary>What a node with a replica has in its section.</summary>
    private const string Backup = "node_backup_groups = node1:shop";

    private const int HttpPort = 53898;

    internal static readonly IPAddress Address = TestNetwork.FloatingAddress(1);

    private readonly ClusterOfHosts _cluster;
    private readonly RowWriter _writer;
    private readonly List<double> _takeovers = [];
    private readonly List<double> _pauses = [];

    private CopiesRun(ClusterOfHosts cluster)
    {
        _cluster = cluster;
        _writer = new RowWriter(cluster.Network, Address);
    }

    /// <param name="cuts">How often the power of the primary is cut.</param>
    /// <param name="moves">How often an operator moves the primary before that.</param>
    /// <exception cref="TimeoutException">The database did not come back, or a host did not return. The message has the
    /// logs.</exception>
    public static async Task<CopiesReport> RunAsync(int cuts, int moves, CancellationToken cancellationToken)
    {
        await using var cluster = await StartAsync(cancellationToken);
        await using var run = new CopiesRun(cluster);
        return await run.RunOnAsync(cuts, moves, cancellationToken);
    }

    /// <summary>The primary continues alone until its host is lost for good. Then an operator lets the older copy
    /// continue, and the lost host returns after all.</summary>
    /// <returns>Rows that were acknowledged before the primary was alone, and that are missing.</returns>
    /// <exception cref="TimeoutException">The database or a copy did not come back. The message has the
    /// logs.</exception>
    public static async Task<IReadOnlyList<int>> GiveUpAsync(CancellationToken cancellationToken)
    {
        await using var cluster = await StartAsync(
            Configuration("available", "witness = 1"),
            CopiedDatabase.Site,
            cancellationToken
        );
        await using var run = new CopiesRun(cluster);
        return await run.GiveUpOnAsync(cancellationToken);
    }

    public ValueTask DisposeAsync() => _writer.DisposeAsync();

    internal static Task<ClusterOfHosts> StartAsync(CancellationToken cancellationToken) =>
        StartAsync(Configuration("available"), CopiedDatabase.Site, cancellationToken);

    internal static async Task<ClusterOfHosts> StartAsync(
        string configuration,
        string site,
        CancellationToken cancellationToken,
        int spoolMiB = 0,
        bool mayEnd = false,
        bool isPair = false
    )
    {
        var cluster = await ClusterOfHosts.StartAsync(
            ClusterTiming.Story,
            configuration,
            _ => { },
            cancellationToken,
            hosts: isPair ? 2 : ClusterConfiguration.Nodes,
            isPair: isPair,
            site: site,
            spoolMiB: spoolMiB,
            mayEnd: mayEnd
        );
        return await cluster.ReadyAsync(async () =>
        {
            await cluster.UntilAllAsync(
                "all nodes are up",
                s => !s.Nodes.IsEmpty && s.Nodes.All(n => n.Status == NodeStatus.Up),
                cancellationToken
            );
            var begun = await cluster.DaemonOf("node1").Control.InitPostgresAsync(Database, cancellationToken);
            if (begun.Outcome != CommandOutcome.Committed)
                throw new InvalidOperationException(string.Join('\n', begun.Lines));
        });
    }

    private async Task<IReadOnlyList<int>> GiveUpOnAsync(CancellationToken cancellationToken)
    {
        var (lost, next) = (_cluster.DaemonOf("node1"), _cluster.DaemonOf("node2"));
        await UntilAsync("the first row", () => Task.FromResult(_writer.Newest is not null), cancellationToken);
        await UntilAsync("a replica may take over", MayBeReplacedAsync, cancellationToken);
        var before = _writer.Written.ToArray();
        await next.PowerOffAsync(cancellationToken);
        await UntilAsync(
            "the primary is alone",
            async () => (await LineOfAsync(lost, cancellationToken))?.Needed == 0,
            cancellationToken
        );
        var alone = _writer.Newest!.Number;
        await UntilAsync(
            "a row of the primary alone",
            () => Task.FromResult(_writer.Newest.Number > alone),
            cancellationToken
        );
        await lost.PowerOffAsync(cancellationToken);
        await BootAsync(next, cancellationToken);

        await UntilAsync(
            "the status names the command",
            async () =>
                (await LineOfAsync(next, cancellationToken))?.WhyNoPrimary?.Contains(
                    "accept-loss shop node2",
                    StringComparison.Ordinal
                ) == true,
            cancellationToken
        );
        var answer = await next.Control.CommandAsync(
            new PostgresAcceptLossRequest(Database, next.Name),
            cancellationToken
        );
        if (answer.Outcome != CommandOutcome.Committed)
            throw new InvalidOperationException(string.Join('\n', answer.Lines));
        await UntilAsync(
            "a row on the older copy",
            () => Task.FromResult(_writer.Newest.Host == next.Name),
            cancellationToken
        );
        await BootAsync(lost, cancellationToken);
        await UntilAsync(
            "the lost host has a new copy",
            async () => (await LineOfAsync(next, cancellationToken))?.Successors is [var only] && only == lost.Name,
            cancellationToken
        );
        await _writer.EndAsync();
        var there = await _writer.ReadAsync(cancellationToken);
        return [.. before.Select(r => r.Number).Where(n => !there.Contains(n))];
    }

    private static async Task BootAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        await daemon.Host.PowerOnAsync(cancellationToken);
        await ClusterOfHosts.RunSiteAsync(daemon.Host, CopiedDatabase.Site, cancellationToken);
        await daemon.StartAsync(cancellationToken);
    }

    private static async Task<DatabaseLine?> LineOfAsync(HostDaemon daemon, CancellationToken cancellationToken) =>
        (await ClusterOfHosts.TryStatusAsync(daemon, cancellationToken))?.Databases.SingleOrDefault();

    private async Task<CopiesReport> RunOnAsync(int cuts, int moves, CancellationToken cancellationToken)
    {
        await UntilAsync("the first row", () => Task.FromResult(_writer.Newest is not null), cancellationToken);
        for (var move = 0; move < moves; move++)
            await MoveAsync($"node{2 - (move % 2)}", cancellationToken);
        for (var cut = 0; cut < cuts; cut++)
        {
            await UntilAsync("a replica may take over", MayBeReplacedAsync, cancellationToken);
            var owner = _cluster.DaemonOf(_writer.Newest!.Host);
            var since = _cluster.Network.Now;
            await owner.PowerOffAsync(cancellationToken);
            await UntilAsync(
                $"a row on another host than {owner.Name}",
                () => Task.FromResult(_writer.Newest.Host != owner.Name),
                cancellationToken
            );
            _takeovers.Add((_writer.Written.First(r => r.At > since && r.Host != owner.Name).At - since).TotalSeconds);
            await BootAsync(owner, cancellationToken);
        }
        await UntilAsync("a replica may take over", MayBeReplacedAsync, cancellationToken);
        var primary = _cluster.DaemonOf(_writer.Newest!.Host);
        await UntilAsync(
            "each replica knows how old its data are",
            async () =>
                (await LineOfAsync(primary, cancellationToken))?.Copies.All(c =>
                    c.Node == primary.Name || c.DelayMs is not null
                ) == true,
            cancellationToken
        );
        var metrics = await ScrapeAsync(primary.Host, cancellationToken);
        await _writer.EndAsync();
        var there = await _writer.ReadAsync(cancellationToken);
        return new CopiesReport(
            _takeovers,
            _pauses,
            _writer.Written.Count,
            [.. _writer.Written.Select(r => r.Number).Where(n => !there.Contains(n))]
        )
        {
            Metrics = metrics,
        };
    }

    private async Task<string> ScrapeAsync(TestHost host, CancellationToken cancellationToken)
    {
        using var handler = new SocketsHttpHandler
        {
            ConnectCallback = async (context, connecting) =>
            {
                var socket = _cluster.Network.Client.OpenSocket(
                    AddressFamily.InterNetwork,
                    SocketType.Stream,
                    ProtocolType.Tcp
                );
                await socket.ConnectAsync(context.DnsEndPoint, connecting);
                return new NetworkStream(socket, ownsSocket: true);
            },
        };
        using var client = new HttpClient(handler);
        return await client.GetStringAsync(new Uri($"http://{host.Address}:{HttpPort}/metrics"), cancellationToken);
    }

    private async Task MoveAsync(string target, CancellationToken cancellationToken)
    {
        var move = new ResourceMoveRequest("ip:shop@node1", target);
        var control = _cluster.DaemonOf(_writer.Newest!.Host).Control;
        await UntilAsync(
            $"{target} can take over",
            async () => (await control.CommandAsync(move, cancellationToken)).Outcome == CommandOutcome.Committed,
            cancellationToken
        );
        await UntilAsync($"a row on {target}", () => Task.FromResult(_writer.Newest.Host == target), cancellationToken);
        var written = _writer.Written.ToArray();
        var last = Array.FindLastIndex(written, r => r.Host != target);
        _pauses.Add((written[last + 1].At - written[last].At).TotalSeconds);
    }

    /// <summary>Every acknowledged row is on a replica, under the newest promotion.</summary>
    private async Task<bool> MayBeReplacedAsync()
    {
        var primary = _cluster.DaemonOf(_writer.Newest!.Host);
        return await LineOfAsync(primary, CancellationToken.None) is { WhyNoSuccessor: null } line
            && line.Primary == primary.Name;
    }

    private Task UntilAsync(string what, Func<Task<bool>> condition, CancellationToken cancellationToken) =>
        Wait.UntilAsync(what, _ => condition(), cancellationToken, () => TellAsync(_cluster, cancellationToken));

    internal static async Task<string> TellAsync(ClusterOfHosts cluster, CancellationToken cancellationToken)
    {
        var text = await cluster.TellAsync("", cancellationToken);
        foreach (var daemon in cluster.Daemons.Where(d => d.Host.IsOn))
            text +=
                $"== PostgreSQL on {daemon.Name}\n"
                + $"{(await daemon.Host.RunAsync(["sh", "-c", CopiedDatabase.Look], cancellationToken)).Output}";
        return text;
    }

    /// <param name="isPair">Two nodes with a router as their tie-breaker, instead of three.</param>
    internal static string Configuration(string sync, string lastNode = Backup, bool isPair = false) =>
        $"""
            [CM_SERVER]
            http_port = {HttpPort}
            keep_alive_interval_ms = {ClusterTiming.Story.IntervalMs}
            dead_node_count = {ClusterTiming.Story.DeadCount}
            election_timeout_ms = {ClusterTiming.Story.ElectionMs}
            {(isPair ? $"arbitration_ip = {TestNetwork.GatewayAddress}" : "")}
            [CM_POSTGRES]
            {Database}, {CopiedDatabase.Data}
            [CM_IPADDRS]
            shop, {Address}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            [CM_GROUPS]
            shop, postgres:{Database}, ip:shop
            [CM_OPTIONS]
            postgres:{Database}, sync={sync}
            {Node(1, "node_groups = shop")}
            {Node(2, Backup)}
            {(isPair ? "" : Node(3, lastNode))}
            """;

    private static string Node(int number, string lists) =>
        $"[CM_NODE]\nnodename = node{number}\nhostname = node{number}\nkeep_alive_ip = 10.88.0.{10 + number}\n"
        + $"{lists}\n";
}

/// <param name="Takeovers">Seconds from each power cut to the next acknowledged row.</param>
/// <param name="Pauses">Seconds between two acknowledged rows during each planned move.</param>
/// <param name="Acknowledged">Rows whose commit the client has seen.</param>
/// <param name="Lost">Those of them that are not in the table at the end.</param>
public sealed record CopiesReport(
    IReadOnlyList<double> Takeovers,
    IReadOnlyList<double> Pauses,
    int Acknowledged,
    IReadOnlyList<int> Lost
)
{
    /// <summary>A scrape of the primary's host at the end.</summary>
    public string Metrics { get; init; } = "";

    public override string ToString() =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"takeovers after {Of(Takeovers)} s; moves without a row for {Of(Pauses)} s; "
                + $"{Acknowledged} rows acknowledged, {Lost.Count} of them lost"
        );

    private static string Of(IEnumerable<double> seconds) =>
        string.Join(", ", seconds.Select(s => s.ToString("0.00", CultureInfo.InvariantCulture)));
}
