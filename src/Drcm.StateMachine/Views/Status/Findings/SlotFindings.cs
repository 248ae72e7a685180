using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using static Drcm.StateMachine.Configuration.Syntax.ShellWords;
using static Drcm.StateMachine.Views.Status.Findings.FindingWords;
using static Drcm.StateMachine.Views.Status.Findings.HealthLevel;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>Findings about resources that do not run, or not at home.</summary>
internal static class SlotFindings
{
    /// <summary>Number of failures whose reasons stand in one paragraph.</summary>
    private const int ReasonsMax = 3;

    public static IEnumerable<Finding> Of(ClusterStatus status) =>
        [.. Unreleased(status), .. Down(status), .. Running(status)];

    private static IEnumerable<Finding> Unreleased(ClusterStatus status)
    {
        var self = status.Cluster.Node;
        var unknown = Slots(status, s => s.Phase == SlotPhase.Unknown && !MountFindings.IsOccupied(status, s));
        if (!unknown.IsEmpty)
        {
            var (level, wayOut) = (LevelOf(status, unknown), WayOut(status, unknown[0]));
            yield return Several(level, "unknown", unknown, "in an unknown state", wayOut) with
            {
                Because = Lines(status, unknown).Select(s => s.Owner ?? s.Home),
                Incidents = Lines(status, unknown)
                    .Where(s => !s.IsRetired)
                    .Select(s => new Incident(
                        IncidentKind.Unknown,
                        s.Slot,
                        s.Since,
                        $"{s.Resource} may still run on {s.Owner}, so no other node starts it",
                        Incident.Sentences(s.Reason, s.LastFailure)
                    )),
            };
        }
        foreach (var stuck in status.Unstopped.Where(u => !unknown.Any(slot => IsOf(u, slot))))
        {
            yield return new(
                Degraded,
                "not-stopped",
                [self],
                $"{self} could not stop {stuck.Resource} ({stuck.Detail})",
                WayOut(stuck.Resource, stuck, self)
            );
        }
        if (Slots(status, s => s.Phase == SlotPhase.Releasing) is { IsEmpty: false } releasing)
        {
            yield return Several(
                LevelOf(status, releasing),
                "not-running",
                releasing,
                "waiting for the end of the release time of the node that went down"
            ) with
            {
                Incidents = Lines(status, releasing)
                    .Where(s => s is { IsRetired: false, StoppedWith: null })
                    .Select(s => NotRunning(status, s, runsElsewhere: false)),
            };
        }
    }

    private static IEnumerable<Finding> Down(ClusterStatus status)
    {
        var instances = new InstanceFindings(status);
        var covered = status.Slots.Where(s =>
            (IsFree(s) || s.IsFailing || IsHeldUp(status, s)) && instances.IsCovered(s)
        );
        foreach (var fewer in instances.Of(covered, s => WhyDown(status, s)))
            yield return fewer;
        var roleless = status.Slots.Where(s => IsFree(s) && s.Role is { Nodes.Length: not 1 }).ToList();
        foreach (var slots in roleless.GroupBy(s => s.Role!.Check, StringComparer.Ordinal))
            yield return WithoutRole(status, [.. slots]);
        if (
            Grouped(status, s => IsFree(s) && !instances.IsCovered(s) && !roleless.Contains(s)) is
            { IsEmpty: false } nowhere
        )
        {
            var off = Lines(status, nowhere).Select(s => MaintenanceOff(status, s)).OfType<string>().FirstOrDefault();
            yield return Several(
                Critical,
                "not-running",
                nowhere,
                Lines(status, nowhere).Any(instances.RunsElsewhere) ? "not running" : "running nowhere",
                off is null
                    ? $"drcm why {Quoted(nowhere[0])} shows what keeps {It(nowhere)} from starting"
                    : $"no node takes {It(nowhere)} during the maintenance, which {off} ends"
            ) with
            {
                SeeWhy = off is null,
                Because = Lines(status, nowhere).SelectMany(s => s.Backups.Prepend(s.Home)),
                Incidents = Lines(status, nowhere).Select(Outage),
            };
        }
        if (Grouped(status, s => s.IsFailing && !instances.IsCovered(s)) is { IsEmpty: false } failing)
            yield return TriedAgain(status, failing, Outage);
        foreach (
            var waiting in status
                .Slots.Where(s => IsHeldUp(status, s) && !instances.IsCovered(s))
                .GroupBy(s => s.WaitsFor!, s => s.Slot, StringComparer.Ordinal)
        )
            yield return Several(
                Critical,
                "not-running",
                [.. waiting],
                $"not running, because {waiting.Key} has to run first"
            );
        var moving = Grouped(status, s =>
            s is { Phase: SlotPhase.Assigned or SlotPhase.Revoked, IsFailing: false, Halted: null }
            && !IsHeldUp(status, s)
        );
        if (moving.IsEmpty)
            yield break;
        var finding = Lines(status, moving).Select(s => WhyStuck(status, s)).OfType<string>().FirstOrDefault()
            is { } why
            ? Several(Critical, "moving", moving, "starting or stopping", $"that may not end while {why}")
            : Several(Degraded, "moving", moving, "starting or stopping");
        // After failures, the incident lasts until a start has succeeded, however long the next one takes.
        yield return finding with
        {
            Incidents = Lines(status, moving)
                .Where(s => s is { Phase: SlotPhase.Assigned, Failures.IsEmpty: false } && !instances.IsCovered(s))
                .Select(Outage),
        };

        Incident Outage(SlotLine slot) => NotRunning(status, slot, instances.RunsElsewhere(slot));

        bool IsFree(SlotLine slot) =>
            slot is { Phase: SlotPhase.Free, IsRetired: false, LeftTo: null, StoppedWith: null }
            && !MountFindings.IsOccupied(status, slot);
    }

    private static Finding WithoutRole(ClusterStatus status, SlotLine[] slots)
    {
        var (role, names) = (slots[0].Role!, Grouped(status, slots.Contains));
        var why = role.Nodes.IsEmpty
            ? $"none of its nodes reports the role {role.Check}"
            : Role.Doubled(role.Check, role.Nodes);
        var remedy = $"ask the program that elects it; drcm why {Quoted(names[0])} shows the result on each node";
        return Several(Critical, "not-running", names, $"running nowhere, because {why}", remedy) with
        {
            SeeWhy = true,
            Incidents = slots.Select(s => NotRunning(status, s with { Reason = why }, runsElsewhere: false)),
        };
    }

    private static Finding TriedAgain(
        ClusterStatus status,
        ImmutableArray<string> failing,
        Func<SlotLine, Incident> outage
    ) =>
        Several(
            Critical,
            "not-running",
            failing,
            $"not running, but tried again on {(failing.Length == 1 ? "its node" : "their nodes")}",
            $"correct what drcm why {Quoted(failing[0])} shows"
        ) with
        {
            Lead =
                string.Join("; ", Lines(status, failing).Take(ReasonsMax).Select(Fails))
                + (Lines(status, failing).Skip(ReasonsMax).Count() is > 0 and var more ? $"; {more} more fail" : "")
                + $". drcm why {Quoted(failing[0])} says more.",
            SeeWhy = true,
            Because = Lines(status, failing).Select(s => s.Slot),
            Incidents = Lines(status, failing).Select(outage),
        };

    /// <summary>Why the leader may never learn the result of a start or stop; null: nothing speaks for that.</summary>
    private static string? WhyStuck(ClusterStatus status, SlotLine slot) =>
        (status.At - slot.Since)?.TotalMilliseconds > status.Cluster.DeadAfterMs
            ? status
                .Nodes.FirstOrDefault(node =>
                    node.SilentMs is not null || (node.Name == slot.Owner && !node.ExpiredBy.IsEmpty)
                )
                ?.Doubt
            : null;

    private static IEnumerable<Finding> Running(ClusterStatus status)
    {
        if (
            Away(status, staysAway: false).RemoveRange(WishFindings.Moved(status), StringComparer.Ordinal) is
            { IsEmpty: false } away
        )
        {
            var remedy = $"drcm why {Quoted(away[0])} shows what brings {It(away)} home";
            yield return Several(Degraded, "away", away, "on a backup node", remedy) with
            {
                SeeWhy = true,
                Because = Lines(status, away).Select(s => s.Home),
            };
        }
        if (Away(status, staysAway: true) is { IsEmpty: false } kept)
        {
            var home = status.Slots.First(s => s.Slot == kept[0] || s.Group == kept[0]).Home;
            var isReady = status.Nodes.Any(n =>
                n.Name == home && n is { Status: NodeStatus.Up, Standby: StandbyKind.None }
            );
            yield return Several(
                Good,
                "stays-away",
                kept,
                "on a backup node, to stay there (failback = manual)",
                $"drcm resource move {Quoted(kept[0])} {home} brings {(kept.Length == 1 ? "it" : "the first one")} home"
                    + (isReady ? "" : $" once {home} is back")
            );
        }
        foreach (var left in status.Slots.Where(s => Health.IsLeft(status, s)).GroupBy(s => s.Owner!, s => s.Slot))
        {
            yield return Several(
                Degraded,
                "left-running",
                [.. left],
                $"left running on {left.Key}, where drcm was stopped",
                $"No other node starts {It([.. left])}, even if {left.Key} fails: start drcm there, "
                    + $"or switch {left.Key} "
                    + $"off and run drcm node confirm-down {Quoted(left.Key)}"
            ) with
            {
                Because = [left.Key],
            };
        }
        if (status.Slots.Where(s => s.Degraded is not null).ToArray() is { Length: > 0 } degraded)
        {
            yield return new(
                Degraded,
                "degraded",
                [.. degraded.Select(s => s.Slot)],
                $"{Count(degraded.Length, "resource")} running, but degraded as "
                    + $"{(degraded.Length == 1 ? "its agent reports" : "their agents report")}: "
                    + Names([.. degraded.Select(s => s.Degraded!.Length > 0 ? $"{s.Slot} ({s.Degraded})" : s.Slot)])
            );
        }
        if (Grouped(status, s => s is { Phase: SlotPhase.Started, ApartFrom: not null }) is { IsEmpty: false } apart)
            yield return Several(Good, "apart", apart, "on a backup node, apart from what runs at home (apart = …)");
        if (Grouped(status, IsOffPrimary) is { IsEmpty: false } reading)
            yield return Several(Good, "apart", reading, "on a backup node, to read from a replica");
    }

    private static Finding Several(
        HealthLevel level,
        string code,
        ImmutableArray<string> slots,
        string what,
        string remedy = ""
    ) => new(level, code, slots, $"{CountResources(slots)} {what}: {Names(slots)}", remedy);

    private static string Fails(SlotLine slot)
    {
        var why = slot.WhyFailing is [_, ..] said ? said : slot.LastFailure;
        return $"{slot.Slot} does not run, because it fails on {slot.Owner}: {why}".TrimEnd('.', ' ', ':');
    }

    private static Incident NotRunning(ClusterStatus status, SlotLine slot, bool runsElsewhere) =>
        new(
            IncidentKind.NotRunning,
            slot.Slot,
            slot.IsFailing ? null : slot.Since,
            $"{slot.Resource} {(runsElsewhere ? $"does not run on {slot.Owner ?? slot.Home}" : "runs nowhere")}",
            WhyDown(status, slot)
        );

    /// <summary>In maintenance, the reason of the slot's last event outlasts its cause.</summary>
    private static string WhyDown(ClusterStatus status, SlotLine slot) =>
        slot switch
        {
            { IsFailing: true } => Incident.Sentences(
                $"It failed on {slot.Owner}, which tries to start it again",
                slot.WhyFailing ?? ""
            ),
            { Phase: SlotPhase.Free } when MaintenanceOff(status, slot) is not null => Incident.Sentences(
                $"{(status.Cluster.InMaintenance ? "The cluster" : slot.MaintainedWith)} is in maintenance, "
                    + "so no node takes it",
                slot.LastFailure
            ),
            _ => Incident.Sentences(slot.Reason, slot.LastFailure),
        };

    /// <summary>The command that ends the slot's maintenance; null: it is in none.</summary>
    private static string? MaintenanceOff(ClusterStatus status, SlotLine slot) =>
        status.Cluster.InMaintenance ? "drcm maintenance off"
        : slot.MaintainedWith is { } part ? $"drcm maintenance off {Quoted(part)}"
        : null;

    private static ImmutableArray<string> Away(ClusterStatus status, bool staysAway) =>
        Grouped(status, s =>
            s is { IsRunning: true, IsAtHome: false, ApartFrom: null } && s.StaysAway == staysAway && !IsOffPrimary(s)
        );

    private static bool IsOffPrimary(SlotLine slot) =>
        slot.IsRunning && slot.AvoidedPrimary == slot.Home && slot.Owner != slot.Home;

    /// <summary>Nobody misses a resource that has left the configuration.</summary>
    private static HealthLevel LevelOf(ClusterStatus status, ImmutableArray<string> slots) =>
        status.Slots.Any(s => !s.IsRetired && slots.Contains(s.Slot, StringComparer.Ordinal)) ? Critical : Degraded;

    /// <summary>The resource that has to run first is not about to start: it has failed, or is not on that
    /// node.</summary>
    private static bool IsHeldUp(ClusterStatus status, SlotLine slot) =>
        slot.WaitsFor is { } first
        && !status.Slots.Any(other =>
            other.Resource == first
            && other.Owner == slot.Owner
            && other is { IsFailing: false, Phase: not SlotPhase.Unknown }
        );

    private static bool IsOf(UnstoppedLine line, string slot) =>
        slot.StartsWith($"{line.Resource}@", StringComparison.Ordinal);

    /// <summary>How to end an unknown state: on the node that may still run the slot, or without that node.</summary>
    private static string WayOut(ClusterStatus status, string slot)
    {
        // A confirmation would not help, and the finding about the data has the remedy.
        if (ReplicaStatus.All.Any(kind => kind.HasWayOut(status, slot)))
            return "";
        var owner = status.Nodes.FirstOrDefault(n => n.Name == status.Slots.First(s => s.Slot == slot).Owner);
        return
            owner is null or { Status: NodeStatus.Up }
            || owner.HeardMs <= status.Cluster.DeadAfterMs
            || owner.Name == status.Cluster.Node
            ? WayOut(slot, status.Unstopped.FirstOrDefault(u => IsOf(u, slot)))
            : $"start {owner.Name}, or switch it off and run drcm node confirm-down {Quoted(owner.Name)}";
    }

    /// <param name="on">The node where the stop failed; null: the owner, to which the commands go by default.</param>
    private static string WayOut(string resource, UnstoppedLine? local, string? on = null)
    {
        var (command, there) = ($"drcm resource clear {Quoted(resource)}", on is null ? "" : $" --on {Quoted(on)}");
        return $"when it is stopped there, run {command} --stopped{there}"
            + (
                local is { HasNewRow: true }
                    ? $"; to stop it with its new row, run {command} --with-new-row{there}"
                    : ""
            );
    }
}
