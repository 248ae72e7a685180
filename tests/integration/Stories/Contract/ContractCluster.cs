using Drcm.Chaos.Databases;
using Drcm.Cli.Replicas.Postgres;
using Drcm.Integration.Tests.Node.Replicas.Drbd;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Contract;

/// <summary>Real daemons that run all <see cref="Subject"/>s at once. After each operation, the hosts are compared with
/// the table.</summary>
internal sealed class ContractCluster(ClusterOfHosts hosts, DrbdHosts drbd, ContractConfiguration configuration)
{
    private readonly Operations _operations = new(hosts, drbd, configuration);
    private int _rows;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <param name="nodes">Two nodes also get a router.</param>
    /// <param name="program">The drcmd with which the cluster begins; null: that of this release.</param>
    public static async Task RunAsync(
        IEnumerable<Operation> course,
        ClusterTiming timing,
        int nodes = 3,
        string? program = null
    )
    {
        Assert.SkipUnless(TestNetwork.IsAvailable, TestNetwork.WhyUnavailable);
        Assert.SkipUnless(PostgresProgram.Directory is not null, PostgresProgram.WhyUnavailable);
        using var drbd = new DrbdHosts("node1", "node2");
        drbd["config.xml"] = await File.ReadAllTextAsync(Path.Combine(DrbdHosts.TestData, "config.xml"), Test);
        drbd["handler"] = $"DOTNET_ROOT={HostDaemon.DotnetRoot} exec {TestPrograms.Cli} drbd fence-peer";
        if (program is not null)
            drbd["earlier-release"] = "";
        var configuration = new ContractConfiguration(timing, [.. Enumerable.Range(1, nodes)]);
        await using var hosts = await ClusterOfHosts.StartAsync(
            timing,
            configuration.Text,
            _ => { },
            Test,
            nodes,
            isPair: nodes == 2,
            site: Site(drbd),
            program: _ => program ?? TestPrograms.Daemon
        );
        var cluster = new ContractCluster(hosts, drbd, configuration);
        await cluster.BeginAsync();
        foreach (var operation in course)
            await cluster.CheckAsync(operation);
    }

    /// <summary>Only the first host has a database, which runs.</summary>
    private static string Site(DrbdHosts drbd) =>
        $"""
            cd /
            mount --bind {drbd.Programs} /usr/local/sbin
            ip -o monitor address </dev/null >/run/address-changes 2>&1 &
            install -d -o {PostgresProgram.Account} /var/copied
            [ "$1" = 1 ] || exit 0
            {Subject.Postgres}initdb --no-sync --auth=peer --locale=C --encoding=UTF8 --wal-segsize=1 /var/copied/data1
            printf '%s\n' "unix_socket_directories = '/var/copied'" 'shared_buffers = 16MB' \
                'dynamic_shared_memory_type = mmap' >>/var/copied/data1/postgresql.conf
            {Subject.Postgres}pg_ctl start -D /var/copied/data1 -l /var/copied/first.log
            {Subject.Psql} 'create table rows ()'
            """;

    private async Task BeginAsync()
    {
        await hosts.UntilAllAsync(
            "all nodes are up",
            s => !s.Nodes.IsEmpty && s.Nodes.All(n => n.Status == NodeStatus.Up),
            Test
        );
        var begun = await hosts.Daemons[0].Control.InitPostgresAsync("postgres", Test);
        Assert.True(begun.Outcome == CommandOutcome.Committed, string.Join('\n', begun.Lines));
        await hosts.UntilAtHomeAsync(Test);
        await hosts.UntilEventAsync(hosts.Daemons[1], "DRBD asks drcm", e => e.Event == "disk.guarded", Test);
        await UntilSettledAsync();
    }

    private async Task CheckAsync(Operation operation)
    {
        await AddRowAsync();
        var before = await Sighting.TakeAsync(hosts.Network, _rows, Test);
        var promises = Subject.All.Select(s => (Subject: s, Promise: ContractTable.Of(operation, s)!)).ToArray();
        foreach (var (subject, promise) in promises.Where(p => p.Promise.Instead is not null))
        {
            var refused = await _operations.RunAsync(operation, [subject]);
            Assert.True(
                refused.ExitCode != 0 && refused.Output.Contains(promise.Instead!, StringComparison.Ordinal),
                $"{operation} of {subject.Name} has to refuse and name '{promise.Instead}': {refused}"
            );
        }
        var done = await _operations.RunAsync(
            operation,
            [.. promises.Where(p => p.Promise.Instead is null).Select(p => p.Subject)]
        );
        Assert.True(done.ExitCode == 0, $"{operation}: {done}");

        var broken = "";
        async Task<bool> IsKeptAsync(CancellationToken limit)
        {
            var now = await Sighting.TakeAsync(hosts.Network, _rows, limit);
            broken = string.Concat(
                from p in promises
                let seen = now.Letters(p.Subject, before)
                where !p.Promise.IsKeptBy(seen)
                select $"{p.Subject.Name} is {seen}, and not {p.Promise.Hosts}; "
            );
            return broken.Length == 0;
        }
        await Wait.UntilAsync($"the hosts show {operation}", IsKeptAsync, Test, () => hosts.TellAsync(broken, Test));
        // What must not happen has had its time when the cluster has nothing left to do.
        await UntilSettledAsync();
        Assert.True(await IsKeptAsync(Test), $"after {operation}: {broken}");
    }

    /// <summary>Only a primary accepts the row.</summary>
    private async Task AddRowAsync()
    {
        foreach (var host in hosts.Network.Hosts.Where(h => h.IsOn))
        {
            if (
                (
                    await host.RunAsync(["sh", "-c", $"cd /; {Subject.Psql} 'insert into rows default values'"], Test)
                ).ExitCode == 0
            )
                _rows++;
        }
    }

    /// <summary>Nothing is under way. In a whole cluster, each standby and each disk could also take over.</summary>
    private Task<ClusterStatus> UntilSettledAsync() =>
        hosts.UntilAsync(
            hosts.Daemons[1],
            "the cluster has settled",
            s =>
                s.Slots.All(slot =>
                    slot.Phase is SlotPhase.Started or SlotPhase.Free
                    || (slot.Phase == SlotPhase.Assigned && s.Cluster.InMaintenance)
                )
                && (
                    s.Nodes.Count(n => n.Status == NodeStatus.Up && hosts.DaemonOf(n.Name).IsRunning)
                        < hosts.Daemons.Length
                    || s.Databases.All(d => d.Primary is null || d.Successors.Length == hosts.Daemons.Length - 1)
                ),
            Test
        );
}
