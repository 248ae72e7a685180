using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.Property.Tests.Decisions;

/// <summary>State of one slot on one host.</summary>
internal sealed class ModelRun
{
    public required LogIndex Token { get; init; }

    public RunPhase Phase { get; set; }

    public int Failures { get; set; }

    public string Detail { get; set; } = "";

    public bool IsConflict { get; set; }

    /// <summary>Why it does not run, although the host leaves it as it is.</summary>
    public Halt? Halt { get; set; }

    public SlotReport ReportFor(SlotId slot) =>
        new(slot, Token, Phase, Failures, Detail) { IsConflict = IsConflict, Halt = Halt };
}

/// <summary>A host that carries out what the log says, unless the test changes that.</summary>
internal sealed class ModelHost(NodeId id)
{
    /// <summary>After this many failures, the next try comes later than the end of the test.</summary>
    private const int FailuresMax = 3;

    public NodeId Id { get; } = id;

    public long Incarnation { get; private set; }

    public int Boot { get; private set; }

    /// <summary>Number of spools that the host has had.</summary>
    public int Spool { get; private set; } = 1;

    /// <summary>Feature level of the installed release.</summary>
    public int Level { get; private set; } = FeatureLevel.First;

    /// <summary>The daemon runs, and the leader receives its messages.</summary>
    public bool IsHeard { get; set; }

    public bool IsAlive { get; private set; }

    public bool IsLeaving { get; set; }

    /// <summary>The host shuts down as well.</summary>
    public bool IsHostLeaving { get; set; }

    public string Trouble { get; set; } = "";

    /// <summary>Wall clock of the host.</summary>
    public DateTimeOffset Clock { get; set; }

    /// <summary>How far that clock is ahead of the right time.</summary>
    public TimeSpan ClockError { get; set; }

    /// <summary>The node's cm.cfg, if somebody has edited it; null: not edited.</summary>
    public EditedFile? Edited { get; set; }

    public bool HoldsExclusive { get; set; }

    /// <summary>Exclusive file systems that were mounted without drcm, with their mount points.</summary>
    public SortedDictionary<ResourceId, string> Mounts { get; } = [];

    /// <summary>Services that somebody has started on this host without drcm.</summary>
    public SortedSet<ResourceId> Foreign { get; } = [];

    /// <summary>Sockets and timers that would start such services again.</summary>
    public SortedDictionary<ResourceId, string> Triggers { get; } = [];

    /// <summary>Interfaces of this host that do not work.</summary>
    public SortedDictionary<string, LinkFault> Links { get; } = new(StringComparer.Ordinal);

    /// <summary>What the host cannot serve, with the reason.</summary>
    public SortedDictionary<string, string> Unfit { get; } = new(StringComparer.Ordinal);

    /// <summary>Copies of replicated databases.</summary>
    public SortedDictionary<string, ModelCopy> Databases { get; } = new(StringComparer.Ordinal);

    /// <summary>What DRBD says about each resource.</summary>
    public SortedDictionary<string, DiskReport> Disks { get; } = new(StringComparer.Ordinal);

    /// <summary>The daemon has not checked for mounts and foreign services since the newest configuration.</summary>
    public bool IsBlind { get; set; }

    /// <summary>Applied index of a node that lags; null: the node keeps up with the log.</summary>
    public LogIndex? AppliedAt { get; set; }

    public SortedDictionary<SlotId, ModelRun> Runs { get; } = [];

    public SortedDictionary<NodeId, Expiry> Expiries { get; } = [];

    /// <summary>Nodes whose hosts answer like the DataReel Cluster Manager.</summary>
    public SortedSet<NodeId> Originals { get; } = [];

    public SortedSet<SlotId> Unstoppable { get; } = [];

    /// <summary>Slots whose stop does not end.</summary>
    public SortedSet<SlotId> Stopping { get; } = [];

    /// <summary>Scripts hang, so the host starts and stops nothing.</summary>
    public bool IsStuck { get; set; }

    public SortedSet<SlotId> Unstartable { get; } = [];

    /// <summary>Slots whose start does not end.</summary>
    public SortedSet<SlotId> Starting { get; } = [];

    public NodeReport? LastReport { get; private set; }

    public void BootAnew()
    {
        Boot++;
        Runs.Clear();
        Mounts.Clear();
        Foreign.Clear();
        Restart();
    }

    /// <summary>The daemon starts on an empty spool, so its promises are lost.</summary>
    public void Wipe()
    {
        Spool++;
        Expiries.Clear();
        Restart();
    }

    /// <summary>Starts a new incarnation. Resources keep running.</summary>
    public void Restart()
    {
        Incarnation++;
        IsAlive = IsHeard = true;
        IsLeaving = IsHostLeaving = false;
        foreach (var run in Runs.Values)
            run.Failures = 0;
    }

    /// <summary>Restarts the daemon with a release of the given feature level.</summary>
    public void Install(int level)
    {
        Level = level;
        Restart();
    }

    public void Die()
    {
        IsAlive = IsHeard = IsLeaving = false;
        Runs.Clear();
    }

    /// <summary>The daemon ends. What it has not stopped keeps running.</summary>
    public void Exit() => IsAlive = IsHeard = IsLeaving = IsHostLeaving = false;

    public void Refresh(ClusterState state) =>
        LastReport = new NodeReport
        {
            Node = Id,
            Incarnation = new Incarnation(Incarnation),
            BootId = $"boot-{Boot}",
            Identity = $"spool-{Spool}",
            Applied = AppliedAt ?? state.Version,
            Epoch = state.Nodes.GetValueOrDefault(Id)?.Epoch ?? default,
            ConfigDigest = Edited?.Digest ?? "",
            EditedAfter = Edited?.After ?? default,
            IsLeaving = IsLeaving,
            IsHostLeaving = IsHostLeaving,
            Trouble = Trouble,
            HoldsExclusive = HoldsExclusive,
            Slots = [.. Runs.Select(r => r.Value.ReportFor(r.Key))],
            Expiries = [.. Expiries.Values],
            MountsSeenFor = IsBlind ? default : state.ConfiguredAt,
            Mounts = MountReport.Bounded(Mounts.Select(m => new MountReport(m.Key.Nickname, m.Value))),
            Originals = [.. Originals],
            IsForeignOpen = IsBlind,
            Foreign = [.. Foreign.Where(f => !Runs.Keys.Any(r => r.Resource == f))],
            Triggers = [.. Triggers.Where(t => Foreign.Contains(t.Key)).Select(t => new TriggerReport(t.Key, t.Value))],
            Links = [.. Links.Select(l => new LinkReport(l.Key, l.Value))],
            Unfit = [.. Unfit.Select(u => new UnfitReport(u.Key, u.Value))],
            Clock = state.Level >= FeatureLevel.Third ? Clock : null,
            Databases = state.Level >= FeatureLevel.Third ? [.. Databases.Values.Select(d => d.Report(state))] : [],
            Disks = state.Level >= FeatureLevel.Third ? [.. Disks.Values] : [],
            Level = Level,
            Release = $"{Level}.0",
        };

    /// <summary>Acts on the state of the log. Returns true if something changed.</summary>
    public bool React(ClusterState state)
    {
        if (!IsAlive || IsStuck || AppliedAt is not null)
            return false;
        var changed = ForgetForeignRuns(state);
        foreach (var slot in state.Slots.Values)
        {
            if (slot.Owner == Id)
                changed |= ReactTo(state, slot);
        }
        foreach (var node in Expiries.Keys.ToArray())
        {
            if (
                state.Nodes.TryGetValue(node, out var known)
                && (known.Status != NodeStatus.Up || known.Round <= Expiries[node].Round)
            )
                continue;
            changed |= Expiries.Remove(node);
        }
        return changed;
    }

    private bool ReactTo(ClusterState state, SlotState slot)
    {
        if (!Runs.TryGetValue(slot.Id, out var run) || run.Token != slot.Token)
            Runs[slot.Id] = run = new ModelRun { Token = slot.Token, Phase = RunPhase.Starting };
        var before = (run.Phase, run.Failures);
        if (slot.IsOccupied && Mounts.ContainsKey(slot.Id.Resource))
        {
            run.Phase = RunPhase.Starting;
        }
        else if (slot.Phase is SlotPhase.Revoked or SlotPhase.Unknown or SlotPhase.Releasing)
        {
            run.Phase =
                Unstoppable.Contains(slot.Id) ? RunPhase.Unknown
                : Stopping.Contains(slot.Id) ? RunPhase.Stopping
                : RunPhase.Stopped;
            run.Detail = run.Phase == RunPhase.Unknown ? "stop timed out" : "";
        }
        else if (Unstartable.Contains(slot.Id) && run.Failures < FailuresMax)
        {
            run.Failures++;
            run.Detail = "exit status 1";
        }
        else if (run.Phase == RunPhase.Starting && !Unstartable.Contains(slot.Id) && HasFilesystems(state, slot.Id))
        {
            run.Phase = Starting.Contains(slot.Id) ? RunPhase.Starting : RunPhase.Started;
        }
        return before != (run.Phase, run.Failures);
    }

    /// <summary>As in the reconciler, a resource starts after the file systems that it uses.</summary>
    private bool HasFilesystems(ClusterState state, SlotId slot) =>
        Topology
            .Of(state.Definition!)
            .Uses.GetValueOrDefault(slot.Resource, [])
            .All(f => Runs.Any(r => r.Key.Resource == f && r.Value.Phase == RunPhase.Started));

    /// <summary>What could not be stopped is reported for as long as it is here.</summary>
    private bool ForgetForeignRuns(ClusterState state)
    {
        var foreign = Runs
            .Keys.Where(s =>
                state.Slots.GetValueOrDefault(s)?.Owner != Id
                && !(Unstoppable.Contains(s) && Runs[s].Phase == RunPhase.Unknown)
            )
            .ToArray();
        foreach (var slot in foreign)
            Runs.Remove(slot);
        return foreign.Length > 0;
    }
}
