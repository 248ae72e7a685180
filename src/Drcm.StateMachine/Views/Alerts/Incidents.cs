using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Views.Alerts;

/// <summary>Present and imminent problems according to the log. Pure: every node gets the same result at the same version, except for facts that only the
/// leader has.</summary>
public static class Incidents
{
    /// <summary>Number of names listed in one clause; the others are only counted.</summary>
    private const int NamesMax = 4;

    /// <summary>All incidents, sorted by key; at most one for each key.</summary>
    public static ImmutableArray<Incident> Of(ClusterState state, IncidentFacts facts)
    {
        if (state.Definition is null) return [];
        var outsiders = facts.Outsiders ?? new Outsiders(state, LeaderView.Blind);
        IEnumerable<Incident> all =
        [
            .. Nodes(state), .. Databases(state, facts), .. Disks(state, facts), .. Slots(state, facts, outsiders), .. NotUpgraded(state, outsiders), .. MountedTwice(state, facts, outsiders), .. Foreign(state, outsiders), .. Links(state), .. Unfit(state, facts), .. Disturbed(state), .. Fencing(state, facts), .. Unstable(state), .. Flapping(state, facts), .. SpareVoters(state), .. LastHomes.Of(state), .. Solo(state), .. Conflict(state, facts), .. Undelivered(state),
        ];
        return [.. all.DistinctBy(i => i.Key).OrderBy(i => i.Key, StringComparer.Ordinal)];
    }

    internal static string List(IEnumerable<string> names) => Words.List([.. names.Distinct(StringComparer.Ordinal)], NamesMax);

    internal static ImmutableArray<string> NamesOf(ClusterState state, SlotId slot)
    {
        ImmutableArray<string> names = [slot.ToString(), slot.Resource.ToString(), slot.Resource.Nickname, slot.Home.Value];
        return state.Definition is { } definition && Topology.Of(definition).Groups.TryGetValue(slot.Resource, out var group) ? names.Add(group.Name) : names;
    }

    private static IEnumerable<Incident> Nodes(ClusterState state)
    {
        foreach (var node in state.Nodes.Values)
        {
            var name = node.Id.Value;
            if (node.OriginalSince is not null || !IsMissed(state, node.Id)) continue;
            if (node.Status == NodeStatus.Down)
            {
                var away = state.Slots.Values.Where(s => s.Id.Home == node.Id && s.Phase == SlotPhase.Started && s.Owner != node.Id).ToArray();
                var taken = away.Length == 0 ? "" : $" By now {List(away.Select(s => $"{s.Id.Resource} runs on {s.Owner}"))}.";
                yield return new Incident(IncidentKind.NodeDown, name, node.Since, $"{name} is down", $"{Sentence(node.Reason)}{taken}", [name]);
            }
            else if (node.Standby == StandbyKind.Trouble)
                yield return new Incident(IncidentKind.NodeTrouble, name, node.Since, $"{name} has trouble of its own", Sentence(node.Reason), [name]);
        }
    }

    /// <summary>Nobody expects the return of a node that is inactive, or that an operator has given up.</summary>
    internal static bool IsMissed(ClusterState state, NodeId node) =>
        state.Definition!.Nodes.Any(n => n.Id == node && n.IsActive) && !RecoveryState.StillLost(state).Contains(node);

    private static IEnumerable<Incident> NotUpgraded(ClusterState state, Outsiders outsiders)
    {
        foreach (var node in state.Nodes.Values)
        {
            if (node.OriginalSince is not { } since) continue;
            var slots = state.Slots.Values.Where(s => outsiders.LeftTo(s)?.Node == node.Id).Select(s => s.Id).ToArray();
            var what = slots.Length == 0 ? "Nothing waits for it now." : $"It may run {List(slots.Select(s => s.Resource.ToString()))}: no other node starts {(slots.Length == 1 ? "it" : "them")}, even if {node.Id} is silent.";
            yield return new Incident(
                IncidentKind.NotUpgraded, node.Id.Value, since, $"{node.Id} still runs the DataReel Cluster Manager", what, [node.Id.Value, .. slots.SelectMany(s => NamesOf(state, s)).Distinct(StringComparer.Ordinal)]);
        }
    }

    private static IEnumerable<Incident> Slots(ClusterState state, IncidentFacts facts, Outsiders outsiders)
    {
        foreach (var slot in state.Slots.Values)
        {
            if (slot.IsRetired || outsiders.LeftTo(slot) is not null) continue;
            var id = slot.Id.ToString();
            var what = slot.Id.Resource.ToString();
            if (slot.Phase == SlotPhase.Unknown)
                yield return new Incident(IncidentKind.Unknown, id, slot.Since, slot.IsOccupied ? $"{what} is mounted on {slot.Owner}, not by drcm" : $"{what} may still run on {slot.Owner}, so no other node starts it", Sentence(slot.Reason, slot.OpenFailure), NamesOf(state, slot.Id));
            else if (slot.Phase is SlotPhase.Free or SlotPhase.Releasing && Stops.By(state, slot.Id) is null)
                yield return new Incident(IncidentKind.NotRunning, id, slot.Since, $"{what} runs nowhere", Sentence(slot.Reason, slot.OpenFailure), NamesOf(state, slot.Id));
            else if (facts.Reported.GetValueOrDefault(slot.Id) is { IsFailing: true } failing)
            {
                yield return new Incident(IncidentKind.NotRunning, id, default, $"{what} runs nowhere",
                    Sentence($"It failed on {slot.Owner}, which tries to start it again", failing.Detail),
                    NamesOf(state, slot.Id));
            }
            if (slot.Failures.IsEmpty) continue;
            var failures = List(slot.Failures.Select(f => $"{Sentences.Failures(f.Value)} on {f.Key}"));
            yield return new Incident(IncidentKind.Failing, id, slot.Since, $"{what} fails: {failures}", Sentence(slot.LastFailure), NamesOf(state, slot.Id));
        }
    }

    /// <summary>File systems that run on their owner and are also mounted on another node. No other incident reports them, because the slot itself is
    /// started.</summary>
    private static IEnumerable<Incident> MountedTwice(ClusterState state, IncidentFacts facts, Outsiders outsiders)
    {
        foreach (var slot in state.Slots.Values)
        {
            if (slot.Id.Resource.Kind != ResourceKind.Filesystem || slot.HeldIdentity.Length == 0 || slot.Phase is not (SlotPhase.Assigned or SlotPhase.Started)) continue;
            var (node, mount) = outsiders.Mounts
                .FirstOrDefault(m => m.Node != slot.Owner && m.Mount.Filesystem == slot.Id.Resource.Nickname);
            if (mount.Filesystem is null) continue;
            if (facts.Disks.FirstOrDefault(d => d.Slot == slot.Id && d.Copies.Any(c => c.Node == slot.Owner && c.Report is { IsPrimary: false })) is { } disk)
            {
                yield return new Incident(
                    IncidentKind.Unknown, slot.Id.ToString(), slot.Since, $"{node} is primary of {disk.Disk} without drcm",
                    $"{slot.Owner} cannot mount {slot.Id.Resource}. Stop what uses it on {node}, then run there: umount {mount.Point} && drbdadm secondary {disk.Disk}", NamesOf(state, slot.Id));
                continue;
            }
            yield return new Incident(
                IncidentKind.Unknown, slot.Id.ToString(), slot.Since, $"{slot.Id.Resource} is mounted twice, on {slot.Owner} and {node}",
                $"Two nodes with one file system destroy it. {slot.Owner} has it by drcm, {node} on {mount.Point} without: unmount it there at once, then check the file system.", NamesOf(state, slot.Id));
        }
    }

    private static IEnumerable<Incident> Foreign(ClusterState state, Outsiders outsiders)
    {
        foreach (var slot in state.Slots.Values)
        {
            Outsider[] found = [.. outsiders.Services(slot)];
            if (found.Length == 0) continue;
            var owner = slot.Owner is { } other ? $"{other} has it by drcm: both may write the same data. " : "No other node starts it meanwhile. ";
            yield return new Incident(
                IncidentKind.Foreign, slot.Id.ToString(), slot.Foreign.Values.Min(), $"{slot.Id.Resource} runs on {List(found.Select(o => o.Node.Value))}, not by drcm",
                $"{owner}{Sentence(List(found.Select(o => o.Remedy)))}",
                [.. NamesOf(state, slot.Id), .. found.Select(o => o.Node.Value)]);
        }
    }

    private static IEnumerable<Incident> Disturbed(ClusterState state)
    {
        foreach (var slot in state.Slots.Values)
        {
            foreach (var kind in slot.Disturbances.GroupBy(d => KindOf(d.Value.Trouble)))
            {
                if (kind.Key is not { } incident) continue;
                yield return new Incident(
                    incident, slot.Id.ToString(), kind.Min(d => d.Value.Since),
                    incident == IncidentKind.Claimed ? $"another machine answers for {slot.Id.Resource}" : $"{slot.Id.Resource} is disturbed on {List(kind.Select(d => d.Key.Value))}",
                    Sentence([.. kind.Select(d => $"{d.Key}: {d.Value.Detail}")]), [.. NamesOf(state, slot.Id), .. kind.Select(d => d.Key.Value)]);
            }
        }
    }

    /// <summary>Null if nobody has to act at once.</summary>
    private static IncidentKind? KindOf(AddressTrouble trouble) => trouble switch
    {
        AddressTrouble.Claimed => IncidentKind.Claimed,
        AddressTrouble.RemovedOften => IncidentKind.Disturbed,
        AddressTrouble.Removed or AddressTrouble.Added or AddressTrouble.OwnOfHost or AddressTrouble.TookRoutes => null,
    };

    private static IEnumerable<Incident> Links(ClusterState state)
    {
        var all = LinkTrouble.Of(state);
        foreach (var node in all.GroupBy(t => t.Node))
        {
            yield return new Incident(
                IncidentKind.LinkLost, node.Key.Value, node.Min(t => t.Lost.Since), List(node.Select(t => t.What)), Sentence(List(node.Select(t => t.Remedy))),
                [node.Key.Value, .. node.SelectMany(t => t.Served).SelectMany(s => NamesOf(state, s)).Distinct(StringComparer.Ordinal)]);
        }
        foreach (var (trouble, slot) in all.SelectMany(t => t.Served.Select(s => (t, s))))
        {
            yield return new Incident(
                IncidentKind.Unreachable, slot.ToString(), trouble.Lost.Since, $"clients cannot reach {slot.Resource} on {trouble.Node}",
                Sentence(trouble.What, "No other node that can run it has a working link"), NamesOf(state, slot));
        }
    }

    private static IEnumerable<Incident> Unfit(ClusterState state, IncidentFacts facts)
    {
        // A split brain has an incident of its own.
        var all = UnfitNode.Of(state).RemoveAll(u => facts.Disks.Any(d => d.SplitBrain is not null && DrbdSource.NameOf(d.Disk) == u.What))
            .RemoveAll(u => HostFault.Of(u.What) is { IsRemark: true });
        foreach (var node in all.Where(u => u.Served.IsEmpty).GroupBy(u => u.Node))
        {
            yield return new Incident(
                IncidentKind.CheckBad, node.Key.Value, node.Min(u => u.Known.Since), List(node.Select(u => u.Title)),
                Sentence(List(node.Select(u => u.Problem))), [node.Key.Value]);
        }
        foreach (var slot in all.SelectMany(u => u.Served.Select(s => (Unfit: u, Slot: s))).GroupBy(u => u.Slot, u => u.Unfit))
        {
            yield return new Incident(
                IncidentKind.ChecksBad, slot.Key.ToString(), slot.Min(u => u.Known.Since), $"{slot.Key.Resource} is where it does not work",
                Sentence(List(slot.Select(u => u.Problem)), "No other node that can run it is better"), NamesOf(state, slot.Key));
        }
    }

    private static IEnumerable<Incident> Databases(ClusterState state, IncidentFacts facts)
    {
        foreach (var database in facts.Databases)
        {
            var (name, id) = (database.Slot.Resource, database.Slot.ToString());
            if (database.WhyNoPrimary is { } why)
            {
                var since = state.Slots.GetValueOrDefault(database.Slot) is { Phase: SlotPhase.Free } free ? free.Since : default;
                yield return new Incident(
                    IncidentKind.NotRunning, id, since, $"{name} has no primary", Sentence(why), NamesOf(state, database.Slot));
            }
            else if (database.WhyCommitsWait is { } waits)
            {
                yield return new Incident(IncidentKind.NotRunning, id, default, $"{name} acknowledges no commit", Sentence(waits), NamesOf(state, database.Slot));
            }
            else if (database.WhyNoSuccessor is { } whyNot)
            {
                yield return new Incident(
                    IncidentKind.NoStandby, id, default, $"no standby can take over {name} from {database.Primary}", Sentence(whyNot),
                    NamesOf(state, database.Slot));
            }
        }
    }

    private static IEnumerable<Incident> Disks(ClusterState state, IncidentFacts facts) => facts.Disks.Where(d => d.SplitBrain is not null).Select(d => new Incident(
        IncidentKind.SplitBrain, d.Slot.ToString(), default, $"{d.Disk} was written on {List(d.Copies.Select(c => c.Node.Value))} while they were apart", Sentence(d.SplitBrain!),
        [.. NamesOf(state, d.Slot), .. d.Copies.Select(c => c.Node.Value)]));

    private static IEnumerable<Incident> Fencing(ClusterState state, IncidentFacts facts) => facts.FencingFailed.Where(f => f.Value.Failed > 0).Select(f => new Incident(
        IncidentKind.FencingFailed, f.Key.Value, state.Nodes.GetValueOrDefault(f.Key)?.Since ?? default, $"{f.Key} cannot be fenced",
        $"{f.Key} is down and may still run exclusive resources, which no other node takes over until {f.Key} is fenced. {Sentences.Attempts(f.Value.Failed, f.Value.Why)}.", [f.Key.Value]));

    /// <summary>Has the same key as the node's incident in <see cref="Flapping"/>, so that there is one alert.</summary>
    private static IEnumerable<Incident> Unstable(ClusterState state) =>
        from node in state.Nodes.Values
        where node.DelaysFailback && IsMissed(state, node.Id)
        select new Incident(
            IncidentKind.Flapping, node.Id.Value, node.Deaths!.At[0], $"{node.Id} comes and goes",
            $"{node.Id} {Deaths.Often}. Nothing fails back before it {Deaths.Quiet}, or an operator runs "
            + $"{Deaths.EndingCommand(node.Id.Value)}. It still takes over from nodes that fail.",
            [node.Id.Value]);

    private static IEnumerable<Incident> Flapping(ClusterState state, IncidentFacts facts) => facts.Flapping.Select(f => new Incident(
        IncidentKind.Flapping, f.Subject, f.Since, $"{f.Subject} comes and goes",
        f.IsNode ? $"{f.Subject} went down {f.Count} times within an hour." : $"{f.Subject} changed its owner {f.Count} times within an hour.",
        SlotId.TryParse(f.Subject, out var slot) ? NamesOf(state, slot) : [f.Subject]));

    private static IEnumerable<Incident> SpareVoters(ClusterState state)
    {
        var missing = state.Voters.Where(v => state.Nodes.GetValueOrDefault(v)?.Status != NodeStatus.Up).ToArray();
        if (missing.Length == 0 || state.Voters.Count - missing.Length != state.Majority) yield break;
        var up = state.Voters.Except(missing);
        yield return new Incident(
            IncidentKind.NoSpareVoter, "voters", missing.Max(v => state.Nodes.GetValueOrDefault(v)?.Since ?? default), "no other voter may fail",
            $"{up.Count} of {state.Voters.Count} voters are up, without {List(missing.Select(v => v.Value))}: if one more of them fails, there is no majority, and nothing exclusive runs.",
            [.. missing.Select(v => v.Value)]);
    }

    private static IEnumerable<Incident> Solo(ClusterState state)
    {
        if (state.Pair is not { IsSolo: true, IsTold: true } pair) yield break;
        var owner = pair.Generation.Owner;
        yield return new Incident(
            IncidentKind.Solo, owner.Value, state.Nodes.GetValueOrDefault(owner)?.Since ?? default, $"{owner} continues alone",
            $"{owner} was sure that the other node is gone, and runs everything in generation {pair.Generation}. No node is left to take over from it.", [.. state.Nodes.Keys.Select(n => n.Value)]);
    }

    /// <summary>Lasts until both nodes are one cluster again, and at least for an hour, so that people notice it.</summary>
    private static IEnumerable<Incident> Conflict(ClusterState state, IncidentFacts facts)
    {
        if (state.Pair is not { Lost: { IsFirst: false } lost } pair || !(pair.IsSolo || facts.ConflictAt is not null)) yield break;
        var (owner, other) = (pair.Generation.Owner, lost.Owner);
        yield return new Incident(
            IncidentKind.Conflict, other.Value, facts.ConflictAt ?? state.Nodes.GetValueOrDefault(owner)?.Since ?? default, $"{owner} and {other} both continued alone",
            $"Until {other} released, both may have owned the same resources. The history of {owner} counts; the log of {other} is set aside there.", [owner.Value, other.Value]);
    }

    private static IEnumerable<Incident> Undelivered(ClusterState state) => AlertState.Of(state).Failing.Select(f => new Incident(
        IncidentKind.Undelivered, f.Key, f.Value.Since, $"alerts to {f.Key} do not arrive", $"{f.Value.By} tried: {Sentence(f.Value.Detail)}", []));

    private static string Sentence(params ReadOnlySpan<string> texts)
    {
        var joined = "";
        foreach (var text in texts)
        {
            if (text.Length == 0 || joined.Contains(text, StringComparison.Ordinal)) continue;
            var trimmed = text.TrimEnd('.', ' ');
            joined += $"{(joined.Length > 0 ? " " : "")}{trimmed}.";
        }
        return joined;
    }
}
