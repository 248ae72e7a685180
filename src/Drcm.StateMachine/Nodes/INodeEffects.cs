using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>Requests of a <see cref="NodeCore"/>, in the order in which they must take effect. The daemon carries them
/// out on real sockets, files and processes, a simulator on simulated ones.</summary>
public interface INodeEffects : IReconcilerEffects
{
    /// <summary>Whether the host is fit for a <see cref="LongerLease"/>: the kernel gate closes all its addresses, and
    /// the daemon need not wait for a core. Read at each step.</summary>
    bool ReleasesAtOnce => false;

    void Send(NodeId to, Message message);

    /// <summary>Answers the message that is being handled, at the address that it came from and signed with its key.
    /// The sender may be in no configuration, and know no other key.</summary>
    void Refuse(AnswerMessage refusal);

    /// <summary>Write and flush, then <see cref="NodeCore.PromiseStored"/>; on failure
    /// <see cref="NodeCore.PromiseFailed"/>.</summary>
    void StorePromises(long writeId, PromiseTable table);

    /// <summary>Append to the log as its leader, then call <see cref="NodeCore.ProposalEnded"/> in any case.</summary>
    void Propose(long id, LogIndex expectedVersion, ImmutableArray<ReasonedEvent> events, string actor);

    /// <summary>Change the log's members as its leader, then call <see cref="NodeCore.MembersChanged"/> in any case.
    /// One at a time.</summary>
    void ChangeMembers(LogStep step);

    /// <summary>Run the fence agent, then call <see cref="NodeCore.FenceEnded"/> in any case. One at a time.</summary>
    void Fence(FenceStep step);

    /// <summary>Ask whether the host of a silent node runs the DataReel Cluster Manager; if it answers,
    /// <see cref="NodeCore.OriginalHeard"/>.</summary>
    void AskOriginal(NodeId node);

    /// <summary>Ask arbitrator and peer at the same moment, then call <see cref="NodeCore.Sampled"/> within a tenth of
    /// D (T1).</summary>
    void Sample(long id);

    /// <summary>Create and flush a log whose only member is this node. <paramref name="first"/> makes its first state
    /// from everything in this node's own log, committed or not. Then write and flush the promise file, in place of any
    /// write before it, and continue with the new log. Ends with <see cref="NodeCore.GenerationBegun"/> or
    /// <see cref="NodeCore.GenerationFailed"/>. The former log is kept.</summary>
    void BeginGeneration(PromiseTable promises, Func<ClusterState, ClusterState> first);

    /// <summary>Set the log aside, start an empty one in the generation of <paramref name="promises"/>, and restart the
    /// daemon (T5). Nothing exclusive runs here at that moment; other resources may continue to run.</summary>
    /// <param name="promises">Content of the promise file from then on.</param>
    void TakeOver(PromiseTable promises);

    /// <summary>Restart the daemon without a handover, with a greater incarnation than <paramref name="after"/>.
    /// </summary>
    void Restart(Incarnation after);

    /// <summary>The cluster was recovered without this host. Stop the servers of its databases, which need no lease,
    /// and give them no further order.</summary>
    void Discarded(ClusterDefinition definition);

    /// <summary>The end of the lease has changed. Programs that outlive the daemon need it, because they may act only
    /// until then. Null: there is no lease.</summary>
    void LeaseMoved(TimeSpan? leaseEnd);

    /// <summary>Pass the order to the guard and the deadline timer. It takes effect at once, because later effects rely
    /// on it.</summary>
    void GiveOrder(GuardOrder order);

    /// <summary>One entry of the log has been applied.</summary>
    void Applied(LogIndex index, Term term, EventBatch batch, ImmutableArray<AppliedEvent> events);

    /// <summary>The projection jumps from <paramref name="from"/> to the state of a snapshot. This node has not applied
    /// the entries in between.</summary>
    void Restored(LogIndex from, ClusterState state);

    /// <summary>An operator's command has ended.</summary>
    /// <param name="index">Index of the command in the log, if it was committed.</param>
    /// <param name="text">What changed, or the reason of the refusal: sentences, one on each line.</param>
    /// <param name="refusal">Why it was refused, for programs; null: it was not.</param>
    void Answer(long commandId, CommandOutcome outcome, LogIndex index, string text, RefusalCode? refusal = null);

    /// <summary>A configuration is in force, and this node has read the whole log. Use the addresses of the
    /// configuration, and store its file as this node's own, unless that was done for this index before. Ends with
    /// <see cref="NodeCore.OwnFile"/>.</summary>
    /// <param name="file">Text of the file; empty: every node keeps its own.</param>
    void ConfigurationInForce(LogIndex index, ClusterState state, string file);

    /// <summary>This node has nothing left to hand over or to stop: the daemon may exit.</summary>
    void Leave();
}
