using Drcm.Simulation.Cluster.Hosts;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.Simulation.Cluster.Roles;
using Drcm.Simulation.Cluster.SeveralSites;
using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Simulation.Cluster;

/// <summary>Everything that can happen to a cluster, by name. The weight is how often it happens in about a thousand
/// steps.</summary>
internal static class FaultVerbs
{
    public static SortedDictionary<
        string,
        (int Weight, int NumberMax, Action<World, WorldHost, FaultStep> Do)
    > All { get; } =
        new(StringComparer.Ordinal)
        {
            ["kill-daemon"] = (90, 3000, (_, h, s) => h.KillDaemon(s.Duration)),
            ["kill-at-work"] = (40, 3000, (w, h, s) =>
                (w.Hosts.Values.FirstOrDefault(o => o.HasDaemon && o.Machine.IsAtWork) ?? h).KillDaemon(s.Duration)
            ),
            ["kill-guard"] = (20, 300, (_, h, s) => h.Guard.Kill(s.Duration)),
            ["kill-both"] = (30, 2500, KillBoth),
            ["freeze-daemon"] = (70, 6000, (_, h, s) => h.Pause(s.Duration)),
            ["freeze-guard"] = (30, 6000, (_, h, s) => h.Guard.Freeze(s.Duration)),
            ["freeze-both"] = (40, 6000, FreezeBoth),
            ["freeze-host"] = (40, 6000, (_, h, s) => h.Freeze(s.Duration, clockStops: false)),
            ["stop-clock"] = (15, 6000, (_, h, s) => h.Freeze(s.Duration, clockStops: true)),
            ["power-off"] = (50, 6000, (_, h, s) => h.PowerOff(s.Duration)),
            ["reboot"] = (20, 800, (_, h, s) => h.PowerOff(s.Duration)),
            ["slow-boot"] = (10, 6000, (_, h, s) => h.BootTime = s.Duration),
            ["shutdown"] = (20, 3000, (_, h, s) => h.Shutdown(s.Duration)),
            ["shutdown-all"] = (5, 3000, ShutdownAll),
            ["clone"] = (0, 9000, (_, h, s) => h.Clone.Boot(h, s.Duration)),
            ["unplug"] = (0, 20000, (_, h, s) => h.Unplug(s.Duration)),
            ["ail"] = (0, 20000, (_, h, s) => h.Ail(s.Duration)),
            ["elect"] = (0, 1, WorldRole.Elect),
            ["try-election"] = (0, 1, WorldRole.Try),
            ["fail-fencing"] = (15, 6000, (w, _, s) => w.FenceFailsUntil = w.Now + s.Duration),
            ["confirm-down"] = (15, 1, ConfirmDown),
            ["full-run-dir"] = (15, 6000, (w, h, s) => h.TroubledUntil = w.Now + s.Duration),
            ["wipe"] = (10, 2000, Wipe),
            ["cut"] = (80, 6000, (w, h, s) => Cut(w, h, s, isOut: true, isIn: true)),
            ["cut-out"] = (50, 6000, (w, h, s) => Cut(w, h, s, isOut: true, isIn: false)),
            ["cut-in"] = (50, 6000, (w, h, s) => Cut(w, h, s, isOut: false, isIn: true)),
            ["split"] = (30, 6000, Split),
            ["loss"] = (40, 50, (w, _, s) => w.Network.Loss = s.Number),
            ["delay"] = (20, 700, (w, _, s) => w.Network.DelayMax = s.Number),
            ["isolate"] = (0, 9000, Isolate),
            ["cut-service"] = (0, 9000, (w, h, s) => w.Network.CutService(h.Id, s.Duration, isOut: true, isIn: true)),
            ["cut-service-out"] = (0, 9000, (w, h, s) =>
                w.Network.CutService(h.Id, s.Duration, isOut: true, isIn: false)
            ),
            ["cut-service-in"] = (0, 9000, (w, h, s) =>
                w.Network.CutService(h.Id, s.Duration, isOut: false, isIn: true)
            ),
            ["mend-service"] = (0, 1, (w, h, _) => w.Network.CutService(h.Id, TimeSpan.Zero, isOut: true, isIn: true)),
            ["stop-gateway"] = (0, 9000, (w, _, s) => w.Network.StopGateway(s.Duration)),
            ["mute"] = (0, 9000, (w, _, s) => w.Network.Mute(s.Duration)),
            ["no-probes"] = (0, 60000, (w, h, s) => w.Network.RefuseProbes(h.Id, s.Duration)),
            ["confirm-peer-down"] = (0, 1, (w, h, s) => h.ConfirmDown(s.Others[0])),
            ["await-proof"] = (0, 1, (w, h, s) => w.RunUntil(() => w.Network.HasSentWord(h.Id), s.Duration)),
            ["late-word"] = (0, 1, (w, h, _) => w.Network.RepeatWord(h.Id)),
            ["witness"] = (0, 1, (w, _, s) =>
                Ask(w, WorldCluster.Configure(s.Number == 0 ? WorldCluster.WithoutWitness(w.Definition) : w.Definition))
            ),
            ["serves-all"] = (0, 1, Expectations.ServesAll),
            ["all-served"] = (0, 1, Expectations.AllServed),
            ["nothing-moves"] = (0, 1, Expectations.NothingMoves),
            ["serves-nothing"] = (0, 1, Expectations.ServesNothing),
            ["cut-sites"] = (0, 1, (w, _, s) => SiteFaults.CutLink(w, s.Duration)),
            ["site-off"] = (0, 1, (w, h, s) => SiteFaults.PowerOff(w, h, s.Duration)),
            ["lose-site"] = (0, 1, SiteFaults.Lose),
            ["try-link"] = (0, 1, (w, _, s) => SiteFaults.TryLink(w, s)),
            ["a-site-serves"] = (0, 1, (w, _, _) => SiteFaults.ExpectService(w)),
            ["check-causes"] = (0, 1, CauseChecks.Run),
            ["check-outages"] = (0, 1, OutageTrial.Run),
            ["try-standby"] = (0, 1, PlannedWork.Try),
            ["try-move"] = (0, 50, PlannedWork.Try),
            ["try-loss"] = (0, 1, LossTrial.Run),
            ["try-remedies"] = (0, 1, RemedyTrial.Run),
            ["lose"] = (0, 1, (_, h, _) => h.Lose()),
            ["recover"] = (0, 1, LostMajority.Recover),
            ["rotate-key"] = (0, 1, (w, _, _) => w.RotateKey()),
            ["return"] = (0, 1, (_, h, _) => h.Return()),
            ["erase"] = (0, 1, LostMajority.Replace),
            ["upgrade"] = (0, 1, (_, h, _) => h.Install(FeatureLevel.Newest)),
            ["downgrade"] = (0, 1, (w, h, _) =>
                h.Install(
                    w.FirstLevel is > FeatureLevel.First and < FeatureLevel.Newest ? w.FirstLevel : FeatureLevel.First
                )
            ),
            ["wait"] = (0, 1, (_, _, _) => { }),
            ["mend"] = (80, 1, (w, _, _) => w.Network.Heal()),
            ["lose-leader"] = (40, 1, (w, _, _) => w.Log.LoseLeader()),
            ["slow-log"] = (15, 4000, (w, _, s) => w.Log.SlowUntil = w.Now + s.Duration),
            ["lag"] = (25, 6000, (w, h, s) => h.StandBehind(s.Duration)),
            ["hold"] = (0, 1, (w, h, _) => h.ReadMax = w.Log.Count),
            ["release"] = (0, 1, (_, h, _) => h.ReadMax = int.MaxValue),
            ["full-disk"] = (20, 5000, (w, h, s) => h.Disk.Fill(w.Now + s.Duration)),
            ["slow-disk"] = (20, 1200, (w, h, s) => h.Disk.SlowPromises(w.Now + (s.Duration * 3), s.Duration)),
            ["slow-flushes"] = (0, 2000, SickDisks.Slow),
            ["pause-disks"] = (0, 25000, SickDisks.Pause),
            ["fail-disks"] = (0, 25000, SickDisks.Fail),
            ["fail-start"] = (20, 5000, (w, h, s) => Trouble(w, h, s, ActionKind.Start)),
            ["fail-stop"] = (10, 3000, (w, h, s) => Trouble(w, h, s, ActionKind.Stop)),
            ["fail-monitor"] = (15, 5000, (w, h, s) => Trouble(w, h, s, ActionKind.Monitor)),
            ["end-program"] = (20, 50, (_, h, s) => h.Machine.EndProgram(s.Number)),
            ["slow-start"] = (20, 5000, (w, h, s) => h.Machine.SlowUntil = w.Now + s.Duration),
            ["set-clock"] = (20, 20000, (_, h, s) => h.SetWallClock(TimeSpan.FromMilliseconds(s.Number - 10000))),
            ["standby"] = (15, 1, (w, h, _) => Ask(w, new SetStandby(h.Id))),
            ["hand-over"] = (0, 1, (w, h, _) => Ask(w, new SetStandby(h.Id) { HandsOverVotes = true })),
            ["activate"] = (20, 1, (w, h, _) => Ask(w, new Activate(h.Id))),
            ["move"] = (40, 50, (w, h, s) => Ask(w, new RequestMove(SlotOf(w, s), h.Id))),
            ["unmove"] = (10, 50, (w, _, s) => Ask(w, new RequestMove(SlotOf(w, s), null))),
            ["stop"] = (15, 50, (w, _, s) => Ask(w, new SwitchSlot(SlotOf(w, s), SwitchKind.Stop))),
            ["start"] = (20, 50, (w, _, s) => Ask(w, new SwitchSlot(SlotOf(w, s), SwitchKind.Start))),
            ["restart"] = (15, 50, (w, _, s) => Ask(w, new SwitchSlot(SlotOf(w, s), SwitchKind.Restart))),
            ["clear"] = (10, 50, (w, _, s) => Ask(w, new ClearFailures(SlotOf(w, s)))),
            ["maintenance"] = (10, 1, (w, _, _) => Ask(w, new EnterMaintenance())),
            ["end-maintenance"] = (20, 1, (w, _, _) => Ask(w, new LeaveMaintenance())),
            ["maintain"] = (0, 1, (w, h, _) => Ask(w, new SwitchPartMaintenance([h.Id.Value], IsOn: true))),
            ["end-maintain"] = (0, 1, (w, h, _) => Ask(w, new SwitchPartMaintenance([h.Id.Value], IsOn: false))),
            ["apply"] = (30, 60, Apply),
            ["edit"] = (20, 60, Edit),
            ["change-row"] = (40, 60, (w, _, s) => Ask(w, WorldCluster.Configure(ChangedRows.Of(w.InForce, s.Number)))),
            ["rollback"] = (0, 1, (w, _, _) => Ask(w, WorldCluster.Configure(w.Definition))),
            ["change-database"] = (0, 3, (w, _, s) =>
                Ask(w, WorldCluster.Configure(DatabaseCluster.Changed(w.InForce, s.Number)))
            ),
            ["unlist"] = (0, 1, (w, h, _) => Ask(w, WorldCluster.Configure(DatabaseCluster.Unlisted(w.InForce, h.Id)))),
            ["remove-node"] = (0, 1, (w, h, _) =>
                Ask(w, WorldCluster.Configure(DatabaseCluster.Without(w.InForce, h.Id)))
            ),
            ["promote-by-hand"] = (0, 1, (w, h, _) => w.Database?.Operator.Promote(h)),
            ["stop-by-hand"] = (0, 1, (w, h, _) => w.Database?.Operator.Stop(h)),
            ["restore-by-hand"] = (0, 1, (w, h, _) => w.Database?.Operator.Restore(h)),
            ["accept-loss"] = (0, 1, (w, h, _) => w.Database?.Operator.AcceptLoss(h)),
            ["slow-copy"] = (0, 8000, (w, h, s) => w.Database?.Of(h.Id).SlowUntil = w.Now + s.Duration),
            ["fail-steps"] = (0, 8000, (w, h, s) => w.Database?.Of(h.Id).FlakyUntil = w.Now + s.Duration),
            ["backlog"] = (0, 8000, (w, h, s) => w.Database?.Of(h.Id).BacklogUntil = w.Now + s.Duration),
            ["hang-disk"] = (0, 8000, (w, h, s) => w.Database?.Of(h.Id).Hang(s.Duration)),
            ["die-slowly"] = (0, 8000, (w, h, s) => w.Database?.Of(h.Id).DieSlowly(s.Duration)),
            ["another-primary"] = (0, 1, OneDatabaseFault.ExpectAnotherPrimary),
            ["detach"] = (0, 8000, (w, h, s) => w.Drbd?.Of(h.Id)?.Detach(s.Duration)),
            ["stop-drbd"] = (0, 8000, (w, h, s) => w.Drbd?.Of(h.Id)?.Stop(s.Duration)),
            ["cut-drbd"] = (0, 8000, (w, _, s) => w.Drbd?.CutUntil = w.Now + s.Duration),
            ["busy-drbd"] = (0, 8000, (w, h, s) => w.Drbd?.Of(h.Id)?.Daemon.BusyUntil = w.Now + s.Duration),
            ["kill-handler"] = (0, 1, (w, h, _) => w.Drbd?.Of(h.Id)?.Daemon.KillHandler()),
            ["own-cable"] = (0, 1, (w, _, _) => w.Drbd?.HasOwnCable = true),
            ["reconnect-drbd"] = (0, 1, (w, _, _) => w.Drbd?.Operator.Reconnect()),
            ["accept-disk-loss"] = (0, 1, (w, h, _) => w.Drbd?.Operator.AcceptLoss(h)),
        };

    /// <summary>Faults of the connections between two nodes that may continue alone. Half of the steps of such a
    /// cluster are chosen from these.</summary>
    private static readonly (string Verb, int Weight)[] PairWeights =
    [
        ("isolate", 30),
        ("cut", 10),
        ("cut-in", 5),
        ("cut-out", 5),
        ("cut-service", 25),
        ("cut-service-out", 10),
        ("cut-service-in", 10),
        ("stop-gateway", 15),
        ("mute", 10),
        ("power-off", 10),
        ("mend", 20),
    ];

    private static int WeightSum { get; } = All.Values.Sum(v => v.Weight);

    public static FaultStep Random(SplitMix64 random, IReadOnlyList<NodeId> nodes, bool isPair = false)
    {
        if (isPair && random.Below(100) < 50)
            return RandomOfPair(random, nodes);
        var at = random.Below(WeightSum);
        var verb = All.First(v => (at -= v.Value.Weight) < 0);
        var others = nodes.Where(_ => random.Below(100) < 60).ToArray();
        return new FaultStep(
            TimeSpan.FromMilliseconds(20 + random.Below(800)),
            verb.Key,
            nodes[random.Below(nodes.Count)],
            others,
            1 + random.Below(verb.Value.NumberMax)
        );
    }

    /// <summary>Chooses a fault that mostly lasts long enough to be detected.</summary>
    private static FaultStep RandomOfPair(SplitMix64 random, IReadOnlyList<NodeId> nodes)
    {
        var at = random.Below(PairWeights.Sum(v => v.Weight));
        var verb = PairWeights.First(v => (at -= v.Weight) < 0).Verb;
        return new FaultStep(
            TimeSpan.FromMilliseconds(20 + random.Below(2500)),
            verb,
            nodes[random.Below(nodes.Count)],
            nodes,
            500 + random.Below(7000)
        );
    }

    public static void Do(World world, FaultStep step)
    {
        if (!world.Hosts.TryGetValue(step.Node, out var host))
            return;
        world.Say($"--- {step}");
        All[step.Verb].Do(world, host, step);
    }

    private static void KillBoth(World world, WorldHost host, FaultStep step)
    {
        host.Guard.Kill(step.Duration / 4);
        host.KillDaemon(step.Duration);
    }

    private static void FreezeBoth(World world, WorldHost host, FaultStep step)
    {
        host.Guard.Freeze(step.Duration);
        host.Pause(step.Duration);
    }

    /// <summary>Shuts all nodes down in order, as before a move of the rack. Each one is started again.</summary>
    private static void ShutdownAll(World world, WorldHost host, FaultStep step)
    {
        foreach (var each in world.Hosts.Values)
            each.Shutdown(step.Duration);
    }

    /// <summary>An operator confirms that the host is off. He never confirms this of a host that is on.</summary>
    private static void ConfirmDown(World world, WorldHost host, FaultStep step)
    {
        if (!host.IsOn)
            Ask(world, new ConfirmFenced(host.Id, "operator test"));
    }

    /// <summary>Spools are lost one at a time, and only while the remaining members are a majority: no log survives
    /// more than that.</summary>
    private static void Wipe(World world, WorldHost host, FaultStep step)
    {
        var isWhole = world.Hosts.Values.All(h => !world.Log.Members.ContainsKey(h.Id) || world.Log.IsMember(h));
        if (isWhole && world.Log.Members.Count > 2)
            host.Wipe(step.Duration);
    }

    private static void Cut(World world, WorldHost host, FaultStep step, bool isOut, bool isIn)
    {
        foreach (var other in step.Others.Where(o => o != host.Id))
        {
            if (isOut)
                world.Network.Cut(host.Id, other, step.Duration);
            if (isIn)
                world.Network.Cut(other, host.Id, step.Duration);
        }
    }

    /// <summary>Cuts the host off from both the cable and the service network.</summary>
    private static void Isolate(World world, WorldHost host, FaultStep step)
    {
        Cut(world, host, step, isOut: true, isIn: true);
        world.Network.CutService(host.Id, step.Duration, isOut: true, isIn: true);
    }

    /// <summary>Cuts the nodes that the step names as others off from the rest of the cluster.</summary>
    private static void Split(World world, WorldHost host, FaultStep step)
    {
        foreach (var one in step.Others)
        {
            foreach (var other in world.Hosts.Keys.Where(o => !step.Others.Contains(o)))
            {
                world.Network.Cut(one, other, step.Duration);
                world.Network.Cut(other, one, step.Duration);
            }
        }
    }

    /// <summary>On this host, actions of one kind fail for the resources whose home is one of the step's other
    /// nodes.</summary>
    private static void Trouble(World world, WorldHost host, FaultStep step, ActionKind kind)
    {
        foreach (var node in world.Definition.Nodes.Where(n => step.Others.Contains(n.Id)))
        {
            foreach (var resource in node.HomeResources)
                host.Machine.Trouble(resource, kind, step.Duration);
        }
    }

    private static SlotId SlotOf(World world, FaultStep step)
    {
        var slots = world.Truth.Slots;
        return slots.IsEmpty ? default : slots.Keys.ElementAt(step.Number % slots.Count);
    }

    private static void Ask(World world, Command command)
    {
        if (world.Log.Leader is { } leader)
            world.Hosts[leader].Submit(command);
    }

    /// <summary>Installs a changed cm.cfg on some nodes or on all of them, and restarts these.</summary>
    private static void Edit(World world, WorldHost host, FaultStep step)
    {
        var definition = ChangedRows.Of(world.InForce, step.Number);
        foreach (var each in world.Hosts.Values.Where(h => step.Number % 2 == 0 || step.Others.Contains(h.Id)))
            each.Edit(definition, step.Duration);
    }

    /// <summary>Applies a configuration with other voters, another timing or one resource less, depending on the step's
    /// number.</summary>
    private static void Apply(World world, WorldHost host, FaultStep step)
    {
        var definition = world.Definition;
        if (step.Number % 3 == 1)
            definition = WorldCluster.Faster(definition);
        if (step.Number % 3 == 2)
            definition = WorldCluster.Without(
                definition,
                definition.Resources[step.Number / 3 % definition.Resources.Length].Id
            );
        if (step.Number % 2 == 1 && step.Others.Count > 1)
            definition = WorldCluster.WithVoters(
                definition,
                [.. definition.Nodes.Where(n => n.IsWitness || step.Others.Contains(n.Id)).Select(n => n.Id.Value)]
            );
        Ask(world, WorldCluster.Configure(definition));
    }
}
