using Drcm.Cli.Shell.Output;
using Drcm.Cli.Watching.Status;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Replicas.Drbd;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Property.Tests.Decisions.Scenarios;

/// <summary>DRBD resources in the story files.</summary>
internal static class DiskVerb
{
    /// <summary><c>drbd r0 on n1 UpToDate StandAlone 36 [Primary]</c>: what DRBD says on n1. The number is what differs
    /// between the copies, in KiB. Without a role, the owner is primary.</summary>
    public static void Set(StoryRun run, string[] words) =>
        run.Cluster.Host(run.Node(words[2])).Disks[words[0]] = new DiskReport(words[0], words[3], words[4])
        {
            Size = 200_000,
            OutOfSync = int.Parse(words[5], CultureInfo.InvariantCulture),
            ChangedAt = run.Cluster.Now,
            IsPrimary = words is [_, _, _, _, _, _, var role]
                ? role == "Primary"
                : run.Cluster.State.Slots.Values.Any(s =>
                    s.Owner == run.Node(words[2]) && FilesystemDefinition.DiskIn(s.HeldIdentity) == words[0]
                ),
        };

    /// <summary><c>look r0 on n1 Primary UpToDate Connected Diskless [frozen|guarded]</c>: n1 finds its role, its copy,
    /// the connection and the other copy like this, and tells the
    /// leader. In place of its copy, <c>busy</c> is an answer without a disk. After the node, <c>down</c> or
    /// <c>silent</c> may stand alone.</summary>
    public static void Look(StoryRun run, string[] words)
    {
        var (disk, node, state) = (words[0], run.Node(words[2]), run.Cluster.State);
        var (slot, host) = (Topology.Of(state.Definition!).Disks.Single().Id, run.Cluster.Host(node));
        if (!run.DiskWatches.TryGetValue(node, out var watch))
            run.DiskWatches[node] = watch = new DiskWatch(node, disk);
        var seen = words[3] switch
        {
            "down" => null,
            "silent" => DrbdState.Silent,
            var role => new DrbdState(
                role,
                words[4] == "busy" ? "" : words[4],
                words is [.., "frozen"],
                200_000,
                [new DrbdPeer("peer", words[5], words[6], 0)]
            ),
        };
        foreach (var report in watch.See(state, slot, seen, isLeading: false))
            run.Tell(run.Cluster.Ask(report));
        if (watch.MayResumeWrites)
            run.Write($"{node} lets its frozen writes continue");
        if (watch.Seen is { } known)
            host.Disks[disk] = known.ToReport(disk, run.Cluster.Now) with { IsGuarded = words is [.., "guarded"] };
        else
            host.Disks.Remove(disk);
        if (watch.Fault is { } fault)
            host.Unfit[DiskSource.NameOf(disk)] = fault;
        else
            host.Unfit.Remove(DiskSource.NameOf(disk));
    }

    /// <summary><c>disks</c>: their table in <c>drcm status</c>, and what status and alerts say about them.</summary>
    public static void Run(StoryRun run)
    {
        var seen = LeaderSight.Of(run);
        var status = LeaderSight.Status(run, seen);
        foreach (var line in PlainTable.Render(DiskTable.Of(status)).Split('\n', StringSplitOptions.RemoveEmptyEntries))
            run.Write(line);
        foreach (
            var sentence in Health
                .Of(status)
                .Sentences.Where(s => status.Disks.Any(d => s.Contains(d.Disk, StringComparison.Ordinal)))
        )
            run.Write($"status: {sentence}");
        bool IsOfDisk(string why) => status.Disks.Any(d => why.Contains(d.Disk, StringComparison.Ordinal));
        foreach (var incident in LeaderSight.IncidentsOf(seen).Where(i => IsOfDisk(i.Why)))
            run.Write($"alert {incident.Severity}: {incident.What}: {incident.Why}");
    }
}
