using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>Another node: a real core on a host where everything succeeds at once.</summary>
/// <param name="append">Appends to the log if it has that version, and returns the index; null: it has another.</param>
internal sealed class VirtualPeer(
    VirtualTime time,
    NodeCoreOptions options,
    Action<Message> send,
    Func<LogIndex, EventBatch, LogIndex?> append
) : INodeEffects
{
    private static readonly TimeSpan TickPause = TimeSpan.FromMilliseconds(5);

    private NodeCore? _core;

    public NodeCore Core => _core ??= new NodeCore(options, time.Now, this);

    /// <summary>Ticks whenever that is due, from now on.</summary>
    public void Start()
    {
        Core.SetClock(time.Now, time.Wall);
        if (Core.NextWake <= time.Now)
            Core.Tick(time.Now);
        time.After(TickPause, Start);
    }

    public void Send(NodeId to, Message message) => send(message);

    public void Refuse(AnswerMessage refusal) => send(refusal);

    public void StorePromises(long writeId, PromiseTable table) => Next(now => Core.PromiseStored(now, writeId));

    public void Propose(long id, LogIndex expectedVersion, ImmutableArray<ReasonedEvent> events, string actor)
    {
        var index = append(expectedVersion, new EventBatch(time.Wall, actor, events));
        Next(now =>
            Core.ProposalEnded(
                now,
                id,
                index is null ? ProposalFate.WithoutEffect : ProposalFate.Committed,
                index ?? LogIndex.None
            )
        );
    }

    /// <summary>A look finds nothing.</summary>
    public void Run(ActionRequest request) =>
        Next(now =>
            Core.ActionDone(
                now,
                new ActionResult(
                    request.Id,
                    request.Kind == ActionKind.Look ? ActionOutcome.Failed : ActionOutcome.Succeeded,
                    ""
                )
            )
        );

    public void ConfigurationInForce(LogIndex index, ClusterState state, string file) =>
        Next(now => Core.OwnFile(now, options.ConfigDigest));

    /// <summary>The virtual log has no elections, so a leader that resigns stays.</summary>
    public void ChangeMembers(LogStep step)
    {
        if (step.Kind != LogStepKind.Resign)
            throw new NotSupportedException();
        Next(now => Core.MembersChanged(now, whyNot: null));
    }

    public void Fence(FenceStep step) => throw new NotSupportedException();

    public void Sample(long id) => throw new NotSupportedException();

    public void BeginGeneration(PromiseTable promises, Func<ClusterState, ClusterState> first) =>
        throw new NotSupportedException();

    public void TakeOver(PromiseTable promises) => throw new NotSupportedException();

    public void Restart(Incarnation after) => throw new NotSupportedException();

    public void AskOriginal(NodeId node) { }

    public void LeaseMoved(TimeSpan? leaseEnd) { }

    public void GiveOrder(GuardOrder order) { }

    public void Applied(LogIndex index, Term term, EventBatch batch, ImmutableArray<AppliedEvent> events) { }

    public void Restored(LogIndex from, ClusterState state) { }

    public void Answer(
        long commandId,
        CommandOutcome outcome,
        LogIndex index,
        string text,
        RefusalCode? refusal = null
    ) { }

    public void Leave() { }

    public void Discarded(ClusterDefinition definition) { }

    public void SaveRunTable(RunTable table) { }

    public void Kill(long actionId) { }

    public void Note(string text) { }

    private void Next(Action<TimeSpan> input) => time.After(TimeSpan.Zero, () => input(time.Now));
}
