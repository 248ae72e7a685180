using Drcm.Chaos.Databases;
using Drcm.Cli.Replicas.Postgres;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Bench.Clients;

/// <summary>Measures the longest time without a commit in a planned move of a primary with two replicas.</summary>
internal static class PostgresRow
{
    private const string Group =
        $"[CM_POSTGRES]\nshop, {CopiedDatabase.Data}\n[CM_GROUPS]\nshop, postgres:shop, ip:front1, nodes=all";

    /// <summary>Long enough that a lost SYN costs the client as much as it costs psql.</summary>
    private static readonly TimeSpan ClientTimeout = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(Figures figures, int runs)
    {
        if (PostgresProgram.Directory is null)
            throw new InvalidOperationException(PostgresProgram.WhyUnavailable);
        var text = DrcmContender.Text(ClusterTiming.Default, Group);
        await using var drcm = (DrcmContender)
            await DrcmContender.StartAsync(ClusterTiming.Default, text, site: CopiedDatabase.Site, begin: InitAsync);
        var cluster = drcm.Cluster;
        await using var writer = new RowWriter(drcm.Network, Contender.Address, timeout: ClientTimeout);
        await UntilWholeAsync(cluster, writer, drcm.Owner.Name);
        for (var run = 1; run <= runs; run++)
        {
            await Contender.LeaveRhythmAsync();
            var (begun, target) = (writer.Newest!.At, cluster.Daemons[run % 2].Name);
            await MoveBench.AskAsync(cluster.Daemons[0], target);
            await UntilWholeAsync(cluster, writer, target);
            var commits = writer.Written.Select(row => row.At).Where(at => at >= begun).ToArray();
            var longest = commits.Zip(commits.Skip(1), (earlier, later) => later - earlier).Max();
            figures.Add(drcm, "no commit for, s", longest.TotalSeconds);
        }
        await writer.EndAsync();
        using var limit = new CancellationTokenSource(ClientTimeout);
        var kept = await writer.ReadAsync(limit.Token);
        figures.Add(drcm, "acknowledged commits that are lost", writer.Written.Count(r => !kept.Contains(r.Number)));
    }

    private static async Task InitAsync(ClusterOfHosts cluster)
    {
        var (control, none) = (cluster.Daemons[0].Control, CancellationToken.None);
        await cluster.UntilAllAsync(
            "all nodes are up",
            s => !s.Nodes.IsEmpty && s.Nodes.All(n => n.Status == NodeStatus.Up),
            none
        );
        var plan = await control.PostgresPlanAsync("shop", none);
        foreach (var host in plan.Others.Where(other => other.DataName.Length > 0))
            await OtherDatabases.AgreeAsync(control, "shop", host, job: null, none);
        var begun = await control.InitPostgresAsync("shop", none);
        if (begun.Outcome != CommandOutcome.Committed)
            throw new InvalidOperationException(string.Join("; ", begun.Lines));
    }

    /// <summary>Asks for the status only after the first commit, so that the requests do not delay the move.</summary>
    private static async Task UntilWholeAsync(ClusterOfHosts cluster, RowWriter writer, string primary)
    {
        await cluster.UntilAsync($"{primary} commits", () => writer.Newest?.Host == primary, CancellationToken.None);
        await cluster.UntilAllAsync(
            "both replicas may take over",
            s => s.Databases is [{ Successors.Length: 2 }] && s.Slots.All(l => l.IsRunning && l.Owner == primary),
            CancellationToken.None
        );
    }
}
