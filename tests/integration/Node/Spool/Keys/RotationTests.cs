using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Node.Spool.Keys;

/// <summary>O22 on real daemons: the auth key is replaced, and no node counts as silent meanwhile.</summary>
[Calm]
public sealed class RotationTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>The leader stays until the old key retires. Then it replaces its connection to the last follower, which
    /// may need an election.</summary>
    [Fact]
    public async Task Rotate_AFollowerKilledInEveryStep_NobodyIsDownAndTheOldKeyIsRefused()
    {
        using var cluster = new KeyCluster();
        var before = await StartAsync(cluster);
        var (leader, victim) = (before.Cluster.Leader!, KeyCluster.Names.First(n => n != before.Cluster.Leader));
        var asked = KeyCluster.Names.Last(n => n != leader);

        var begun = await cluster.Client(asked).RotateKeyAsync(Test);
        foreach (var step in new[] { "none", "accept_both", "send_new", "retire_old" })
        {
            var seen = await cluster.UntilAsync(leader, step, s => step == "none" || Has(s.Key!, begun, step), Test);
            if (!Has(seen.Key!, begun, "retire_old"))
                Assert.Equal((leader, before.Cluster.Term), (seen.Cluster.Leader, seen.Cluster.Term));
            cluster.Kill(victim);
            cluster.Start(victim);
        }
        foreach (var name in KeyCluster.Names)
            await cluster.UntilAsync(
                name,
                "done with the new key",
                s => s.Key is { RotatesTo: null } key && key.Fingerprint == begun.Fingerprint,
                Test
            );

        await cluster.UntilAsync(
            leader,
            "all heard",
            s => s.Nodes.All(n => n.Name == leader || n.HeardMs < 2000),
            Test
        );
        var events = await EventsAsync(cluster, leader);
        Assert.DoesNotContain(events, e => e.Event == "node.down");
        Assert.Equal(
            4,
            events.Count(e =>
                e.Event == "key.rotation_advanced" && e.Detail!.Contains(begun.Fingerprint, StringComparison.Ordinal)
            )
        );
        AssertFiles(cluster);
        await AssertOldKeyRefusedAsync(cluster, leader, victim);
        AssertSpools(cluster);
    }

    /// <summary>The next leader continues at the same step, because the steps are in the log and the key is on every
    /// disk.</summary>
    [Fact]
    public async Task Rotate_TheLeaderKilledInTheMiddle_TheNextOneGoesOn()
    {
        using var cluster = new KeyCluster();
        var before = await StartAsync(cluster);
        var leader = before.Cluster.Leader!;
        var other = KeyCluster.Names.First(n => n != leader);

        var begun = await cluster.Client(other).RotateKeyAsync(Test);
        await cluster.UntilAsync(other, "accepting both", s => Has(s.Key!, begun, "accept_both"), Test);
        cluster.Kill(leader);
        await cluster.UntilAsync(other, "another leader", s => s.Cluster.Leader is { } next && next != leader, Test);
        cluster.Start(leader);

        foreach (var name in KeyCluster.Names)
            await cluster.UntilAsync(
                name,
                "done with the new key",
                s => s.Key is { RotatesTo: null } key && key.Fingerprint == begun.Fingerprint,
                Test
            );
        Assert.DoesNotContain(await EventsAsync(cluster, other), e => e.Event == "node.down");
        AssertFiles(cluster);
        AssertSpools(cluster);
    }

    private static async Task<ClusterStatus> StartAsync(KeyCluster cluster)
    {
        foreach (var name in KeyCluster.Names)
            cluster.Start(name);
        await cluster.UntilAllUpAsync(Test);
        return await cluster.UntilAsync(KeyCluster.Names[0], "led", s => s.Cluster.Leader is not null, Test);
    }

    /// <summary>Whether the rotation has reached this step or a later one, or has finished.</summary>
    private static bool Has(KeyLine key, KeyProgress begun, string step)
    {
        string[] order = ["accept_both", "send_new", "retire_old", "done"];
        return key.RotatesTo is null
            ? key.Fingerprint == begun.Fingerprint
            : Array.IndexOf(order, key.Step) >= Array.IndexOf(order, step);
    }

    private static async Task<List<EventLine>> EventsAsync(KeyCluster cluster, string node)
    {
        List<EventLine> events = [];
        await foreach (var line in cluster.Client(node).EventsAsync(new EventsRequest(), Test))
            events.Add(line);
        return events;
    }

    private static void AssertFiles(KeyCluster cluster)
    {
        var keys = KeyCluster
            .Names.Select(n => Convert.ToHexString(File.ReadAllBytes(cluster.KeyFile(n))))
            .Distinct()
            .ToArray();
        Assert.NotEqual(Convert.ToHexString(cluster.OldKey), Assert.Single(keys));
        foreach (var name in KeyCluster.Names)
        {
            Assert.Equal(AuthKeyRules.FileMode, File.GetUnixFileMode(cluster.KeyFile(name)));
            Assert.False(
                File.Exists(cluster.KeyFile(name) + ".next") || File.Exists(cluster.KeyFile(name) + ".previous"),
                $"{name} keeps a key that is not in use"
            );
        }
    }

    /// <summary>Ends all daemons first, because they replace files of their spools at any time.</summary>
    private static void AssertSpools(KeyCluster cluster)
    {
        foreach (var name in KeyCluster.Names)
            cluster.Kill(name);
        foreach (var name in KeyCluster.Names)
        {
            var sample = File.ReadAllBytes(cluster.KeyFile(name)).AsSpan(0, 16).ToArray();
            foreach (var file in cluster.SpoolFiles(name))
                Assert.True(File.ReadAllBytes(file).AsSpan().IndexOf(sample) < 0, $"the key is in {file}");
        }
    }

    /// <summary>A node that starts with the old key is refused and named. With the new key file it joins
    /// again.</summary>
    private static async Task AssertOldKeyRefusedAsync(KeyCluster cluster, string leader, string victim)
    {
        var newKey = await File.ReadAllBytesAsync(cluster.KeyFile(victim), Test);
        cluster.Kill(victim);
        cluster.WriteKey(victim, cluster.OldKey);
        cluster.Start(victim);
        await cluster.UntilAsync(
            leader,
            "refusing the old key",
            s => s.Refused.Any(r => r.Node == victim && r.Reason.Contains("auth key", StringComparison.Ordinal)),
            Test
        );
        cluster.Kill(victim);
        cluster.WriteKey(victim, newKey);
        cluster.Start(victim);
        await cluster.UntilAsync(
            leader,
            "hearing it again",
            s => s.Nodes.Single(n => n.Name == victim).HeardMs < 2000,
            Test
        );
    }
}
