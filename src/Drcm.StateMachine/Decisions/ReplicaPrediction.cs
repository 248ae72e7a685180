using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Decisions;

/// <summary>What the nodes would tell the leader about their replicated data if they did what the log says. Forecasts
/// ask it. This class has the answers for data of which nodes report nothing.</summary>
internal class ReplicaPrediction
{
    public static readonly ReplicaPrediction None = new();

    /// <summary>The state before the first configuration, on hosts that are set up as the manual says.</summary>
    public virtual ClusterState SetUp(ClusterState empty, ClusterDefinition definition) => empty;

    /// <summary>Adds what such a host has before the cluster starts.</summary>
    public virtual NodeReport WithFirstCopies(NodeReport report, ClusterDefinition definition) => report;

    /// <summary>What an operator runs once in a new cluster. The slots that need it do not start before.</summary>
    public virtual IEnumerable<Command> FirstCommands(ClusterDefinition definition) => [];

    /// <summary>Whether the unit waits for one of the <see cref="FirstCommands"/>.</summary>
    public virtual bool AwaitsFirstCommand(Unit unit) => false;

    /// <summary>Adds what the log knows, for a node of which there is no report.</summary>
    public virtual NodeReport WithKnownCopies(NodeReport report, ClusterState state) => report;

    /// <summary>The report of a node whose copies have followed the state.</summary>
    public virtual HeardReport Following(HeardReport heard, ClusterState state) => heard;

    /// <summary>The report of a node after the leader has accepted a command.</summary>
    public virtual NodeReport After(Command command, NodeReport report) => report;

    /// <summary>The commands that nodes send by themselves.</summary>
    /// <param name="isLost">Lost nodes send nothing.</param>
    /// <param name="first">The state at the beginning of the forecast.</param>
    public virtual ImmutableArray<Command> Sent(ClusterState state, Func<NodeId, bool> isLost, ClusterState first) =>
        [];

    /// <summary>The times until the decisions that wait for time alone.</summary>
    public virtual IEnumerable<TimeSpan> Deadlines(ClusterState state, LeaderView view) => [];
}
