using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.Property.Tests.State.Replay;

/// <summary>The histories behind the samples of <c>testdata/replay</c>. They run only to write the samples.</summary>
internal static class SampleStories
{
    private const string Alerts = "mail:root";
    private const string Replication = "www";
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(60);
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly NodeId N4 = new("n4");

    public static SortedDictionary<string, Func<SampleLog>> All { get; } =
        new(StringComparer.Ordinal) { ["members.log"] = Members, ["pair.log"] = Pair };

    /// <summary>Four nodes: takeovers, failures, a node that leaves and returns, a lost spool, changed timing, a new
    /// key, and all events that only report something.</summary>
    private static SampleLog Members()
    {
        var world = new World(
            7,
            WorldCluster.Read(
                CanonicalText.Render(WorldCluster.Of(4))
                    + $"[CM_REPLICATION]\n{Replication}, ip:ip1, /srv/www, mirror\n[CM_ALERTS]\nmail, to=root\n"
            ),
            WorldRules.All
        );
        Settle(world);
        Tell(world);
        RotateKey(world);
        foreach (var command in new Command[] { new SetStandby(N2), new EnterMaintenance(), new LeaveMaintenance() })
        {
            Ask(world, command);
            world.RunFor(TimeSpan.FromSeconds(1));
        }
        Ask(world, new Activate(N2));
        Settle(world);
        var moved = new SlotId(new ResourceId(ResourceKind.Ip, "ip2"), N2);
        Ask(world, new RequestMove(moved, N1));
        Until(world, () => world.Truth.Slots[moved].Owner == N1);
        Ask(world, new RequestMove(moved, null));
        Settle(world);

        var (failing, stuck) = (moved.Resource, new SlotId(new ResourceId(ResourceKind.Application, "app2"), N2));
        world.Hosts[N2].Machine.Trouble(failing, ActionKind.Monitor, TimeSpan.FromSeconds(1));
        world.Hosts[N2].Disturb(failing);
        Until(world, () => !world.Truth.Slots[moved].Failures.IsEmpty);
        world.Hosts[N2].Machine.Trouble(stuck.Resource, ActionKind.Stop, TimeSpan.FromSeconds(20));
        Ask(world, new RequestMove(stuck, N1));
        Until(world, () => world.Truth.Slots[stuck].Phase == SlotPhase.Unknown);
        world.Hosts[N2].PowerOff(TimeSpan.FromSeconds(8));
        Until(world, () => world.Truth.Nodes[N2].Status == NodeStatus.Down);
        Ask(world, new ConfirmFenced(N2, "operator ada"));
        Until(world, () => world.Truth.Nodes[N2].Status == NodeStatus.Up);
        Ask(world, new RequestMove(stuck, null));
        foreach (var slot in world.Truth.Slots.Values.Where(s => !s.Failures.IsEmpty).ToArray())
            Ask(world, new ClearFailures(slot.Id));
        Settle(world);
        world.Hosts[N1].Pause(TimeSpan.FromSeconds(8));
        Until(world, () => world.Truth.Nodes[N1].Status == NodeStatus.Down);
        Until(world, () => world.Truth.Nodes[N1].Status == NodeStatus.Up && Site(world).Phase == SlotPhase.Started);
        // The home node waits for a copy of what another node has written.
        world.Log.Force(
            new SyncFinished(Replication, Site(world).Id, Site(world).Token, Site(world).Owner!.Value, N1, "3 files")
        );
        Settle(world);

        var without = world.Definition with
        {
            Nodes =
            [
                .. world
                    .Definition.Nodes.Where(n => n.Id != N4)
                    .Select(n => n with { Backups = [.. n.Backups.Where(b => b.Home != N4)] }),
            ],
        };
        Ask(world, WorldCluster.Configure(without));
        Until(world, () =>
        {
            // Under the first release, a node that had left could continue to lead.
            if (world.Log.Leader == N4)
                world.Log.LoseLeader();
            return !world.Truth.Nodes.ContainsKey(N4) && !world.Log.Members.ContainsKey(N4);
        });
        Ask(world, WorldCluster.Configure(WorldCluster.Faster(world.Definition)));
        Until(world, () =>
            world.Truth.Voters.Count == world.Log.Members.Count
            && world.Truth.Voters.Contains(N4)
            && world.Truth.FormerTiming is null
        );
        Settle(world);
        world.Hosts[N4].Wipe(TimeSpan.FromMilliseconds(100));
        Until(world, () => world.Truth.Nodes[N4].IsReplaced);
        Until(world, () => !world.Truth.Nodes[N4].IsReplaced && world.Truth.Voters.Contains(N4));
        Settle(world);
        return Of(world.Log);
    }

    /// <summary>Two nodes without a witness: one continues alone and the other returns. The log begins with the state
    /// of the generation.</summary>
    private static SampleLog Pair()
    {
        var world = new World(3, WorldCluster.WithArbitrator(WorldCluster.Of(2)), WorldRules.All);
        Until(world, () => world.IsSettled() && Pairs.IsArmed(world.Truth));
        world.Hosts[N1].PowerOff(TimeSpan.FromSeconds(20));
        Until(world, () => world.Truth.Pair is { IsSolo: true, IsTold: true });
        world.Log.Force(new QuorumSoloConfirmed(N1, "operator ada"));
        world.Log.Force(new QuorumConflict(N1, world.Truth.Pair!.Generation.Number, default));
        Until(world, () => world.IsSettled() && world.Truth.Pair is { IsSolo: false });
        world.Log.Force(new QuorumSoloDisarmed());
        Until(world, () => Pairs.IsArmed(world.Truth));
        Settle(world);
        return Of(world.Log);
    }

    /// <summary>Events that change little, and that do not come from the node cores.</summary>
    private static void Tell(World world)
    {
        var log = world.Log;
        var (self, wall) = (world.Truth.Nodes[N1], DateTimeOffset.UnixEpoch);
        log.Force(
            new AlertRaised(
                "node-down:n2",
                AlertStep.Opened,
                1,
                AlertSeverity.Critical,
                wall,
                "n2 is down",
                "it is silent",
                [Alerts],
                N1,
                self.Incarnation
            )
        );
        log.Force(new AlertFailed(Alerts, world.Truth.Version, N1, "no route to host", IsFinal: false));
        log.Force(new AlertSent("n2 is down", Alerts, world.Truth.Version, N1));
        log.Force(new AlertSilenced("n2", wall.AddHours(1), "operator ada"));
        log.Force(
            new AlertRaised(
                "node-down:n2",
                AlertStep.Recovered,
                2,
                AlertSeverity.Critical,
                wall,
                "n2 is up",
                "it is back",
                [Alerts],
                N1,
                self.Incarnation
            )
        );
        var jobs = world.Truth.Slots.Values.First(s => s.Id.Resource.Kind == ResourceKind.Cron && s.Owner == N1);
        log.Force(new CronMissed(jobs.Id, jobs.Token, self.Incarnation, wall, wall.AddMinutes(3), 3, "line 2"));
        log.Force(new CronInterrupted(jobs.Id, jobs.Token, N1, 1, "sh -c backup"));
        log.Force(new CronCaughtUp(jobs.Id, jobs.Token, N1, 1, "line 2: exit 0"));
        log.Force(new SyncFailed(Replication, Site(world).Id, Site(world).Token, N1, N2, "no route to host"));
        log.Force(new SuspicionClosed(N1));
        log.Force(new NodeLeft(N4));
    }

    /// <summary>The slot whose owner is the source of the replicated directory.</summary>
    private static SlotState Site(World world) =>
        world.Truth.Slots.Values.First(s => s.Id.Resource == new ResourceId(ResourceKind.Ip, "ip1"));

    private static void RotateKey(World world)
    {
        foreach (var step in new[] { KeyStep.AcceptBoth, KeyStep.SendNew, KeyStep.RetireOld, KeyStep.Done })
            world.Log.Force(new KeyRotationAdvanced(step, "5f70bf18", [.. world.Truth.Nodes.Keys]));
    }

    private static void Ask(World world, Command command) => world.Log.Ask(command);

    private static void Settle(World world) =>
        Until(world, () => world.IsSettled() && world.Truth.Nodes.Values.All(n => n.Status == NodeStatus.Up));

    private static void Until(World world, Func<bool> condition)
    {
        if (!world.RunUntil(condition, Soon))
            throw new InvalidOperationException($"{world.Violation}\n{world.Story}");
    }

    private static SampleLog Of(WorldLog log) =>
        SampleLog.Of(log.Base ?? ClusterState.Empty, Enumerable.Range(0, log.Count).Select(i => log[i]));
}
