using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.Decisions.Directories;
using Drcm.StateMachine.Decisions.Drbd;
using Drcm.StateMachine.Decisions.Placing;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>One way to keep data on several nodes, as the leader's decisions see it. Each has its own protocol and its
/// own proof, and overrides only what that needs.</summary>
internal abstract class Replication
{
    /// <summary>In the order in which they are asked.</summary>
    public static ImmutableArray<Replication> All { get; } =
    [new DirectoryReplication(), new DatabaseReplication(), new DiskReplication()];

    /// <summary>What forecasts have to know about each of them.</summary>
    public static ImmutableArray<ReplicaPrediction> Predictions { get; } = [.. All.Select(kind => kind.Prediction)];

    protected virtual ReplicaPrediction Prediction => ReplicaPrediction.None;

    /// <summary>What placement has to know; null: the configuration has no such data.</summary>
    public abstract ReplicaRules? RulesAt(ClusterState state, LeaderView view);

    /// <summary>Decides a command of its own.</summary>
    /// <returns>False: it is not one.</returns>
    public abstract bool TryRun(Plan plan, Command command);

    /// <summary>The step after the deaths of a decision, before any slot is placed.</summary>
    public virtual void Decide(Plan plan, LeaderView view) { }

    /// <summary>The step between the stops and the starts of a decision.</summary>
    public virtual void BeforeStarts(Plan plan, LeaderView view) { }

    /// <summary>The step after all slots are placed.</summary>
    public virtual void AfterStarts(Plan plan, LeaderView view) { }

    /// <summary>Adds to the first entry of a recovered cluster.</summary>
    public virtual void AfterRecovery(Plan plan, NodeId[] lost) { }

    /// <summary>Adds to the entry of a new configuration.</summary>
    /// <param name="before">The state without that entry.</param>
    public virtual void AfterConfigure(Plan plan, ClusterState before) { }

    /// <summary>Why a new configuration would harm the data; null: it would not.</summary>
    public virtual string? WhyNotConfigure(ClusterState state, ClusterDefinition next) => null;

    /// <summary>Whether the name in a report of what a node cannot serve is about such data.</summary>
    public virtual bool IsSubjectOf(string what) => false;

    /// <summary>Whether that is still true, although the node has left it out of its report.</summary>
    public virtual bool IsStillUnfit(ClusterState state, NodeReport report, string what) => false;

    /// <summary>Why <c>drcm resource restart</c> is the wrong command for the slot; null: it is not.</summary>
    public virtual string? WhyNotRestart(SlotId slot) => null;

    /// <summary>What else an operator's stop of the slot means; null: nothing.</summary>
    public virtual string? NoteOnStop(ClusterState state, SlotId slot) => null;
}
