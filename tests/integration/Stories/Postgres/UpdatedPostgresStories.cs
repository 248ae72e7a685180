using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>PostgreSQL's package is updated while the servers run.</summary>
[Calm]
public sealed class UpdatedPostgresStories
{
    private const string Programs = """programs=$(dirname "$(realpath "$(command -v pg_ctl)")")""";

    /// <summary>Each host gets programs of its own.</summary>
    private const string OwnPrograms = $"""
        {Programs}
        cp -a "$programs" /var/copied/bin
        mount --bind --make-private /var/copied/bin "$programs"
        """;

    private const string Update = $"""
        {Programs}
        cp -a "$programs/postgres" "$programs/new"
        mv "$programs/new" "$programs/postgres"
        """;

    private const string RefuseReplicas = """
        nft 'add table ip test; add chain ip test input { type filter hook input priority 0; }
            add rule ip test input tcp dport 5432 reject with tcp reset'
        sql 'select pg_terminate_backend(pid) from pg_stat_replication'
        """;

    /// <summary>The replicas can connect only once the command has accepted its steps.</summary>
    private const string RestartAll = """
        set -o pipefail
        drcm postgres restart shop --all 2>&1 | { read -r first; nft delete table ip test; echo "$first"; cat; }
        """;

    [Fact]
    public async Task Update_NoReplicaCanConnect_RestartAllMendsItAndACrashIsToldWithItsCause()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, site: OwnPrograms);
        await shop.BeginAsync();
        await ShopCluster.RunAsync(shop[1], "drcm postgres restart shop --all");
        var primary = await shop.UntilWholeAsync();

        foreach (var daemon in shop.Hosts.Daemons)
            await ShopCluster.RunAsync(daemon, Update);
        await shop.UntilAsync("the status names all nodes", s =>
            Health.Of(s).Findings.Any(f => f is { Code: "restart-needed", Subjects.Length: 3 })
        );
        await ShopCluster.RunAsync(primary, RefuseReplicas);
        await shop.UntilAsync("no replica follows", s =>
            s.Databases[0].Copies.All(c => c is { DelayMs: null, IsAwaited: false })
        );
        Assert.Contains("restarts first", await ShopCluster.RunAsync(primary, RestartAll), StringComparison.Ordinal);
        await shop.UntilAsync("all run the new program, and nothing has failed over", s =>
            s.Databases is [{ LastFailover: null } line] && !line.Copies.Any(c => c.HasReplacedProgram)
        );

        primary = await shop.UntilWholeAsync();
        await ShopCluster.RunAsync(primary, "pkill -KILL -P $(server) -f walwriter");

        await shop.UntilAsync("it has failed over", s => s.Databases[0].LastFailover?.To is not null);
        var other = await shop.UntilWholeAsync();
        await shop.Hosts.UntilAsync(
            "the history has the crash",
            async _ =>
                (await ShopCluster.RunAsync(other, "drcm audit --outages --json --since 1h")).Contains(
                    "signal 9",
                    StringComparison.Ordinal
                ),
            TestContext.Current.CancellationToken
        );
        foreach (var question in (string[])["why postgres:shop", "audit --outages --since 1h"])
        {
            Assert.Matches(
                $@"{primary.Name} stopped \(its log says: WAL writer process \(PID \d+\) was terminated by signal 9",
                await ShopCluster.RunAsync(other, $"drcm {question}")
            );
        }
    }
}
