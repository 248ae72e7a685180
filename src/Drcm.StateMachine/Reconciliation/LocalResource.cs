using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.StateMachine.Reconciliation;

internal enum LocalPhase
{
    Absent,

    /// <summary>A start is running, was interrupted, or has failed and will be repeated: parts of the resource may be
    /// here.</summary>
    Starting,

    Running,

    Stopping,

    /// <summary>A stop failed; tried again after a back-off.</summary>
    Unknown,
}

/// <summary>One physical resource on this node, whichever slots it serves. Mutable; owned by the reconciler.</summary>
/// <param name="self">This node.</param>
internal sealed class LocalResource(ResourceId id, ResourceDefinition row, NodeId self)
{
    public ResourceId Id { get; } = id;

    /// <summary>The row in force, for the next start.</summary>
    public ResourceDefinition Row { get; private set; } = row;

    /// <summary>Index of the newest configuration that contains the resource.</summary>
    public LogIndex ConfiguredAt { get; private set; }

    /// <summary>Index of the configuration that added the resource, or added it again. All later ones contain
    /// it.</summary>
    public LogIndex CameAt { get; private set; }

    /// <summary>The row by which the resource was started, with those changes of newer rows that apply at once. Null:
    /// the resource is stopped here.</summary>
    public ResourceDefinition? Started { get; private set; }

    /// <summary>The definition that stops and checks use.</summary>
    public ResourceDefinition Here => Started ?? Row;

    /// <summary>The row now describes another resource than the running one.</summary>
    public bool IsOutdated { get; private set; }

    public LocalPhase Phase { get; set; }

    public ActionRequest? Action { get; set; }

    /// <summary>This node has nothing to do with the resource at present, so steps pass over it.</summary>
    public bool IsAsleep { get; set; }

    /// <summary>Resources that this one uses, mostly file systems, according to the newest configuration that contains
    /// it.</summary>
    public ImmutableArray<ResourceId> Uses { get; private set; } = FilesystemUses.Named(row);

    /// <summary>Members of the same group that start before this one.</summary>
    public ImmutableArray<ResourceId> Before { get; private set; } = [];

    /// <summary>The resource uses an exclusive one, and has to stop before that can be released.</summary>
    public bool UsesExclusive { get; private set; }

    /// <summary>The resource is a member of a group. Then the order of the group applies, not that of the
    /// kinds.</summary>
    public bool IsGrouped { get; private set; }

    /// <summary>An earlier daemon started the resource, and this one has not checked it yet: the guard may have
    /// released it in between.</summary>
    public bool IsUnseen { get; set; }

    /// <summary>The resource had to stop when a lease ended, but another resource had to stop first.</summary>
    public bool IsToRelease { get; set; }

    /// <summary>The lost lease for which the resource is being stopped; null: there is none.</summary>
    public LeaseLoss? StoppedFor { get; set; }

    /// <summary>The log has promoted this node's replica of the database.</summary>
    public bool IsPromoted { get; set; }

    /// <summary>See <see cref="ActionRequest.MayGoBack"/>.</summary>
    public bool MayGoBack { get; set; }

    /// <summary>The resource's stop also ends the database server, because an operator or a job has stopped the
    /// database.</summary>
    public bool EndsServer { get; set; }

    public bool IsKillSent { get; set; }

    /// <summary>Something of the resource was already here when the present start began.</summary>
    public bool WasHere { get; set; }

    /// <summary>The last start could not succeed on this node, and nothing was here before it.</summary>
    public bool IsStartImpossible { get; set; }

    /// <summary>Why its agent calls the running resource degraded; null: it does not.</summary>
    public string? Degraded { get; set; }

    /// <summary>How the program of an application has ended, if its row allows no restart. Null: it runs, as far as
    /// known.</summary>
    public Halt? Ended { get; set; }

    /// <summary>The resource is stopped only to be started again under the same token, so the stop does not finish the
    /// token.</summary>
    public bool IsToRestart { get; set; }

    /// <summary>The resource must be stopped before the next start. A program that cannot be checked may still be here,
    /// and a second start would run it twice. By the OCF standard, an agent also stops what it could not
    /// start.</summary>
    public bool IsStoppedFirst =>
        Phase == LocalPhase.Starting
        && (!Here.Id.Kind.CanBeSeen() || (FailuresInRow > 0 && Here is ScriptedDefinition { Agent: not null }));

    /// <summary>The slot and token under which the resource was last started. A resource that is found here without a
    /// record counts as this node's own.</summary>
    public SlotId Slot { get; set; } = new(id, self);

    public LogIndex Token { get; set; }

    /// <summary>The token under which its start was last prepared.</summary>
    public LogIndex PreparedFor { get; set; }

    /// <summary>Failed starts or monitors in a row; sets the back-off.</summary>
    public int FailuresInRow { get; set; }

    /// <summary>Failures that the log counts against this node.</summary>
    private int _counted;
    private int _logged;

    public int StopFailures { get; set; }

    /// <summary>Text of the newest failed stop.</summary>
    public string? StopProblem { get; set; }

    public TimeSpan NextStop { get; set; }

    public int MonitorFailures { get; set; }

    public TimeSpan NextTry { get; set; }

    public TimeSpan NextMonitor { get; set; }

    /// <summary>A process of the resource has ended, and no monitor has run since.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Number of times that its processes ended with less than <see cref="Reconciler.EndsSpan"/> between two
    /// ends.</summary>
    public int EndsInRow { get; set; }

    public TimeSpan LastEnd { get; set; }

    public TimeSpan MonitorBegan { get; set; }

    /// <summary>A process has ended, and the monitor takes so long that it is probably starting the resource again.
    /// The resource is not reported as running until that monitor has finished.</summary>
    public bool IsInDoubt { get; set; }

    /// <summary>Number of removals by other programs with less than <see cref="Reconciler.EndsSpan"/> between two of
    /// them.</summary>
    public int Removals { get; set; }

    public TimeSpan LastRemoval { get; set; } = TimeSpan.MinValue / 2;

    public TimeSpan? WantedSince { get; set; }

    public TimeSpan? UnwantedSince { get; set; }

    /// <summary>The node gives the resource up, but it runs on until a slower one has stopped.</summary>
    public bool GoesOn { get; set; }

    /// <summary>The resource must still be probed, after the daemon's start or because somebody may have added
    /// it.</summary>
    public bool NeedsProbe { get; set; }

    /// <summary>The stop that <c>stop_at_boot</c> asks for has not begun yet.</summary>
    public bool NeedsBootStop { get; set; }

    /// <summary>A probe has found the resource. It is not decided yet whether drcm started it.</summary>
    public bool IsFound { get; set; }

    public bool MayBeHere => Phase != LocalPhase.Absent || NeedsProbe || Action is { Kind: not ActionKind.Look };

    /// <summary>The node polls whether the resource runs without drcm. By its newest row, it is a service that only one
    /// node at a time runs, and that this node may run.</summary>
    public bool IsLookedFor { get; private set; }

    /// <summary>This daemon knows whether the resource runs here: the script has reported it, or drcm itself has run
    /// the resource here.</summary>
    public bool IsAsked { get; private set; }

    public TimeSpan NextAsk { get; set; }

    /// <summary>The newest token after which the service was checked because its slot was to move.</summary>
    public LogIndex AskedAfter { get; set; }

    /// <summary>The resource runs here, but was started without drcm.</summary>
    public bool IsForeign { get; set; }

    /// <summary>Sockets, timers and paths that would start the foreign instance again, separated by blanks.</summary>
    public string ForeignTriggers { get; set; } = "";

    /// <summary>A foreign instance was found, and the log does not have it yet. Until then it is reported, also if it
    /// is stopped before there is a leader, as at boot.</summary>
    public bool IsForeignUnlogged { get; set; }

    /// <summary>The resource is in maintenance, or was until now and has not been checked since.</summary>
    public bool IsMaintained { get; set; }

    /// <summary>The resource was checked after the end of the maintenance.</summary>
    public bool IsCheckedAfterMaintenance { get; set; }

    /// <summary>Somebody has stopped the resource during the maintenance.</summary>
    public bool IsStoppedByHand { get; set; }

    /// <summary>No monitor has succeeded since the end of a maintenance. Until one succeeds, failures do not count
    /// against this node.</summary>
    public bool IsForgiven { get; set; }

    /// <summary>The resource had to stop when a lease ended, and the guard may have stopped it.</summary>
    public bool MayBeReleased { get; set; }

    /// <summary>The script or the kernel can show whether the resource is here, and asking them starts
    /// nothing.</summary>
    public bool CanBeProbed => Id.Kind.CanBeSeen() || Here.AnswersStatus;

    /// <summary>The resource is released when a lease ends, because it is exclusive or uses an exclusive file
    /// system.</summary>
    public bool IsLeased { get; private set; } = row.IsExclusive;

    private bool _wasLookedFor;

    /// <summary>Requests one probe of an exclusive resource other than a service, because the host may have it without
    /// a record by drcm.</summary>
    public void ProbeOnce()
    {
        if (_wasLookedFor || Started is not null || IsStoppedByHand)
            return;
        if (Row.IsExclusive && Id.Kind != ResourceKind.Service)
            NeedsProbe = _wasLookedFor = true;
    }

    /// <summary>Takes the row of a configuration.</summary>
    /// <param name="configuredAt">Index of the configuration.</param>
    /// <param name="formerAt">Index of the previous configuration; none: this is the first one that this daemon
    /// knows.</param>
    /// <param name="isInForce">False: the log is still being read, so the row is history.</param>
    public void Follow(ResourceDefinition row, LogIndex configuredAt, LogIndex formerAt, bool isInForce)
    {
        if (ConfiguredAt != formerAt || formerAt == LogIndex.None)
            CameAt = configuredAt;
        ConfiguredAt = configuredAt;
        if (Row.IsAnotherThan(row))
            IsAsked = IsForeign = _wasLookedFor = false;
        // A changed row ends the pause after failures.
        if (isInForce && Row != row)
            NextTry = TimeSpan.Zero;
        if (isInForce && Row.Answers != row.Answers)
            NextMonitor = TimeSpan.Zero;
        Row = row;
        if (Started is not { } started)
            return;
        BeHere(isInForce ? ChangedRow.WhileRunning(started, row) : started);
    }

    /// <summary>Takes the relations to other resources from a configuration. Not called for a resource that has left
    /// the configuration: it keeps its relations until it has stopped.</summary>
    public void Relate(Topology topology)
    {
        Uses = topology.Uses.GetValueOrDefault(Id, []);
        IsGrouped = topology.Groups.TryGetValue(Id, out var group);
        Before = group is null ? [] : [.. group.Before(Id)];
        UsesExclusive = topology.UsesExclusive(Id);
        IsLeased = Row.IsExclusive || topology.UsesExclusive(Id);
        IsLookedFor =
            topology.IsLookedFor(Row)
            && topology.Nodes.TryGetValue(self, out var node)
            && ReleaseRules.MayRun(node, Id);
    }

    /// <summary>Records that the resource, or a part of it, may be on this node from now on.</summary>
    /// <param name="started">The row by which it was started.</param>
    public void BeHere(ResourceDefinition started)
    {
        Started = started;
        IsOutdated = started.IsAnotherThan(Row);
    }

    /// <summary>Follows the failures in the log. If they were cleared, for example after a repair, the next try comes
    /// at once.</summary>
    /// <param name="failures">Those of the slot that this node has; 0 without one.</param>
    /// <param name="logged">Those of all slots. The entry that counts a failure may also take the slot away.</param>
    public void Count(int failures, int logged, TimeSpan now)
    {
        if (failures < _counted || (logged < _logged && NextTry > now))
            (NextTry, FailuresInRow) = (now, Math.Min(FailuresInRow, 1));
        (_counted, _logged) = (failures, logged);
    }

    /// <summary>Records that a check has shown whether the resource runs on this node.</summary>
    public void BeKnown(TimeSpan nextAsk) => (IsAsked, NextAsk) = (true, nextAsk);

    /// <summary>Records that the resource is stopped.</summary>
    public void BeGone()
    {
        Phase = LocalPhase.Absent;
        Started = null;
        Ended = null;
        StoppedFor = null;
        IsToRelease = MayBeReleased = false;
        IsOutdated = false;
        IsForeign = false;
    }
}
