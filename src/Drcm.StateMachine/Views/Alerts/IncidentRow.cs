using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>Everything that a kind of incident is, apart from the finding that raises it.</summary>
/// <param name="Severity">Decides which rows of <c>[CM_ALERTS]</c> want it.</param>
/// <param name="Hold">Seconds that an incident has to last before it is reported. If the cluster repairs it within that
/// time, only the audit history has it.</param>
/// <param name="Help">What to do.</param>
/// <param name="Over">How it ended.</param>
internal sealed record IncidentRow(
    AlertSeverity Severity,
    int Hold,
    Func<IncidentNames, AlertHelp> Help,
    Func<IncidentEnd, Ended> Over
)
{
    private const AlertSeverity Critical = AlertSeverity.Critical;
    private const AlertSeverity Warning = AlertSeverity.Warning;

    /// <summary>Long enough for the takeover, so that one message contains a death and its result, or for drcm to stop
    /// a copy.</summary>
    private const int Takeover = 10;

    /// <summary>False: it gets another alert only if it has begun again, not because it lasts.</summary>
    public bool IsRepeated { get; private init; } = true;

    public static IncidentRow Of(IncidentKind kind) =>
        kind switch
        {
            IncidentKind.NodeDown => new(
                Warning,
                Takeover,
                n =>
                    new(
                        $"Is the host on, and its network up? Start it, or drcmd on it (systemctl status drcm): "
                            + $"{n.Subject} rejoins by itself and takes its resources back.",
                        [$"drcm why {n.Quoted}", $"drcm events tail --node {n.Quoted} --since 1h"]
                    ),
                e =>
                    e.Node switch
                    {
                        { Status: NodeStatus.Up } node => new($"{e.Subject} is up again", node.Reason),
                        not null when !e.IsMissed => new($"the cluster does without {e.Subject}"),
                        _ => e.Gone,
                    }
            ),
            IncidentKind.NodeTrouble => new(
                Warning,
                5,
                n =>
                    new(
                        $"Free space on the disk of {n.Subject}, or repair it (df -h, dmesg). It takes its "
                            + "resources back by itself.",
                        [$"drcm why {n.Quoted}", $"ssh {n.Subject} drcm status"]
                    ),
                e => e.Node is { } node ? new($"{e.Subject} has no trouble any more", node.Reason) : e.Passed
            ),
            IncidentKind.NotRunning => new(Critical, 30, ToStart, Started),
            IncidentKind.InstanceDown => new(Warning, Takeover, ToStart, Started),
            IncidentKind.Unknown => new(
                Critical,
                5,
                n =>
                    new(
                        n.IsFilesystem
                            ? "If somebody has mounted it by hand, unmount it on the node that the reason names; "
                                + "nothing else "
                                + "has to be done. If drcm could not unmount it there, unmount it, "
                                + "then clear it with --stopped. "
                                + "If that host is off, check that yourself, then confirm it."
                            : "If that host is on, stop the resource there by hand, then clear it with --stopped. "
                                + "If the host is "
                                + "off, check that yourself, then confirm it.",
                        [$"drcm why {n.Resource}", .. n.ClearStopped, .. n.ConfirmDown]
                    ),
                e => e.Runs ?? e.Gone
            ),
            IncidentKind.Failing => new(
                Warning,
                5,
                n =>
                    new(
                        "Correct what the reason names; log_dir has the whole output of scripts. Then clear the "
                            + "failures.",
                        [$"drcm events tail --resource {n.Resource} --since 1h", .. n.Clear]
                    ),
                e => e.Runs ?? e.Gone
            ),
            IncidentKind.FencingFailed => new(
                Critical,
                5,
                n =>
                    new(
                        $"Switch {n.Subject} off by hand, check that it is off, and confirm it. Then the other "
                            + "nodes take over.",
                        [$"drcm why {n.Quoted}", .. n.ConfirmDown]
                    ),
                e => new($"the cluster no longer waits for the fencing of {e.Subject}")
            ),
            IncidentKind.Flapping => new(
                Warning,
                0,
                n =>
                    n.IsSlot
                        ? new(
                            "The history has the cause of each move. Put a node that keeps failing on standby.",
                            [$"drcm audit --resource {n.Resource} --since 2h"]
                        )
                        : new(
                            $"Put {n.Subject} on standby until you know the reason. "
                                + "Its resources stay on the other nodes.",
                            [$"drcm audit --node {n.Quoted} --since 2h", .. n.Standby]
                        ),
                e => new($"{e.Subject} has been stable for some time")
            ),
            IncidentKind.NoBackup => new(
                Warning,
                Takeover,
                n =>
                    new(
                        "Bring the other nodes back before this one fails as well; nothing has to be done on the "
                            + "node itself.",
                        ["drcm status", $"drcm why {n.Quoted}"]
                    ),
                e => new($"what runs on {e.Subject} has a backup again, or runs elsewhere")
            ),
            IncidentKind.NoStandby => new(
                Warning,
                Takeover,
                n =>
                    new(
                        "Bring the replicas that the reason names back before the primary fails as well. "
                            + "They catch up by "
                            + "themselves.",
                        [n.KindStatus, $"drcm events tail --resource {n.Resource} --since 1h"]
                    ),
                e => e.Of("has a replica again that can take over")
            ),
            IncidentKind.Failover => new(
                Warning,
                Takeover,
                n =>
                    new(
                        "Find the cause in the logs of the database and of the kernel on that node, or it may happen "
                            + "again. Unlogged tables may be empty now.",
                        [n.KindStatus, $"drcm audit --outages --resource {n.Resource} --since 2h"]
                    ),
                e => e.Passed
            )
            {
                IsRepeated = false,
            },
            IncidentKind.RemoteBehind => new(
                Warning,
                30,
                n =>
                    new(
                        "Check the link to that site, and the load of that host. If the first site is lost now, so are "
                            + "the rows of that time.",
                        [n.KindStatus]
                    ),
                e => e.Of("has no remote copy that is behind")
            ),
            IncidentKind.SplitBrain => new(
                Critical,
                5,
                n =>
                    new(
                        "Decide which copy has the data that you need, and save the other copy first if "
                            + "you need any of it. "
                            + "The reason has the commands for each.",
                        ["drcm status", $"drcm events tail --resource {n.Resource} --since 1d"]
                    ),
                e => e.Of("has one history again")
            ),
            IncidentKind.SetAside => new(
                Warning,
                Takeover,
                _ =>
                    new(
                        "These data may exist nowhere else. Copy back what you need, then remove them. "
                            + "Until then, they "
                            + "take room on that host.",
                        ["drcm aside list"]
                    ),
                e => new($"the data that {e.Subject} had set aside are removed")
            )
            {
                IsRepeated = false,
            },
            IncidentKind.NoSpareVoter => new(
                Warning,
                Takeover,
                _ =>
                    new(
                        "Bring the missing voter back before another one fails; restart no other node until then.",
                        ["drcm status"]
                    ),
                _ => new("the cluster survives the loss of a voter again")
            ),
            IncidentKind.Solo => new(
                Critical,
                Takeover,
                n =>
                    new(
                        "Bring the other node back: it copies the log and takes its resources home. If it has crashed, "
                            + $"{n.Subject} stops its exclusive resources whenever the tie-breaker does not answer; "
                            + "drcm node confirm-down ends that, once you have seen that the host is off.",
                        ["drcm status", $"drcm why {n.Quoted}"]
                    ),
                _ => new("both nodes vote again")
            ),
            IncidentKind.Conflict => new(
                Critical,
                0,
                n =>
                    new(
                        $"Check what ran on both: jobs may have run twice, and data written on {n.Subject} in that "
                            + "time exists only there. Then find out why the nodes could not reach each other; "
                            + "a witness "
                            + "prevents this.",
                        [
                            "drcm events tail --type quorum.conflict",
                            "drcm audit --since 1d",
                            $"ssh {n.Subject} drcm log inspect",
                        ]
                    ),
                _ => new("there has been one history for an hour")
            ),
            IncidentKind.NotUpgraded => new(
                Warning,
                Takeover,
                n =>
                    new(
                        $"Install drcm on {n.Subject} and start it. Or stop the DataReel Cluster Manager there, "
                            + "check that its resources are stopped, and confirm it. Then the other nodes take over.",
                        ["drcm status", .. n.ConfirmDown]
                    ),
                e => new($"{e.Subject} no longer runs the DataReel Cluster Manager", e.Node?.Reason ?? "")
            ),
            IncidentKind.Foreign => new(
                Critical,
                Takeover,
                n =>
                    new(
                        "Stop it on the node that the reason names, and disable its start at boot there (systemctl "
                            + "disable). If two nodes wrote the same data, check the data before you rely on it.",
                        [$"drcm why {n.Resource}", $"drcm events tail --resource {n.Resource} --since 1h"]
                    ),
                e => e.Of("no longer runs anywhere without drcm")
            ),
            IncidentKind.LinkLost => new(
                Warning,
                Takeover,
                n =>
                    new(
                        "Check the cable, the card and the switch port. The addresses return by themselves when "
                            + "the link works again.",
                        [$"drcm why {n.Quoted}", "drcm status"]
                    ),
                e => e.Node is null ? e.Passed : new($"the links of {e.Subject} work again")
            ),
            IncidentKind.PacketLoss => new(
                Warning,
                Takeover,
                n =>
                    new(
                        "Check the cable, the card and the switch port. Clients may lose packets too, and drcm "
                            + "moves nothing for that: put the node with the fault on standby.",
                        [$"ssh {n.Subject} drcm ping", $"ssh {n.Subject} ip -s link"]
                    ),
                e => e.Node is null ? e.Passed : new($"{e.Subject} no longer loses packets")
            ),
            IncidentKind.Unreachable => new(
                Critical,
                30,
                n =>
                    new(
                        "All nodes that can run this address have lost their link: check the switch. Nothing has "
                            + "to be done on the nodes.",
                        [$"drcm why {n.Resource}", "drcm status"]
                    ),
                e => e.Of("can be reached by clients again")
            ),
            IncidentKind.CheckBad => new(
                Warning,
                Takeover,
                n =>
                    new(
                        "Mend what the reason names. What needs a bad check runs on other nodes until then.",
                        ["drcm status", $"drcm events tail --node {n.Quoted} --since 1h"]
                    ),
                e => e.Node is null ? e.Passed : new($"the checks of {e.Subject} are good again")
            ),
            IncidentKind.ChecksBad => new(
                Critical,
                Takeover,
                n =>
                    new(
                        "Mend what the reason names. The resource goes to the first node where its checks are good.",
                        [$"drcm why {n.Resource}", "drcm status"]
                    ),
                e => e.Of("has good checks again")
            ),
            IncidentKind.Claimed => new(
                Critical,
                5,
                n =>
                    new(
                        "Find the machine with that MAC address (the switch knows its port) and give it another IP "
                            + "address. Clients may reach either machine until then.",
                        [$"drcm why {n.Resource}", $"drcm events tail --resource {n.Resource} --since 1h"]
                    ),
                e => e.Of("is no longer disturbed")
            ),
            IncidentKind.Disturbed => new(
                Warning,
                5,
                n =>
                    new(
                        "Change the setting that the reason names, on all nodes that can run the address.",
                        [$"drcm why {n.Resource}", $"drcm events tail --resource {n.Resource} --since 1h"]
                    ),
                e => e.Of("is no longer disturbed")
            ),
            IncidentKind.Undelivered => new(
                Warning,
                0,
                n =>
                    new(
                        "Check the mail server, address or program of that row, then test it.",
                        [$"drcm alerts test {n.Subject}", "drcm alerts list"]
                    ),
                e => new($"alerts to {e.Subject} arrive again")
            ),
            IncidentKind.NoQuorum => new(
                Critical,
                30,
                _ =>
                    new(
                        "Bring hosts or links back: the cluster continues by itself within seconds. A node that is cut "
                            + "off stops its floating addresses and other exclusive resources, and takes nothing over.",
                        ["drcm status", "drcm ping"]
                    ),
                e => e.Passed
            ),
            IncidentKind.Test => new(Warning, 0, _ => new("Nothing.", ["drcm alerts list"]), e => e.Passed),
        };

    private static AlertHelp ToStart(IncidentNames n) =>
        n.MaintenanceOff is { } off
            ? new(
                "In maintenance, drcm neither repairs nor moves it. End the maintenance when your work is done.",
                [$"drcm why {n.Resource}", off]
            )
            : new(
                "Do what the reason says, or correct what it names; log_dir has the output of scripts. "
                    + "After failures, let drcm try again.",
                [$"drcm why {n.Resource}", $"drcm events tail --resource {n.Resource} --since 1h", .. n.Clear]
            );

    private static Ended Started(IncidentEnd e) => e.Runs ?? e.StoppedByOperator ?? e.Starts ?? e.Gone;
}
