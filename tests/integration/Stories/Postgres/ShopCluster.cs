using Drcm.Chaos.Databases;
using Drcm.Cli.Replicas.Postgres;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>Three hosts with the replicated database <c>shop</c>, and a client that writes to it. node1 has the data at
/// first.</summary>
internal sealed class ShopCluster : IAsyncDisposable
{
    public const string Data = CopiedDatabase.Data;

    private RowWriter? _writer;

    private ShopCluster(ClusterOfHosts hosts) => Hosts = hosts;

    public ClusterOfHosts Hosts { get; }

    public RowWriter Writer => _writer ??= new RowWriter(Hosts.Network, Address);

    private static IPAddress Address => TestNetwork.FloatingAddress(1);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>What each script on a host begins with.</summary>
    private static string Tools =>
        $$"""
            cd /
            export PATH={{PostgresProgram.Directory}}:$PATH LC_ALL=C PGDATA={{Data}} PGHOST={{Path.GetDirectoryName(
                Data
            )}}
            owner() { {{CopiedDatabase.AsOwner}} "$@"; }
            sql() { owner psql -XAtc "$1" postgres; }
            server() { head -n 1 "$PGDATA/postmaster.pid"; }
            signal() {
                kill "-$1" "$(server)"
                for child in $(pgrep -P "$(server)"); do kill "-$1" "$child" || :; done
            }
            backrest() { owner pgbackrest --config=/var/copied/pgbackrest.conf --stanza=shop "$@"; }
            drcm() { DOTNET_ROOT={{HostDaemon.DotnetRoot}} {{TestPrograms.Cli}} "$@"; }
            """;

    public HostDaemon this[int number] => Hosts.Daemons[number - 1];

    /// <summary>All nodes are up, and the database has not begun.</summary>
    /// <param name="options">For the row of the database in <c>[CM_OPTIONS]</c>.</param>
    /// <param name="site">Shell text that each host runs before its daemon starts, while its PostgreSQL runs without
    /// drcm.</param>
    /// <param name="program">The drcmd of all hosts; null: that of this release.</param>
    /// <param name="cluster">For the row of the database.</param>
    /// <param name="disks">Shell text that each host runs before it has a database.</param>
    /// <param name="hasTwoNetworks">Each node also has a keep-alive address outside the clients' network.</param>
    public static async Task<ShopCluster> StartAsync(
        ClusterTiming timing,
        string options = "sync=available",
        string site = "",
        string? program = null,
        string cluster = Data,
        string disks = "",
        bool hasTwoNetworks = false
    )
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        Assert.SkipUnless(PostgresProgram.Directory is not null, PostgresProgram.WhyUnavailable);
        var hosts = await ClusterOfHosts.StartAsync(
            timing,
            Configuration(timing, options, cluster, hasTwoNetworks),
            _ => { },
            Test,
            isPair: hasTwoNetworks,
            site: $"{disks}\n{CopiedDatabase.Site}\n{Tools}\n{site}",
            program: _ => program ?? TestPrograms.Daemon
        );
        return new ShopCluster(
            await hosts.ReadyAsync(() =>
                hosts.UntilAllAsync(
                    "all nodes are up",
                    s => !s.Nodes.IsEmpty && s.Nodes.All(n => n.Status == NodeStatus.Up),
                    Test
                )
            )
        );
    }

    /// <param name="options">Null: the file has no database.</param>
    public static string Configuration(
        ClusterTiming timing,
        string? options,
        string cluster = Data,
        bool hasTwoNetworks = false
    ) =>
        options is null
            ? $"[CM_SERVER]\nhttp_port = 0\n{timing.Lines}\n{Nodes("", "")}"
            : $"""
                [CM_SERVER]
                http_port = 0
                {timing.Lines}
                [CM_POSTGRES]
                shop, {cluster}
                [CM_IPADDRS]
                shop, {Address}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
                [CM_GROUPS]
                shop, postgres:shop, ip:shop
                [CM_OPTIONS]
                postgres:shop, {options}
                {Nodes("node_groups = shop", "node_backup_groups = node1:shop", hasTwoNetworks)}
                """;

    /// <summary>Runs shell text as root, which has to succeed.</summary>
    /// <returns>Its output.</returns>
    public static async Task<string> RunAsync(HostDaemon on, string script)
    {
        var ran = await Wait.ForAsync(script, limit => on.Host.RunAsync(Words(script), limit), Test);
        Assert.True(ran.ExitCode == 0, $"{script} on {on.Name}: exit {ran.ExitCode}: {ran.Output}");
        return ran.Output.Trim();
    }

    /// <summary>The command line of shell text that may use the functions of <see cref="Tools"/>.</summary>
    public static string[] Words(string script) => ["bash", "-euc", $"{Tools}\n{script}"];

    public static async Task CommandAsync(HostDaemon through, ControlRequest request)
    {
        var answer = await through.Control.CommandAsync(request, Test);
        Assert.True(answer.Outcome == CommandOutcome.Committed, string.Join('\n', answer.Lines));
    }

    /// <summary>Runs <c>init</c> on node1, and returns when both replicas may take over.</summary>
    public async Task BeginAsync()
    {
        var plan = await this[1].Control.PostgresPlanAsync("shop", Test);
        foreach (var host in plan.Others.Where(other => other.DataName.Length > 0))
            await OtherDatabases.AgreeAsync(this[1].Control, "shop", host, job: null, Test);
        var begun = await this[1].Control.InitPostgresAsync("shop", Test);
        Assert.True(begun.Outcome == CommandOutcome.Committed, string.Join('\n', begun.Lines));
        await UntilWholeAsync();
    }

    public Task MoveAsync(HostDaemon target) =>
        CommandAsync(target, new ResourceMoveRequest("ip:shop@node1", target.Name));

    /// <summary>Waits until the group runs, and both replicas may take over.</summary>
    /// <returns>The node of the primary.</returns>
    public async Task<HostDaemon> UntilWholeAsync() =>
        Hosts.DaemonOf(
            (
                await UntilAsync("both replicas may take over", s =>
                    s.Databases is [{ Primary: { } primary, Successors.Length: 2 }]
                    && s.Slots.All(l => l.IsRunning && l.Owner == primary)
                )
            )
                .Databases[0]
                .Primary!
        );

    /// <summary>Waits until the status of every running daemon fulfils the condition.</summary>
    public Task<ClusterStatus> UntilAsync(string what, Func<ClusterStatus, bool> condition) =>
        Hosts.UntilAllAsync(what, condition, Test);

    /// <summary>Waits until the status says this about the copy of a node.</summary>
    public Task UntilNoteAsync(HostDaemon about, string text) =>
        UntilAsync($"the status of {about.Name} has: {text}", s =>
            s.Databases.SelectMany(d => d.Copies)
                .Any(c => c.Node == about.Name && c.Note.Contains(text, StringComparison.Ordinal))
        );

    /// <summary>Waits until a further row is acknowledged.</summary>
    /// <param name="notBy">Its rows do not count.</param>
    public Task UntilRowAsync(HostDaemon? notBy = null)
    {
        var last = Writer.Newest;
        return Hosts.UntilAsync(
            "a further row is acknowledged",
            () => Writer.Newest is { } row && row != last && row.Host != notBy?.Name,
            Test
        );
    }

    /// <summary>Ends the writer, and checks that the primary has each row that was acknowledged.</summary>
    public async Task NoRowIsLostAsync()
    {
        await Writer.EndAsync();
        var there = await Writer.ReadAsync(Test);
        Assert.NotEmpty(Writer.Written);
        Assert.Empty(Writer.Written.Select(r => r.Number).Except(there));
    }

    public async Task<EventLine[]> EventsAsync(string name) =>
        [
            .. (await ClusterOfHosts.EventsAsync(Hosts.Daemons.First(d => d.IsRunning), Test)).Where(e =>
                e.Event == name
            ),
        ];

    /// <param name="site">Shell text that the host runs before its daemon starts.</param>
    public static async Task BootAsync(HostDaemon daemon, string site = "")
    {
        await daemon.Host.PowerOnAsync(Test);
        await ClusterOfHosts.RunSiteAsync(daemon.Host, $"{site}\n{CopiedDatabase.Site}", Test);
        await daemon.StartAsync(Test);
    }

    public async ValueTask DisposeAsync()
    {
        if (_writer is not null)
            await _writer.DisposeAsync();
        foreach (var daemon in Hosts.Daemons.Where(d => d.Host.IsOn))
            TestRecord.Current?.Keep(
                $"{daemon.Name}-postgres.log",
                (await daemon.Host.RunAsync(["sh", "-c", CopiedDatabase.Look], CancellationToken.None)).Output
            );
        await Hosts.DisposeAsync();
    }

    private static string Nodes(string home, string backup, bool hasTwoNetworks = false) =>
        string.Concat(
            Enumerable
                .Range(1, ClusterConfiguration.Nodes)
                .Select(n =>
                    $"[CM_NODE]\nnodename = node{n}\nhostname = node{n}\nkeep_alive_ip = 10.88.0.{10 + n}"
                    + (hasTwoNetworks ? $", {TestNetwork.KeepAliveAddress(n)}\n" : "\n")
                    + $"{(n == 1 ? home : backup)}\n"
                )
        );
}
