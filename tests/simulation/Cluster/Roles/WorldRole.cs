using Drcm.Simulation.Broken;
using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Simulation.Cluster.Roles;

/// <summary>A role that another program elects, and that moves, vanishes and doubles. The address and the crontab of n1
/// follow it.</summary>
internal static class WorldRole
{
    public const string Shape = "role";

    public const string Check = "check:primary";

    /// <summary>Results have settled if a leader has decided nothing for longer than a lost proposal takes.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(2);

    private static readonly ResourceId Address = new(ResourceKind.Ip, "ip1");

    /// <summary>Broken: the role counts as an ordinary check.</summary>
    public static DecisionRules Forgotten { get; } =
        new()
        {
            Decide = (state, command) =>
                Decider.Decide(state with { Definition = state.Definition is { } d ? WithoutRoles(d) : null }, command),
        };

    public static bool IsFollowedBy(ResourceId resource) => resource.Nickname is "ip1" or "cron1";

    public static ClusterDefinition Cluster(int nodes)
    {
        var plain = WorldCluster.Of(nodes);
        var check = WorldCluster.WithCheck(plain).Checks[0] with { Nickname = "primary", IsRole = true };
        return plain with
        {
            Checks = [check],
            Resources = [.. plain.Resources.Select(r => IsFollowedBy(r.Id) ? r with { Checks = check.Nickname } : r)],
        };
    }

    /// <summary>Elections in a calm cluster, each with a test of its result, and then among the story's
    /// faults.</summary>
    public static ClusterStory Among(ClusterStory story)
    {
        var random = new SplitMix64(story.Seed ^ 0x510E527F);
        NodeId[] all = [.. Enumerable.Range(1, story.Nodes).Select(n => new NodeId($"n{n}"))];
        var steps = story.Steps.Where(step => step.Verb is not ("ail" or "edit" or "change-row" or "apply")).ToList();
        for (var count = random.Between(3, 12); count > 0; count--)
            steps.Insert(random.Below(steps.Count + 1), Election("elect"));
        steps.InsertRange(0, Enumerable.Range(0, 8).Select(_ => Election("try-election")));
        return story with { Shape = Shape, Steps = steps };

        FaultStep Election(string verb) =>
            new(
                TimeSpan.FromMilliseconds(random.Below(800)),
                verb,
                all[0],
                [.. Enumerable.Range(0, random.Below(4) is var n and < 3 ? n : 1).Select(_ => Any()).Distinct()],
                1
            );

        NodeId Any() => all[random.Below(all.Length)];
    }

    /// <summary>From now on, the nodes in <see cref="FaultStep.Others"/> have the role.</summary>
    public static void Elect(World world, WorldHost host, FaultStep step)
    {
        foreach (var each in world.Hosts.Values)
            each.SetRole(step.Others.Contains(each.Id));
    }

    /// <summary>Ends a split brain, or the time without a holder.</summary>
    public static void ElectOne(World world)
    {
        var winner = world.Hosts.Values.FirstOrDefault(host => host.HasRole) ?? world.Hosts.Values[^1];
        foreach (var each in world.Hosts.Values)
            each.SetRole(each == winner);
    }

    /// <summary>An election in a calm cluster. The address goes to a single holder, stays on its host if that is one of
    /// several, and otherwise ends. Only the first case is healthy.</summary>
    public static void Try(World world, WorldHost host, FaultStep step)
    {
        var before = Serving(world);
        var expected = step.Others.Count == 1 ? step.Others : [.. before.Intersect(step.Others)];
        Elect(world, host, step);
        // Even a calm log loses its leader now and then.
        var changedAt = (Time: world.Now, world.Truth.Version);
        world.RunUntil(
            () =>
            {
                if (world.Log.Leader is null || world.Truth.Version != changedAt.Version)
                    changedAt = (world.Now, world.Truth.Version);
                return world.Now - changedAt.Time > SettlingTime;
            },
            SettlingTime * 10
        );
        var now = Serving(world);
        // The nodes report one after the other, so one of several holders may have been alone for a moment.
        var isOneOfSeveral =
            expected.Count == 0 && step.Others.Count > 1 && now is [var one] && step.Others.Contains(one);
        if (!now.SequenceEqual(expected) && !isOneOfSeveral)
            world.Fail($"the role is on [{Words.List([.. step.Others])}], and {Address} on [{Words.List(now)}]");
        var level = step.Others.Count == 1 ? HealthLevel.Good : HealthLevel.Critical;
        foreach (var status in world.Statements?.All() ?? [])
            world.Statements!.Expect(Health.Of(status).Level == level, "role", status, $"that is not {level}");
    }

    private static NodeId[] Serving(World world)
    {
        var address = Topology.Of(world.InForce).Resources[Address];
        return [.. world.Hosts.Values.Where(host => host.IsActive(address)).Select(host => host.Id)];
    }

    private static ClusterDefinition WithoutRoles(ClusterDefinition definition) =>
        definition with
        {
            Checks = [.. definition.Checks.Select(check => check with { IsRole = false })],
        };
}
