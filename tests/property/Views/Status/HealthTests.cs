using Drcm.Cli.Watching.Status;
using Drcm.Property.Tests.Configuration;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.StateMachine.Views.Text;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>What operators see of a node's protection and of its problems.</summary>
public sealed partial class HealthTests
{
    private static readonly ClusterStatus Good = new(
        DateTimeOffset.UnixEpoch,
        new ClusterLine(
            "n1",
            "2.0.0",
            HasQuorum: true,
            "n1",
            3,
            0,
            57,
            "abc",
            ConfigMatches: true,
            InMaintenance: false,
            940,
            1500
        ),
        [Node("n1"), Node("n2")],
        [],
        []
    )
    {
        Protection = [.. Enum.GetValues<Protector>().Select(ProtectionLine.InForce)],
    };

    [Fact]
    public void Of_EverythingInForce_IsGoodAndSaysNothingElse()
    {
        var health = Health.Of(Good);

        Assert.Equal(HealthLevel.Good, health.Level);
        Assert.Equal("Healthy: 2 nodes up, 0 resources running at home.", Assert.Single(health.Sentences));
    }

    [Theory]
    [InlineData(HostFaultKind.Edit, true)]
    [InlineData(HostFaultKind.Unwritten, false)]
    public void Of_FileDiffers_AdvisesToApplyOnlyAnEdit(HostFaultKind kind, bool isAdvised)
    {
        var status = Good with
        {
            Nodes = [Node("n1"), Node("n2") with { ConfigMatches = false }],
            Unfit = [new UnfitLine("n2", new HostFault(kind).ToString(), "why", default, [])],
        };

        var health = Health.Of(status);

        Assert.Equal(HealthLevel.Degraded, health.Level);
        Assert.Equal(isAdvised, health.Sentences.Any(s => s.Contains("config apply", StringComparison.Ordinal)));
    }

    [Fact]
    public void Of_NodeWasDownDuringAnApply_IsNotBlamedForAnEdit()
    {
        var down = Node("n2") with { Status = NodeStatus.Down, ConfigMatches = false };

        var health = Health.Of(Good with { Nodes = [Node("n1"), down] });

        Assert.Contains(health.Findings, f => f.Code == "node-down");
        Assert.DoesNotContain(health.Findings, f => f.Code == "file-differs");
    }

    [Fact]
    public void About_OneNodeIsDown_OnlyThatNodeHasAFindingWithItsRemedy()
    {
        var status = Good with { Nodes = [Node("n1"), Node("n2") with { Status = NodeStatus.Down }] };

        var finding = Assert.Single(Health.About(status, "n2"));

        Assert.Equal(
            (
                HealthLevel.Degraded,
                "node-down",
                "1 node down: n2",
                "start its host and drcmd there, or repair the network"
            ),
            (finding.Severity, finding.Code, finding.Sentence, finding.Remedy)
        );
        Assert.Equal("1 node down: n2; start its host and drcmd there, or repair the network.", finding.Text);
        Assert.Empty(Health.About(status, "n1"));
    }

    [Theory]
    [InlineData(StandbyKind.Shutdown, "1 node down: n2; drcmd was stopped there, so start it again.")]
    [InlineData(StandbyKind.Operator, "1 node down: n2; start drcmd there, and first the host if that is off.")]
    public void Of_OneNodeLeftInOrderAndOneDied_EachHasItsOwnRemedy(StandbyKind standby, string sentence)
    {
        var status = Good with
        {
            Nodes =
            [
                Node("n1"),
                Node("n2") with
                {
                    Status = NodeStatus.Down,
                    Standby = standby,
                },
                Node("n3") with
                {
                    Status = NodeStatus.Down,
                },
            ],
        };

        Assert.Equal(
            [sentence, "1 node down: n3; start its host and drcmd there, or repair the network."],
            Health.Of(status).Findings.Where(f => f.Code == "node-down").Select(f => f.Text)
        );
    }

    [Theory]
    [InlineData(NodeStatus.Down, "1 node down: n2; start its host and drcmd there, or repair the network.")]
    [InlineData(NodeStatus.Pending, "1 node not yet up: n2; start drcmd there.")]
    [InlineData(
        NodeStatus.Up,
        "n2 is catching up; wait: a node counts for the quorum when it has copied the cluster's history."
    )]
    public void Of_NodeLacksItsVote_SaysOnlyWhatHasToHappenNext(NodeStatus state, string sentence)
    {
        var status = Good with
        {
            Nodes = [Node("n1"), Node("n2") with { Status = state, IsVoter = false, ShallVote = true }],
        };

        Assert.Equal(sentence, Assert.Single(Health.Of(status).Sentences));
    }

    [Fact]
    public void Margin_NodeOfAPairIsAlone_CountsNeitherVotersNorGenerations()
    {
        var pair = new PairLine(3, "n1", IsAlone: true, MayGoAlone: true, "192.0.2.254");

        Assert.Equal(
            "n1 continues alone while it reaches 192.0.2.254; it must not fail before the other node is back",
            StatusTables.Margin(Good with { Cluster = Good.Cluster with { Pair = pair } })
        );
    }

    [Fact]
    public void Margin_NodeReachesNoMajority_PromisesNothingByTheLog()
    {
        Assert.Equal(
            "2 of 2 voters are up: neither may fail; a small third machine with witness = 1 changes that",
            StatusTables.Margin(Good)
        );
        var witnessed = Good with { Nodes = [Node("n1"), Node("n2") with { IsWitness = true }] };
        Assert.Equal("2 of 2 voters are up: no other one may fail now", StatusTables.Margin(witnessed));
        Assert.Equal(
            "2 of 2 voters are up, but n1 has no quorum, so it starts nothing",
            StatusTables.Margin(Good with { Cluster = Good.Cluster with { HasQuorum = false } })
        );
    }

    [Theory]
    [InlineData(Protector.Guard, "n1 is not guarded: because; do that.")]
    [InlineData(
        Protector.Gate,
        "n1 has no kernel gate, so a frozen drcmd with a frozen guard is not covered: because; do that."
    )]
    [InlineData(
        Protector.SelfFence,
        "n1 cannot reset itself, so resources that rely on that are not started there: because; do that."
    )]
    public void Of_ProtectionMissing_IsDegradedAndNamesItAndTheRemedy(Protector by, string sentence)
    {
        var health = Health.Of(With(ProtectionLine.Missing(by, "because", "do that")));

        Assert.Equal(HealthLevel.Degraded, health.Level);
        Assert.Equal(sentence, Assert.Single(health.Sentences));
    }

    [Fact]
    public void Summary_WithoutAQuorum_CountsNothing() =>
        Assert.Equal(
            "CRITICAL: no quorum, so n1 does not know which nodes are up and what they run",
            Health.Summary(Good with { Cluster = Good.Cluster with { HasQuorum = false } })
        );

    [Fact]
    public void Of_ARecoveredCluster_NamesTheLostHostsAndWhatToDoWithThem()
    {
        var lost = Good with
        {
            Nodes = [Node("n1"), Node("n2") with { Status = NodeStatus.Down, IsVoter = false, ShallVote = true }],
            Recovery = new RecoveryLine(
                1,
                "n1",
                DateTimeOffset.UnixEpoch,
                "operator ada",
                IsLeftBehind: false,
                [new MissingNode("n2", 20)],
                "/var/spool/drcm"
            ),
        };

        Assert.Equal(
            "The cluster was recovered without n2: keep the old hosts off the network until their spool is erased "
                + "(/var/spool/drcm); then they join as new nodes. n2 is back with the old spool, and refused.",
            Assert.Single(Health.Of(lost).Sentences)
        );
    }

    [Fact]
    public void Of_NodeIsDownBecauseOfARefusal_DoesNotAdviseToStartIt()
    {
        var status = Good with
        {
            Nodes = [Node("n1"), Node("n2") with { Status = NodeStatus.Down }],
            Refused = [new("192.0.2.2", "n2", "the auth keys differ", 0)],
        };

        var finding = Health.Of(status).Findings.Single(f => f.Code == "node-down");

        Assert.EndsWith("were refused: the auth keys differ.", finding.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_NoQuorumBecauseOfARefusal_AdvisesNoRecovery()
    {
        var alone = Good with
        {
            Cluster = Good.Cluster with { HasQuorum = false, LeaseRemainingMs = 0 },
            Nodes = [],
            Refused = [new("192.0.2.2", "n2", "the auth keys differ", 0)],
        };

        var finding = Health.Of(alone).Findings.Single(f => f.Code == "no-quorum");

        Assert.EndsWith(
            "n2 runs, but there is no connection: the auth keys differ.",
            finding.Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Of_AHostThatARecoveryLeftBehind_SaysNothingButHowToBringItBack()
    {
        var left = Good with
        {
            Cluster = Good.Cluster with { HasQuorum = false, LeaseRemainingMs = 0 },
            LogWaiting = "it waits until it can copy the log from one of n1, n2",
            Recovery = new RecoveryLine(1, "n2", null, "", IsLeftBehind: true, [], "/var/spool/drcm"),
        };
        var health = Health.Of(left);

        Assert.Equal(HealthLevel.Critical, health.Level);
        Assert.Contains(
            "stop drcmd here, erase /var/spool/drcm, copy cm.cfg and .auth from n2, start drcmd",
            Assert.Single(health.Sentences),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Of_CronGuardOff_IsToldAndStaysGood()
    {
        var health = Health.Of(
            With(new ProtectionLine(Protector.CronGuard, ProtectionState.Off, "cron_guard = 0", "remove it"))
        );

        Assert.Equal(HealthLevel.Good, health.Level);
        Assert.Equal(2, health.Sentences.Count);
        Assert.Equal(
            "n1 does not guard its crontabs, so cron also starts their jobs without a lease: "
                + "cron_guard = 0; remove it.",
            health.Sentences[1]
        );
    }

    [Fact]
    public void Of_FencingFailed_IsCriticalAndSaysWhatTheAgentSaid()
    {
        var fence = new FenceDefinition("fence_ipmilan", ["ip=192.0.2.9"], Reboots: false, TimeSpan.Zero);
        var means = new FenceMeans(new("n2"), fence, AgentMetadata.Missing);
        var tries = FenceTries.None with
        {
            Failed = 3,
            SinceFirst = TimeSpan.FromMinutes(2),
            Why = "the agent fence_ipmilan is missing on n1",
        };
        var lines = FenceLine.Of(
            Sample.Good(Sample.Text()),
            [means],
            ImmutableSortedDictionary<NodeId, FenceTries>.Empty.Add(means.Node, tries),
            Good.At
        );

        var health = Health.Of(Good with { Fencing = lines });

        Assert.Equal(HealthLevel.Critical, health.Level);
        Assert.Equal(
            [
                $"n2 could not be fenced since {TimeText.Short(Good.At - TimeSpan.FromMinutes(2), Good.At)}: "
                    + "3 attempts failed, the last one: \"the agent fence_ipmilan is missing on n1\"; "
                    + "correct that, or switch n2 off by hand and confirm it: drcm node confirm-down n2.",
                "On n1, the fence agent fence_ipmilan of n2 is missing; install it on every node, or correct its name.",
            ],
            health.Sentences
        );
    }

    [Fact]
    public void Of_TroubleOfTheAnsweringNode_IsToldOnce()
    {
        var health = Health.Of(
            Good with
            {
                Trouble = "its log cannot be written: No space left on device",
                LogTrouble = "No space left on device",
                Nodes =
                [
                    Node("n1") with
                    {
                        Standby = StandbyKind.Trouble,
                        Reason = "n1 has trouble of its own",
                    },
                    Node("n2"),
                ],
            }
        );

        Assert.Equal(HealthLevel.Degraded, health.Level);
        Assert.Equal(
            "n1 has trouble of its own: its log cannot be written: No space left on device; "
                + "free space on that disk or repair it.",
            Assert.Single(health.Sentences)
        );
    }

    [Fact]
    public void Of_TroubleOfAnotherNode_IsToldByItsEventAndNotAsStandingBy()
    {
        var health = Health.Of(
            Good with
            {
                Nodes =
                [
                    Node("n1"),
                    Node("n2") with
                    {
                        Standby = StandbyKind.Trouble,
                        Reason = "n2 has trouble of its own (full): its slots are handed over",
                    },
                ],
            }
        );

        Assert.Equal(
            "n2 has trouble of its own (full): its slots are handed over; run drcm status there to see what to do.",
            Assert.Single(health.Sentences)
        );
    }

    [Theory]
    [InlineData(
        true,
        "n2 still runs the DataReel Cluster Manager, and may run ip:web@n1: no other node starts it; "
            + "upgrade n2 to drcm, or stop that program there and then run drcm node confirm-down n2."
    )]
    [InlineData(
        false,
        "n2 still runs the DataReel Cluster Manager, and may run ip:web@n1: no other node starts it; "
            + "upgrade n2 to drcm."
    )]
    public void Of_HostWithTheOriginal_IsToldInPlaceOfADownNodeAndAStoppedResource(bool hasQuorum, string sentence)
    {
        var slot = new SlotLine(
            "ip:web@n1",
            "ip",
            "web",
            "n1",
            null,
            SlotPhase.Free,
            0,
            null,
            "",
            [],
            "",
            IsExclusive: true,
            IsRetired: false,
            null,
            ["n2"],
            ""
        )
        {
            LeftTo = "n2",
        };
        var health = Health.Of(
            Good with
            {
                Cluster = Good.Cluster with { HasQuorum = hasQuorum },
                Nodes = [Node("n1"), Node("n2") with { Status = NodeStatus.Down, RunsOriginal = true }],
                Slots = [slot],
            }
        );

        Assert.Equal(sentence, health.Sentences[^1]);
        Assert.Equal(hasQuorum ? 1 : 2, health.Sentences.Count);
    }

    /// <summary>The node works without these privileges, so it stays healthy. Privileges with the same effect share one
    /// sentence.</summary>
    [Fact]
    public void Of_HostRefusesPrivileges_SaysWhatThatMeansAndStaysHealthy()
    {
        var health = Health.Of(
            Good with
            {
                Without =
                [
                    new RefusalLine("a", "it is late", "CAP_A"),
                    new RefusalLine("b", "it is late", "CAP_B"),
                    new RefusalLine("c", "it is deaf", "CAP_C"),
                ],
            }
        );

        Assert.Equal(HealthLevel.Good, health.Level);
        Assert.Equal(
            [
                "n1 runs without a, b: it is late. To change that, give its container CAP_A, CAP_B.",
                "n1 runs without c: it is deaf. To change that, give its container CAP_C.",
            ],
            health.Sentences.Skip(1)
        );
    }

    private static ClusterStatus With(ProtectionLine line) =>
        Good with
        {
            Protection = [.. Good.Protection.Select(p => p.By == line.By ? line : p)],
        };

    private static NodeLine Node(string name) =>
        new(
            name,
            $"{name}.example.com",
            "192.0.2.1",
            NodeStatus.Up,
            StandbyKind.None,
            IsActive: true,
            IsWitness: false,
            IsVoter: true,
            null,
            "",
            1,
            1,
            null,
            57,
            true
        );
}
