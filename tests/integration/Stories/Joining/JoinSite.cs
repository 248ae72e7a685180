using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Joining;

/// <summary>Hosts on which drcm is installed, with an init script. Only those that a story begins have a cm.cfg and a
/// key.</summary>
internal sealed class JoinSite : IAsyncDisposable
{
    /// <summary>What the package's script does, with the daemon of the tests.</summary>
    private static readonly string InitScript = $$"""
        #!/bin/bash
        case $1 in
            start)
                setsid {{TestPrograms.Daemon}} </dev/null >/dev/null 2>&1 &
                echo $! >/run/drcmd.pid
                ;;
            stop)
                kill "$(</run/drcmd.pid)"
                while [ -e "/proc/$(</run/drcmd.pid)/exe" ]; do sleep 0.05; done
                ;;
        esac
        """;

    private JoinSite(ClusterOfHosts cluster) => Cluster = cluster;

    public ClusterOfHosts Cluster { get; }

    /// <summary>node1 with an address, a crontab and a service of its own script, and a comment.</summary>
    public static string File { get; } =
        $"""
            # The shop's cluster.
            [CM_SERVER]
            http_port = 0
            {ClusterTiming.Calm.Lines}
            [CM_IPADDRS]
            web, {TestNetwork.FloatingAddress(1)}, 24, eth0, /etc/drcm/resources/ipv4addr.sh
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs1, /etc/cron.d, /etc/drcm/resources/crontab.sh
            [CM_SERVICES]
            web, web, /etc/drcm/resources/init.sh
            [CM_NODE]
            nodename = node1
            hostname = node1
            keep_alive_ip = 10.88.0.11
            node_floating_ip_addrs = web
            node_crontabs = jobs
            node_services = web

            """;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public TestHost this[int number] => Cluster.Daemons[number - 1].Host;

    /// <param name="file">The cm.cfg with which node1 runs; null: no host runs drcm.</param>
    public static async Task<JoinSite> StartAsync(int hosts, string? file)
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        var site = new JoinSite(await ClusterOfHosts.CreateAsync(ClusterTiming.Calm, file ?? "", hosts, Test));
        await site.Cluster.ReadyAsync(async () =>
        {
            for (var number = 1; number <= hosts; number++)
            {
                await site.MustAsync(number, $"cd /etc/init.d; cat >drcm <<'END'\n{InitScript}\nEND\nchmod +x drcm");
                if (number > 1 || file is null)
                    await site.WipeAsync(number);
            }
            if (file is not null)
                await site.BeginAsync(1);
        });
        return site;
    }

    /// <summary>Starts the daemon of a host that has a cm.cfg for itself alone.</summary>
    public async Task BeginAsync(int number)
    {
        await Cluster.Daemons[number - 1].StartAsync(Test);
        await UntilAsync(number, "its own resources run", s =>
            s.Cluster.FeatureLevel == FeatureLevel.Newest
            && s.Nodes[0].Status == NodeStatus.Up
            && s.Slots.All(l => l.Phase == SlotPhase.Started || l.Home != s.Cluster.Node)
        );
    }

    /// <summary>Leaves what the package has: its scripts, and empty directories.</summary>
    public Task WipeAsync(int number) =>
        MustAsync(number, "cd /etc/drcm; rm -rf cm.cfg* .auth/* crontabs/* resources/init.sh /var/spool/drcm/*");

    /// <summary>Runs shell text in which <c>drcm</c> is the program of the tests.</summary>
    public Task<ToolResult> RunAsync(int number, string script) =>
        Wait.ForAsync(
            $"a command on node{number} ends",
            limit =>
                this[number]
                    .RunAsync(
                        [
                            "env",
                            "DOTNET_EnableDiagnostics=0",
                            $"DOTNET_ROOT={HostDaemon.DotnetRoot}",
                            "bash",
                            "-euc",
                            $"drcm() {{ {TestPrograms.Cli} \"$@\"; }}\n{script}",
                        ],
                        limit
                    ),
            Test,
            () => Cluster.TellAsync("", Test)
        );

    public async Task<string> MustAsync(int number, string script)
    {
        var ran = await RunAsync(number, script);
        Assert.True(ran.ExitCode == 0, $"{script}: exit {ran.ExitCode}: {ran.Output}");
        return ran.Output;
    }

    /// <summary>Runs a command that has to fail with these words, and to leave the files of its host alone.</summary>
    public async Task<string> RefusedAsync(int number, string script, string words)
    {
        var before = Files(number);
        var ran = await RunAsync(number, script);
        Assert.True(ran.ExitCode != 0 && ran.Output.Contains(words, StringComparison.Ordinal), ran.Output);
        Assert.Equal(before, Files(number));
        return ran.Output;
    }

    /// <returns>The line for the new host.</returns>
    public async Task<string> InviteAsync(int number = 1, string options = "") =>
        (await MustAsync(number, $"drcm node invite {options} 2>/dev/null")).Trim();

    /// <summary>Names, modes and contents of all that is in the host's /etc/drcm and spool.</summary>
    public string[] Files(int number) =>
        [
            .. from directory in new[] { this[number].ConfigurationDirectory, this[number].SpoolDirectory }
            from path in Directory
                .GetFileSystemEntries(directory, "*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
            let content = Directory.Exists(path) ? "" : AuthKeyRules.OldHashOf(System.IO.File.ReadAllBytes(path))
            select $"{path} {System.IO.File.GetUnixFileMode(path)} {content}",
        ];

    public string Read(int number, string name) =>
        System.IO.File.ReadAllText(Path.Combine(this[number].ConfigurationDirectory, name));

    public Task<ClusterStatus?> StatusAsync(int number) =>
        ClusterOfHosts.TryStatusAsync(Cluster.Daemons[number - 1], Test);

    public async Task<EventLine[]> EventsAsync(string name) =>
        [.. (await ClusterOfHosts.EventsAsync(Cluster.Daemons[0], Test)).Where(e => e.Event == name)];

    public async Task<ClusterStatus> UntilAsync(int number, string what, Func<ClusterStatus, bool> holds)
    {
        ClusterStatus? seen = null;
        await Cluster.UntilAsync(what, async _ => (seen = await StatusAsync(number)) is not null && holds(seen), Test);
        return seen!;
    }

    /// <summary>Waits until these are all nodes, and all of them are up and vote.</summary>
    public Task<ClusterStatus> UntilVotersAsync(params string[] names) =>
        UntilAsync(1, $"{string.Join(", ", names)} vote", s =>
            s.Nodes.Select(n => n.Name).SequenceEqual(names)
            && s.Nodes.All(n => n is { Status: NodeStatus.Up, IsVoter: true, ConfigMatches: true })
        );

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}
