using Drcm.Cli.Shell.Output;
using Drcm.Cli.Watching.Status;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>What operators see of resources that fail.</summary>
public sealed partial class HealthTests
{
    [Fact]
    public void Of_ResourceThatFailsWhereItRan_IsCriticalAndCountsAsNotRunning()
    {
        var status = Good with
        {
            Slots =
            [
                new SlotLine(
                    "service:db@n1",
                    "service",
                    "db",
                    "n1",
                    "n1",
                    SlotPhase.Started,
                    7,
                    null,
                    "",
                    [new FailureLine("n1", 2)],
                    "",
                    true,
                    false,
                    null,
                    ["n2"],
                    ""
                )
                {
                    IsFailing = true,
                },
            ],
        };

        Assert.Equal(HealthLevel.Critical, Health.Of(status).Level);
        Assert.Equal(
            "1 resource not running, but tried again on its node: service:db@n1; "
                + "correct what drcm why service:db@n1 shows.",
            Health.Of(status).Sentences[0]
        );
        Assert.Equal("failing", Health.Of(status).Findings[0].CausedBy);
        Assert.Equal("CRITICAL: 2 of 2 nodes up, 0 of 1 resource running", Health.Summary(status));
        Assert.Equal("not running, 2 failed", StatusTables.SlotWord(status.Slots[0]).Text);
    }

    /// <summary>The disk cannot be mounted, so the database of its group is down.</summary>
    [Fact]
    public void Of_MemberWaitsForAFailedOne_IsCriticalAndNamesBoth()
    {
        var disk = new SlotLine(
            "filesystem:d@n1",
            "filesystem",
            "d",
            "n1",
            "n1",
            SlotPhase.Assigned,
            7,
            null,
            "",
            [new FailureLine("n1", 2)],
            "",
            true,
            false,
            null,
            [],
            ""
        )
        {
            IsFailing = true,
        };
        var db = disk with
        {
            Slot = "service:db@n1",
            Kind = "service",
            Nickname = "db",
            Failures = [],
            IsFailing = false,
            WaitsFor = "filesystem:d",
        };
        var health = Health.Of(Good with { Slots = [disk, db] });

        Assert.Equal(HealthLevel.Critical, health.Level);
        Assert.Equal(
            [
                "1 resource not running, but tried again on its node: filesystem:d@n1; "
                    + "correct what drcm why filesystem:d@n1 shows.",
                "1 resource not running, because filesystem:d has to run first: service:db@n1.",
            ],
            health.Sentences.Take(2)
        );
        Assert.Equal("waits for filesystem:d", StatusTables.SlotWord(db).Text);

        var mounting = Good with { Slots = [disk with { IsFailing = false, Failures = [] }, db] };
        Assert.Equal(
            "2 resources starting or stopping: filesystem:d@n1, service:db@n1.",
            Assert.Single(Health.Of(mounting).Sentences)
        );
    }

    [Theory]
    [InlineData("", "1 resource running, but degraded as its agent reports: service:db@n1.")]
    [InlineData(
        "no spare disk",
        "1 resource running, but degraded as its agent reports: service:db@n1 (no spare disk)."
    )]
    public void Of_AgentReportsDegraded_RunsAndIsDegraded(string why, string sentence)
    {
        var db = new SlotLine(
            "service:db@n1",
            "service",
            "db",
            "n1",
            "n1",
            SlotPhase.Started,
            7,
            null,
            "",
            [],
            "",
            true,
            false,
            null,
            [],
            ""
        )
        {
            Degraded = why,
        };
        var status = Good with { Slots = [db] };

        Assert.Equal(
            (HealthLevel.Degraded, sentence),
            (Health.Of(status).Level, Assert.Single(Health.Of(status).Sentences))
        );
        Assert.Equal("DEGRADED: 2 of 2 nodes up, 1 of 1 resource running", Health.Summary(status));
        Assert.Equal("degraded", StatusTables.SlotWord(db).Text);
    }

    [Theory]
    [InlineData(
        HaltCause.ByHand,
        SlotPhase.Assigned,
        "DEGRADED",
        "stopped by hand",
        "Stopped by hand during maintenance: application:shop@n1; drcm starts what is still stopped when the "
            + "maintenance ends."
    )]
    [InlineData(
        HaltCause.Ended,
        SlotPhase.Started,
        "HEALTHY",
        "ended",
        "Ended, and not started again: application:shop@n1 (it has ended); "
            + "drcm resource restart application:shop@n1 starts it again."
    )]
    [InlineData(
        HaltCause.Failed,
        SlotPhase.Started,
        "DEGRADED",
        "ended, failed",
        "Ended with an error, and not started again: application:shop@n1 (it has ended); "
            + "drcm resource restart application:shop@n1 does that now, restart=on-failure in [CM_OPTIONS] always."
    )]
    public void Of_ResourceThatDrcmLeavesAsItIs_DoesNotCountAsRunning(
        HaltCause cause,
        SlotPhase phase,
        string level,
        string word,
        string sentence
    )
    {
        var shop = new SlotLine(
            "application:shop@n1",
            "application",
            "shop",
            "n1",
            "n1",
            phase,
            7,
            null,
            "",
            [],
            "",
            false,
            false,
            null,
            [],
            ""
        )
        {
            Halted = new Halt(cause, "it has ended"),
        };
        var status = Good with { Slots = [shop] };

        Assert.Contains(sentence, Health.Of(status).Sentences);
        Assert.Equal($"{level}: 2 of 2 nodes up, 0 of 1 resource running", Health.Summary(status));
        Assert.Equal(word, StatusTables.SlotWord(shop).Text);
    }

    /// <summary>The level is the exit code of <c>status --check</c>.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Of_RunsAgainAfterFailures_IsHealthyWithANoteAndAnAlert(int count)
    {
        var slot = new SlotLine(
            "ip:web@n1",
            "ip",
            "web",
            "n1",
            "n1",
            SlotPhase.Started,
            7,
            null,
            "",
            [new FailureLine("n1", count)],
            "",
            true,
            false,
            null,
            ["n2"],
            ""
        );

        var health = Health.Of(Good with { Slots = [slot] });

        Assert.Equal(HealthLevel.Good, health.Level);
        Assert.Equal(["healthy", "failing"], health.Findings.Select(f => f.Code));
        Assert.Equal("failing:ip:web@n1", Assert.Single(health.Incidents).Key);
    }

    /// <summary>One member that fails on the backup node keeps the whole group from moving there.</summary>
    [Fact]
    public void Of_EveryBackupHasFailedAMember_IsDegradedAndNamesTheGroup()
    {
        var member = new SlotLine(
            "ip:web@n1",
            "ip",
            "web",
            "n1",
            "n1",
            SlotPhase.Started,
            7,
            null,
            "",
            [],
            "",
            true,
            false,
            null,
            ["n2"],
            ""
        )
        {
            Group = "group:pg",
        };
        var failed = member with { Slot = "service:db@n1", Failures = [new FailureLine("n2", 3) { IsBarred = true }] };
        var health = Health.Of(Good with { Slots = [member, failed] });
        Assert.Equal(HealthLevel.Degraded, health.Level);
        Assert.Equal(
            "1 resource with failures: service:db@n1 (3 failures on n2); correct what drcm why group:pg shows, "
                + "then run drcm resource clear group:pg.",
            Assert.Single(health.Sentences)
        );
    }

    [Theory]
    [InlineData(
        null,
        SlotPhase.Free,
        HealthLevel.Critical,
        "n2 has filesystem:disk mounted on /mnt, not by drcm, so no other node mounts it; on n2: umount /mnt."
    )]
    [InlineData(
        "n2",
        SlotPhase.Unknown,
        HealthLevel.Critical,
        "n2 has filesystem:disk mounted on /mnt, not by drcm, so no other node mounts it; on n2: umount /mnt."
    )]
    [InlineData(
        "n1",
        SlotPhase.Started,
        HealthLevel.Critical,
        "filesystem:disk is mounted twice, which destroys it: n1 has it by drcm, n2 on /mnt without; on n2: "
            + "umount /mnt at once, then check the file system."
    )]
    public void Of_DiskMountedByHand_NamesNodeMountPointAndCommandOnce(
        string? owner,
        SlotPhase phase,
        HealthLevel level,
        string sentence
    )
    {
        var slot = new SlotLine(
            "filesystem:disk@n1",
            "filesystem",
            "disk",
            "n1",
            owner,
            phase,
            7,
            null,
            "",
            [],
            "",
            true,
            false,
            null,
            ["n2"],
            ""
        );
        var health = Health.Of(Good with { Slots = [slot], Mounts = [new MountLine("n2", "filesystem:disk", "/mnt")] });

        Assert.Equal(level, health.Level);
        Assert.Equal(sentence, Assert.Single(health.Sentences));
    }

    [Theory]
    [InlineData("web", 40)]
    [InlineData("a-rather-long-nickname-of-an-address", 40)]
    [InlineData("a-rather-long-nickname-of-an-address-in-the-second-data-centre", 80)]
    public void Drawn_NarrowTerminal_ShowsTheOwner(string nickname, int width)
    {
        var slot = new SlotLine(
            "",
            "ip",
            nickname,
            "n1",
            "standby2",
            SlotPhase.Started,
            7,
            null,
            "",
            [new FailureLine("n1", 4)],
            "",
            true,
            false,
            null,
            ["standby2"],
            ""
        );
        using var output = new StringWriter();
        var console = Terminal.Draw(output, isAnsi: false);
        console.Profile.Width = width;

        console.Write(StatusPage.Drawn(Good with { Slots = [slot] }, width));

        Assert.Matches(@"\bOWNER\b[^$]*\bstandby2\b", output.ToString());
    }
}
