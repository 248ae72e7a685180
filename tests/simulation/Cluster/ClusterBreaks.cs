using Drcm.Simulation.Broken;
using Drcm.Simulation.Cluster.Directories;
using Drcm.Simulation.Cluster.Drbd;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.Simulation.Cluster.Roles;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster;

/// <summary>Clusters that misbehave on purpose: each must be caught, or the simulation proves nothing.</summary>
internal static class ClusterBreaks
{
    private const int SeedsMax = 5000;

    private static WorldRules WithoutGuard => WorldRules.All with { HasGuard = false };

    private static WorldRules KeptByTheLeader => WithoutGuard with { Decisions = LyingLeaders.LeavesApplications };

    private static WorldRules WithoutCronExec => WorldRules.All with { HasCronExec = false };

    /// <summary>One late acknowledgement is enough for a lease. Otherwise a message that is read before the release
    /// would do no harm.</summary>
    private static WorldRules EasyLease =>
        WorldRules.All with
        {
            Protocol = ProtocolRules.All with { LeaseFromSendTime = false, MajorityLease = false },
        };

    private static WorldRules WithoutOwnPause =>
        WorldRules.All with
        {
            Protocol = ProtocolRules.All with { OwnPauseRestartsCounts = false },
        };

    private static WorldRules CableAlone => WorldRules.All with { AnswersForCable = false };

    private static WorldRules WithoutTimerAndGate => WorldRules.All with { HasDeadlineTimer = false, HasGate = false };

    public static SortedDictionary<string, ClusterBreak> All { get; } =
        new(StringComparer.Ordinal)
        {
            ["no-guard"] = new(WorldRules.All with { HasGuard = false }) { Story = "no-guard" },
            ["guard-does-not-kill-the-daemon"] = new(
                WithoutTimerAndGate with
                {
                    Guard = GuardRules.All with { KillsDaemonFirst = false },
                }
            )
            {
                Story = "frozen-daemon",
                Behind = WithoutTimerAndGate,
            },
            ["guard-does-not-kill-starts"] = new(
                WorldRules.All with
                {
                    Guard = GuardRules.All with { KillsStarts = false },
                },
                14
            )
            {
                Story = "slow-start",
            },
            ["guard-does-not-release"] = new(WorldRules.All with { Guard = GuardRules.All with { Releases = false } })
            {
                Story = "no-guard",
            },
            ["no-gate"] = new(WorldRules.All with { HasGate = false }, 18),
            ["no-deadline-timer"] = new(WithoutTimerAndGate, 19)
            {
                Story = "no-deadline-timer",
                Behind = WorldRules.All with { HasGate = false },
            },
            ["no-cron-exec"] = new(WithoutCronExec, 12),
            ["wall-clock"] = new(WorldRules.All with { IsMonotonic = false }) { Story = "clock-set-back" },
            ["snapshot-forgets-revokes"] = new(WorldRules.All with { Snapshot = ForgetsRevokes }, 2),
            ["starts-without-a-lease"] = Of(ReconcilerRules.All with { StartsUnderLease = false }, 1),
            ["keeps-without-a-lease"] = new(
                WithoutGuard with
                {
                    Reconciler = ReconcilerRules.All with { ReleasesAtLeaseEnd = false },
                }
            )
            {
                Story = "cut-off",
                Behind = WithoutGuard,
            },
            ["not-introduced"] = Of(ReconcilerRules.All with { IntroducesFirst = false }, 66),
            ["starts-without-a-guard"] = new(
                WorldRules.All with
                {
                    Reconciler = ReconcilerRules.All with { StartsUnderGuard = false },
                }
            )
            {
                Story = "guard-gone",
            },
            ["stopped-is-not-final"] = new(
                WorldRules.All with
                {
                    Reconciler = ReconcilerRules.All with { StoppedIsFinal = false },
                }
            )
            {
                Story = "short-cut",
            },
            ["stops-by-the-new-row"] = new(
                WorldRules.All with
                {
                    Reconciler = ReconcilerRules.All with { StopsByTheStart = false },
                }
            )
            {
                Story = "row-changed",
            },
            ["begins-beside-what-is-left"] = new(WorldRules.All with { EndsUnfinished = false }, 3)
            {
                Story = "killed-at-work",
            },
            ["group-out-of-order"] = Of(ReconcilerRules.All with { KeepsOrder = false }, 2),
            ["group-on-two-nodes"] = new(WorldRules.All with { Decisions = WrongTransitions.ForgetGroups }, 4),
            ["neighbours-tied-together"] = new(WorldRules.All with { Decisions = WrongTransitions.TieNeighbours }, 5),
            ["comes-before-what-it-needs"] = new(WorldRules.All with { Decisions = WrongTransitions.ForgetNeeds }, 5),
            ["stays-without-the-role"] = new(WorldRules.All with { Decisions = WorldRole.Forgotten })
            {
                Random = new() { HasRole = true },
            },
            ["stopped-before-it-is"] = Of(ReconcilerRules.All with { ReportsAfterStop = false }, 3),
            ["leader-alone-declares-death"] = new(WorldRules.All with { Decisions = LyingLeaders.DeclaresDeathAlone })
            {
                Story = "leader-alone-declares-death",
            },
            ["start-before-stop-is-confirmed"] = new(
                WorldRules.All with
                {
                    Decisions = LyingLeaders.TakesRevokedForStopped,
                }
            )
            {
                Story = "start-before-stop-is-confirmed",
            },
            ["lease-longer-than-d"] = Of(ProtocolRules.All with { LeaseFits = false }, "cut-off"),
            ["lease-of-one-voter"] = Of(ProtocolRules.All with { MajorityLease = false }, "cut-off"),
            ["lease-from-arrival"] = Of(ProtocolRules.All with { LeaseFromSendTime = false }, "lease-from-arrival", 5),
            ["acknowledges-the-expired"] = Of(
                ProtocolRules.All with
                {
                    ExpiryWithholds = false,
                },
                "acknowledges-the-expired",
                5
            ),
            ["lag-expired-at-once"] = Of(ProtocolRules.All with { LagSafe = false }, "lag"),
            ["promise-not-kept"] = Of(ProtocolRules.All with { PromiseKept = false }, "promise-not-kept", 5),
            ["promise-per-incarnation"] = Of(
                ProtocolRules.All with
                {
                    PromisePerNode = false,
                },
                "promise-per-incarnation",
                5
            ),
            ["readmits-holders"] = Of(LyingLeaders.ReadmitsHolders, "back-and-still-holding"),
            ["every-start-is-a-boot"] = Of(WrongTransitions.EveryStartIsABoot, "started-again-while-stopping"),
            ["replaced-spool-votes"] = new(WorldRules.All with { TellsSpools = false }, 5) { Story = "spool-lost" },
            ["removed-at-once"] = Of(WrongTransitions.RemovesAtOnce, "removed-and-back"),
            ["keeps-in-maintenance"] = new(
                WithoutGuard with
                {
                    Reconciler = ReconcilerRules.All with { ReleasesInMaintenance = false },
                }
            )
            {
                Story = "cut-off-in-maintenance",
                Behind = WithoutGuard,
            },
            ["moves-what-is-in-maintenance"] = Of(WrongTransitions.ForgetMaintenance, "node-in-maintenance"),
            ["keeps-what-is-exclusive"] = new(
                KeptByTheLeader with
                {
                    Reconciler = ReconcilerRules.All with { KeepsNothingExclusive = false },
                }
            )
            {
                Story = "shut-down-for-a-minute",
                Behind = KeptByTheLeader,
            },
            ["release-budget-not-awaited"] = Of(WrongTransitions.FreesAtDeath, "stop-fails"),
            ["host-not-ended"] = new(WorldRules.All with { Guard = GuardRules.All with { EndsHost = false } })
            {
                Story = "stop-fails",
            },
            ["features-before-all-know-them"] = Of(LyingLeaders.EnablesFeaturesAlone, "half-upgraded"),
            ["takes-over-from-the-original"] = Of(LyingLeaders.OverlooksOriginals, "half-migrated"),
            ["agent-lies-to-a-pair"] = new(WorldRules.All with { AgentsAreTrue = false }) { Story = "solo-fenced" },
            ["agent-lies"] = new(WorldRules.All with { AgentsAreTrue = false }) { Story = "fenced" },
            ["asks-before-it-releases"] = new(
                EasyLease with
                {
                    Reconciler = ReconcilerRules.All with { ReleasesAfterPause = false },
                }
            )
            {
                Story = "own-pause",
                Behind = EasyLease,
            },
            ["not-swept-at-boot"] = new(WithoutCronExec with { SweepsAtBoot = false })
            {
                Story = "power-lost",
                Behind = WithoutCronExec,
            },
            ["returned-hosts-not-refused"] = Of(
                ProtocolRules.All with
                {
                    DiscardedRefused = false,
                },
                "lost-and-returned"
            ),
            ["solo-without-an-arbitrator"] = Of(SoloRules.All with { ArbitratorCounts = false }, "solo-isolated"),
            ["solo-though-the-peer-answers"] = Of(SoloRules.All with { PeerAnswerCounts = false }, "solo-muted"),
            ["solo-by-a-probe-that-proves-nothing"] = Of(SoloRules.All with { ProbeIsProven = false }, "solo-unproven"),
            ["solo-by-a-probe-of-the-cable"] = new(
                CableAlone with
                {
                    Solo = SoloRules.All with { ProofIsOfTheWay = false },
                }
            )
            {
                Story = "solo-cable-alone",
                Behind = CableAlone,
            },
            ["solo-sample-from-arrival"] = Of(SoloRules.All with { FromSendTime = false }, "solo-from-arrival"),
            ["solo-lapsed-lease-renewed"] = Of(SoloRules.All with { LapsedStaysLapsed = false }, "solo-lapsed"),
            ["solo-at-the-first-sample"] = Of(SoloRules.All with { FullSilence = false }, "solo-expired-before"),
            ["solo-over-a-pause"] = new(WithoutOwnPause with { Solo = SoloRules.All with { OwnGapEndsRow = false } })
            {
                Story = "solo-own-gap",
                Behind = WithoutOwnPause,
            },
            ["solo-at-the-flush"] = Of(SoloRules.All with { OneMoreSample = false }, "solo-slow-flush"),
            ["solo-by-an-old-word"] = Of(SoloRules.All with { WordEndsAtVoice = false }, "solo-old-word"),
            ["solo-by-the-word-of-an-earlier-run"] = Of(
                SoloRules.All with
                {
                    WordOfNewestRun = false,
                },
                "solo-late-word"
            ),
            ["guard-speaks-for-a-living-daemon"] = new(WorldRules.All with { GuardSpeaksForTheDeadAlone = false })
            {
                Story = "solo-late-word",
            },
            ["solo-from-an-old-state"] = Of(
                SoloRules.All with
                {
                    LastAliveOnly = false,
                    ProbeIsProven = false,
                },
                "solo-cold-start"
            ) with
            {
                Behind = WorldRules.All with { Solo = SoloRules.All with { ProbeIsProven = false } },
            },
            ["never-gives-up"] = Of(SoloRules.All with { GivesUp = false }, "pair-disk-hangs"),
            ["never-gives-up-after-errors"] = Of(SoloRules.All with { GivesUp = false }, "pair-disk-fails"),
            ["gives-up-to-a-paused-disk"] = Of(SoloRules.All with { PeerMustWrite = false }, "pair-disks-pause"),
            ["gives-up-without-an-heir"] = Of(SoloRules.All with { NeedsAnHeir = false }, "pair-without-an-heir"),
            ["continues-after-its-proof"] = Of(SoloRules.All with { ProofEndsTheRun = false }, "pair-proof-is-final"),
            ["boots-beside-the-address"] = Of(SoloRules.All with { AsksFloatingAddresses = false }, "boots-alone"),
            ["trusts-a-proof-across-a-boot"] = Of(
                SoloRules.All with
                {
                    ProofNeedsArbitrator = false,
                },
                "boots-after-its-proof"
            ),
            ["bad-disk-costs-the-lease"] = Of(ProtocolRules.All with { BadDiskMayLag = false }, "disks-pause"),
            ["bad-disk-ignores-orders"] = Of(
                ProtocolRules.All with
                {
                    LagsOnlyWithoutOrders = false,
                },
                "order-to-a-hung-disk"
            ),
            ["disks-not-tested"] = new(WorldRules.All with { TestsDisks = false })
            {
                Story = "start-beside-a-hung-disk",
            },
            ["locked-out-by-a-clone"] = Of(ProtocolRules.All with { OutlivesClone = false }, "clone-has-gone"),
            ["watched-without-the-arbitrator"] = Of(SoloRules.All with { SilenceIsAGap = false }, "solo-both"),
            ["watched-across-a-restart"] = Of(SoloRules.All with { RestartIsAGap = false }, "solo-confirmed-late"),
            ["solo-follows-before-it-has-released"] = Of(
                ProtocolRules.All with
                {
                    StepsDownFirst = false,
                },
                "solo-both"
            ),
            ["any-timeline-counts"] = new(OldDatabaseRules.AnyTimelineCounts) { Story = "promoted-by-hand" },
            ["report-waits-for-disk"] = OfDatabase(OldDatabaseRules.ReportWaitsForDisk, 13),
            ["dying-primary-loses-replicas"] = OfDatabase(OldDatabaseRules.DyingPrimaryLosesReplicas, 37),
            ["backlog-is-promoted"] = OfDatabase(OldDatabaseRules.BacklogIsPromoted, 45),
            ["former-data-are-deleted"] = OfDatabase(OldDatabaseRules.FormerDataAreDeleted, 823),
            ["alone-without-doubt"] = new(OldDatabaseRules.AloneWithoutDoubt) { Story = "database-both-alone" },
            ["recovery-keeps-successors"] = new(OldDatabaseRules.RecoveryKeepsSuccessors)
            {
                Story = "recovered-with-an-old-log",
            },
            ["recovery-trusts-last-primary"] = new(OldDatabaseRules.RecoveryTrustsLastPrimary)
            {
                Story = "recovered-on-a-former-primary",
            },
            ["discarded-host-serves"] = new(OldDatabaseRules.DiscardedHostServes, 79)
            {
                Story = "the-lost-primary-returns",
            },
            ["loss-keeps-generation"] = new(OldDatabaseRules.LossKeepsGeneration)
            {
                Story = "pair-the-host-that-was-given-up-returns",
            },
            ["older-history-decides"] = new(OldDatabaseRules.OlderHistoryDecides, 2686)
            {
                Story = "pair-loss-in-the-older-history",
            },
            ["cut-off-primary-serves"] = new(OldDatabaseRules.CutOffPrimaryServes) { Story = "primary-cut-off" },
            ["guard-leaves-primary"] = new(WorldRules.All with { GuardEndsPrimary = false })
            {
                Story = "primary-without-daemon",
            },
            ["primary-ends-with-lease"] = new(WorldRules.All with { ProbesStandbys = false })
            {
                Story = "primary-without-quorum",
            },
            ["starts-on-any-copy"] = new(WorldRules.All with { Decisions = WrongTransitions.ForgetCopies }, 1)
            {
                Random = new() { HasDirectory = true },
            },
            ["push-keeps-nothing"] = new DirectoryRules { Keeps = false }.CaughtFrom(1),
            ["line-survives-a-boot"] = new DirectoryRules { BootEndsLine = false }.CaughtFrom(3),
            ["line-survives-a-takeover"] = new DirectoryRules { TakeoverEndsLine = false }.CaughtFrom(22),
            ["line-precedes-the-last-push"] = new DirectoryRules { AwaitsLastPush = false }.CaughtBy(
                "last-push-is-interrupted"
            ),
            ["last-push-is-the-last-write"] = new DirectoryRules { ChecksChangeTimes = false }.CaughtFrom(1),
            ["only-the-first-push-keeps"] = new DirectoryRules { KeepsBeforeAccepting = false }.CaughtBy(
                "first-push-is-interrupted"
            ),
            ["kept-files-are-not-flushed"] = new DirectoryRules { FlushesKeptFiles = false }.CaughtBy(
                "power-cut-after-the-keeping"
            ),
            ["copy-keeps-no-leftovers"] = new DirectoryRules { KeepsLeftovers = false }.CaughtBy(
                "copy-leaves-a-file-behind"
            ),
            ["only-the-handler-tells"] = new(OldDiskRules.OnlyTheHandlerTells)
            {
                Story = "disk-of-the-secondary-fails",
            },
            ["own-copy-is-the-newest"] = new(OldDiskRules.OwnCopyIsTheNewest) { Story = "disk-of-the-primary-fails" },
            ["look-is-used-again"] = new(OldDiskRules.LookIsUsedAgain) { Story = "disk-is-busy" },
            ["doubt-ends-with-solo"] = new(OldDiskRules.DoubtEndsWithSolo) { Story = "disk-both-alone" },
            ["recovery-trusts-its-log"] = new(OldDiskRules.RecoveryTrustsItsLog)
            {
                Story = "disk-recovered-with-an-old-log",
            },
        };

    /// <summary>Runs the variant's own story, or random stories from its known seed on, until there is a
    /// violation.</summary>
    /// <returns>The first run with a violation; null: there was none.</returns>
    public static ClusterRun? Catch(string name, int runsMax, out int runs)
    {
        var broken = All[name];
        for (runs = 1; runs <= runsMax; runs++)
        {
            var story = broken.Story is { } directed
                ? ClusterBreak.StoryOf(directed) with
                {
                    Seed = broken.Seed + (ulong)runs - 1,
                }
                : broken.Random.StoryOf(broken.Seed + (ulong)runs - 1);
            var run = new ClusterRun(story, broken.Rules).Run(mustSettle: false);
            if (run.Violation.Length > 0)
                return run;
        }
        runs--;
        return null;
    }

    /// <summary>Runs the chosen broken variant, or each one, until its first violation.</summary>
    /// <returns>0: every variant was caught. 1: at least one was not.</returns>
    public static int CatchAll(ClusterOptions options)
    {
        string[] names = options.Break == "all" ? [.. All.Keys] : [options.Break!];
        var missed = 0;
        var sync = new Lock();
        var most = options.Last == 0 ? SeedsMax : (int)(options.Last - options.First + 1);
        Parallel.ForEach(names, new ParallelOptions { MaxDegreeOfParallelism = options.Parallel }, name =>
        {
            var caught = Catch(name, most, out var runs);
            lock (sync)
            {
                missed += caught is null ? 1 : 0;
                Console.WriteLine(
                    caught is null
                        ? $"cluster: {name}: NOT CAUGHT in {runs} runs"
                        : $"cluster: {name}: caught in {runs} runs, seed {caught.Story.Seed}: {caught.Violation}"
                );
            }
        });
        return missed == 0 ? 0 : 1;
    }

    private static ClusterBreak OfDatabase(WorldRules rules, ulong seed) =>
        new(rules, seed) { Random = new() { HasDatabase = true } };

    private static ClusterBreak Of(ReconcilerRules rules, ulong seed) =>
        new(WorldRules.All with { Reconciler = rules }, seed);

    private static ClusterBreak Of(DecisionRules rules, string story) =>
        new(WorldRules.All with { Decisions = rules }) { Story = story };

    private static ClusterBreak Of(ProtocolRules rules, string story, ulong seed = 1) =>
        new(WorldRules.All with { Protocol = rules }, seed) { Story = story };

    private static ClusterBreak Of(SoloRules rules, string story) =>
        new(WorldRules.All with { Solo = rules }) { Story = story };

    private static ClusterState ForgetsRevokes(ClusterState before, ClusterState restored) =>
        restored with
        {
            Slots = restored.Slots.SetItems(
                restored
                    .Slots.Values.Where(s => s.Phase == SlotPhase.Revoked)
                    .Select(s => KeyValuePair.Create(s.Id, s with { Phase = SlotPhase.Started }))
            ),
        };
}
