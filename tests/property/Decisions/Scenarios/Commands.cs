using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;

namespace Drcm.Property.Tests.Decisions.Scenarios;

/// <summary><c>command …</c>: a command of an operator.</summary>
internal static class Commands
{
    public static Command Parse(StoryRun run, string[] words) =>
        words switch
        {
            ["silence", var name, "for", var seconds] => new SilenceAlerts(
                name,
                run.Cluster.Now + Seconds(seconds),
                "operator ann"
            ),
            // The operator's host has the right time.
            [.. var wish, "for", var seconds] when Parse(run, wish) is WishCommand command => command with
            {
                End = new WishEnd(run.Cluster.Now + Seconds(seconds), Seconds(seconds)),
            },
            [.. var wish, "until", var clock] when Parse(run, wish) is WishCommand command => command with
            {
                End = new WishEnd(
                    new DateTimeOffset(run.Cluster.Now.Date, TimeSpan.Zero)
                        + TimeSpan.Parse(clock, CultureInfo.InvariantCulture)
                ),
            },
            [.. var wish, "--accept-gap"] when Parse(run, wish) is MovingCommand command => command with
            {
                AcceptsGap = true,
            },
            [.. var wish, "by", "job", "on", var node] when Parse(run, wish) is SwitchSlot command => command with
            {
                Job = new($"upgrade on {node}", new(node), run.Cluster.State.Nodes[new(node)].Incarnation),
            },
            ["standby", var node] => Completion.Of(new SetStandby(new(node)), run.Cluster.State, run.Cluster.View()),
            [.. var wish, "--hand-over-votes"] when Parse(run, wish) is SetStandby command => command with
            {
                HandsOverVotes = true,
            },
            ["activate", var node] => new Activate(new(node)),
            ["move", var slot] => new RequestMove(run.Slot(slot), null),
            ["move", var slot, var node] => new RequestMove(run.Slot(slot), new(node)),
            ["clear", var slot] => new ClearFailures(run.Slot(slot)),
            ["restart", var name, "everywhere"] when ResourceId.TryParse(name, out var resource) => new SwitchSlot(
                default,
                SwitchKind.Restart
            )
            {
                Resource = resource,
            },
            ["stop" or "start" or "restart", var name] => new SwitchSlot(
                name.StartsWith("group:", StringComparison.Ordinal) ? default : run.Slot(name),
                Enum.Parse<SwitchKind>(words[0], ignoreCase: true)
            )
            {
                Group = GroupDefinition.NicknameIn(name) ?? "",
            },
            ["cluster", var word] => new SwitchCluster(word == "stop"),
            ["maintenance", "on"] => new EnterMaintenance(),
            ["maintenance", "after-moves"] => new EnterMaintenance { AwaitsMoves = true },
            ["maintenance", "after-moves", .. var names] => new SwitchPartMaintenance([.. names], IsOn: true)
            {
                AwaitsMoves = true,
            },
            ["maintenance", "off"] => new LeaveMaintenance(),
            ["maintenance", var word, .. var names] => new SwitchPartMaintenance([.. names], word == "on"),
            ["fenced", var node, "heard", var other, .. var by] => new ConfirmFenced(new(node), string.Join(' ', by))
            {
                HeardBy = [new(other)],
            },
            ["fenced", var node, "original", var other, .. var by] => new ConfirmFenced(new(node), string.Join(' ', by))
            {
                OriginalHeardBy = [new(other)],
            },
            ["accept-loss", var database, var node] => new AcceptCommitLoss(database, new(node)),
            ["accept-loss", var database, var node, "heard", var by] => new AcceptCommitLoss(database, new(node))
            {
                HeardBy = [new(by)],
            },
            ["accept-disk-loss", var disk, var node] => new AcceptLoss(disk, new(node)),
            ["stray", var database, "on", var node, .. var why] => new ReportStrayCopy(
                database,
                new(node),
                string.Join(' ', why)
            ),
            ["join", var news, "on", var node, "from", var from, .. var what] => new ReportJoin(
                new(node),
                Enum.Parse<JoinNews>(news, ignoreCase: true),
                from,
                string.Join(' ', what)
            ),
            ["deleted", var database, "on", var node, var folder] => new ReportDeletion(database, new(node), folder),
            ["restored", var database, "on", var node, "timeline", var timeline] => new UseRestoredCopy(
                database,
                new(node),
                $"{node}.2",
                new(int.Parse(timeline, CultureInfo.InvariantCulture), 1),
                "a backup"
            ),
            ["configure", var config] => new Configure(StoryRun.Definition(config)),
            ["upgraded", var database, "on", var node, "with", var config] => new UseUpgradedCopy(
                new(database, run.Cluster.State.Databases[database].Last.At, new(node), $"{node}.2", new(1, 1)),
                new Configure(StoryRun.Definition(config), "the file") { On = node }
            ),
            ["begin", var database, "on", var node] => new BeginDatabase(database, new(node), $"{node}.1", 1),
            ["rotate", var key, .. var live] => new AdvanceKeyRotation(
                KeyStep.AcceptBoth,
                key,
                [.. live.Select(n => new NodeId(n))],
                [.. live.Select(n => new NodeId(n))]
            ),
            ["cut_off", var node, var slot] => new ConfirmCutOff(new(node), "fence_scsi", [run.Slot(slot)]),
            ["fencing_failed", var node, var attempts, .. var why] => new ReportFencing(
                new(node),
                "fence_scsi",
                int.Parse(attempts, CultureInfo.InvariantCulture),
                string.Join(' ', why)
            ),
            [.. var command, "--force"] => (MovingCommand)Parse(run, command) with { IsForced = true },
            [.. var command, "--with-reports"] => Completion.Of(
                Parse(run, command),
                run.Cluster.State,
                run.Cluster.View()
            ),
            ["disk", var news, var disk, var node, var slot] => Disk(
                run,
                Enum.Parse<DiskNews>(news, ignoreCase: true),
                disk,
                new(node),
                run.Slot(slot)
            ),
            ["fenced", var node, .. var by] => new ConfirmFenced(new(node), string.Join(' ', by)),
            _ => throw new ArgumentException($"unknown command '{string.Join(' ', words)}'", nameof(words)),
        };

    /// <summary>A report of the slot's owner, about its own token or the newest entry.</summary>
    private static ReportDisk Disk(StoryRun run, DiskNews news, string disk, NodeId node, SlotId slot) =>
        new(
            news,
            disk,
            node,
            slot,
            news == DiskNews.Current
                ? run.Cluster.State.Disks[disk].Outdated[node]
                : run.Cluster.State.Slots[slot].Token
        );

    private static TimeSpan Seconds(string text) => TimeSpan.FromSeconds(int.Parse(text, CultureInfo.InvariantCulture));
}
