using System.Net.Sockets;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Bench.Clients;

/// <summary>The rows of <see cref="ClientsBench"/> that compare drcm with keepalived. Each failover has a new
/// cluster.</summary>
internal sealed class AddressRows(Figures figures, int runs)
{
    private const string AddressAnswers = "the address answers after, s";

    /// <summary>Least age of the connections at the fault. The backup nodes may not know a very young one.</summary>
    private static readonly TimeSpan ConnectionAge = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(8);

    public Task WaitingAsync(bool isPlanned) => CompareAsync(runs, async contender =>
        {
            using var clients = new WaitingClients(contender);
            await clients.ConnectAsync(1);
            await Task.Delay(ConnectionAge);
            var (begun, last, first) = await contender.FailOverAsync(isPlanned);
            if (isPlanned)
                figures.Add(contender, "the address does not answer for, s", (first - last).TotalSeconds);
            else
                figures.Add(contender, AddressAnswers, (first - begun).TotalSeconds);
            var told = await clients.ToldAfterAsync(begun, first);
            figures.Add(contender, "a waiting client is told, s after the first answer", told);
        });

    public Task ConnectionsAsync() => CompareAsync(runs, async contender =>
        {
            var without = await CostsAsync(contender, WarmUp);
            using var clients = new WaitingClients(contender);
            await clients.ConnectAsync(WaitingClients.ClientsMax);
            var loaded = await CostsAsync(contender, ConnectionAge);
            foreach (var (i, cost) in loaded.Index())
            {
                var line = $"at rest, % of a core more on {(i == 0 ? "the owner" : "a backup node")}";
                figures.Add(contender, line, 100 * (cost.Seconds - without[i].Seconds));
            }
            var (begun, _, first) = await contender.FailOverAsync(isPlanned: false);
            figures.Add(contender, AddressAnswers, (first - begun).TotalSeconds);
            var told = await clients.ToldAfterAsync(begun, first);
            figures.Add(contender, "all are told, s after the first answer", told);
            figures.Add(contender, "clients that hang", clients.Hanging);
        });

    /// <summary>Lengthens the pause until one of the runs stops or moves the address.</summary>
    public Task PauseAsync() => CompareAsync(1, async contender =>
        {
            const int pauseMaxMs = 5000;
            var (ms, stepMs) = contender is DrcmContender ? (600, 100) : (2000, 250);
            var longestMs = 0;
            for (; ms <= pauseMaxMs && await BearsAsync(contender, TimeSpan.FromMilliseconds(ms)); ms += stepMs)
                longestMs = ms;
            if (longestMs > 0)
                figures.Add(contender, "longest that cost nothing in any run, s", longestMs / 1000.0);
            if (ms <= pauseMaxMs)
                figures.Add(contender, "shortest that stopped or moved the address, s", ms / 1000.0);
        });

    public Task PairAsync() =>
        CompareAsync(
            runs,
            async contender =>
            {
                if (contender is DrcmContender drcm)
                    await SoloBench.UntilEitherMayGoAloneAsync(drcm.Cluster);
                var (begun, _, first) = await contender.FailOverAsync(isPlanned: false);
                figures.Add(contender, AddressAnswers, (first - begun).TotalSeconds);
            },
            SoloBench.Text(ClusterTiming.Default),
            isPair: true
        );

    /// <summary>The example of the README. The hosts have no systemd, so nginx starts by its init script.</summary>
    public Task NginxAsync()
    {
        const string script = "/etc/init.d/nginx";
        const string group = "[CM_SERVICES]\nweb, nginx\n[CM_GROUPS]\nweb, service:web, ip:front1, nodes=all";
        if (!File.Exists(script))
            throw new InvalidOperationException($"needs {script}: install nginx");
        return CompareAsync(
            runs,
            async contender =>
            {
                await UntilPageAsync(contender.Network);
                var (begun, _, _) = await contender.FailOverAsync(isPlanned: false);
                await UntilPageAsync(contender.Network);
                figures.Add(contender, "nginx answers after, s", (contender.Network.Now - begun).TotalSeconds);
            },
            DrcmContender.Text(ClusterTiming.Default, group, hasWitness: true),
            besideKeepalived: $"{script} start >/dev/null 2>&1"
        );
    }

    /// <summary>Both clusters run at the same time. keepalived takes over after 3.2 intervals, which is about
    /// D.</summary>
    public async Task BusyAsync(TimeSpan time)
    {
        await using var drcm = await DrcmContender.StartAsync(ClusterTiming.Fast);
        await using var keepalived = Keepalived.IsInstalled
            ? await KeepalivedContender.StartAsync("version 3\nadvert_int 0.06")
            : null;
        Contender[] all = keepalived is null ? [drcm] : [drcm, keepalived];
        var deaths = await Task.WhenAll(all.Select(contender => contender.DeathsAsync()));
        var owners = await Task.WhenAll(all.Select(contender => contender.OwnershipAsync()));
        await BusyBench.UnderLoadAsync(niceness: 0, () => Task.Delay(time));
        foreach (var (i, contender) in all.Index())
        {
            var hasStayed = await contender.OwnershipAsync() == owners[i];
            figures.Add(contender, "false deaths", await contender.DeathsAsync() - deaths[i]);
            figures.Add(contender, "addresses that were stopped or moved, of 1", hasStayed ? 0 : 1);
        }
    }

    /// <param name="text">The cm.cfg; null: an address on three nodes.</param>
    /// <param name="besideKeepalived">Shell text for the hosts of keepalived.</param>
    private static async Task CompareAsync(
        int count,
        Func<Contender, Task> measure,
        string? text = null,
        bool isPair = false,
        string besideKeepalived = ":"
    )
    {
        for (var run = 0; run < count; run++)
        {
            await using (var drcm = await DrcmContender.StartAsync(ClusterTiming.Default, text, isPair))
                await measure(drcm);
            if (!Keepalived.IsInstalled)
                continue;
            await using var keepalived = await KeepalivedContender.StartAsync(site: besideKeepalived);
            await measure(keepalived);
        }
    }

    /// <summary>What the daemons of the owner and of the first backup node cost. keepalived does nothing for
    /// connections, and is not measured.</summary>
    private static async Task<ProcessCost[]> CostsAsync(Contender contender, TimeSpan after)
    {
        if (contender is not DrcmContender drcm)
            return [];
        await Task.Delay(after);
        return await ProcessCost.EachSecondAsync([.. drcm.Cluster.Daemons.Take(2).Select(d => d.ProcessId)], Rest);
    }

    private async Task<bool> BearsAsync(Contender contender, TimeSpan pause)
    {
        var before = await contender.OwnershipAsync();
        for (var run = 0; run < runs; run++)
        {
            await Contender.LeaveRhythmAsync();
            await contender.PauseAsync(pause);
            await Task.Delay(ClusterTiming.Default.DeadAfter);
            if (await contender.OwnershipAsync() != before)
                return false;
        }
        return true;
    }

    private static async Task UntilPageAsync(TestNetwork network)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        while (true)
        {
            using var client = network.Client.OpenSocket(AddressFamily.InterNetwork, SocketType.Stream, default);
            try
            {
                await client.ConnectAsync(Contender.Address, 80, limit.Token);
                await client.SendAsync("GET / HTTP/1.0\r\n\r\n"u8.ToArray().AsMemory(), limit.Token);
                if (await client.ReceiveAsync(new byte[1].AsMemory(), limit.Token) > 0)
                    return;
            }
            catch (SocketException)
            {
                // nginx does not listen yet.
            }
            await Task.Delay(AddressAsker.Interval, limit.Token);
        }
    }
}
