using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.State.Replay;

/// <summary>One run of a daemon that reads a log. Every write and every script ends at once. If the disk is empty, the
/// node finds every resource running and cannot stop any, so that the next run has something to adopt.</summary>
internal sealed class ReplayedNode : INodeEffects
{
    /// <summary>Later than any incarnation in a sample.</summary>
    private static readonly Incarnation Run = new(1_000_000_000_000_000);

    private readonly Queue<Action> _answers = new();
    private readonly NodeCore _core;
    private readonly ActionOutcome _stops;
    private TimeSpan _now = TimeSpan.FromSeconds(100);

    /// <param name="disk">What an earlier run left; null: an empty disk.</param>
    public ReplayedNode(NodeId self, ClusterDefinition own, ReplayedNode? disk = null)
    {
        Promises = disk?.Promises ?? PromiseTable.Empty;
        Running = disk?.Running ?? RunTable.Empty;
        _stops = disk is null ? ActionOutcome.Failed : ActionOutcome.Succeeded;
        _core = new NodeCore(
            new NodeCoreOptions
            {
                Self = self,
                Incarnation = Run,
                BootId = "boot",
                Identity = $"spool of {self}",
                Definition = own,
                ConfigDigest = ConfigDigest.Of(own),
                Promises = Promises,
                Adopted = Running,
                MayGoSolo = true,
            },
            _now,
            this
        );
        Settle();
    }

    public ClusterState State => _core.State;

    public PromiseTable Promises { get; private set; }

    public RunTable Running { get; private set; }

    public void Restore(ClusterState snapshot)
    {
        _core.Restored(_now, snapshot);
        Settle();
    }

    public void Read(SampleEntry entry)
    {
        _core.Committed(_now, entry.Index, new Term(1), entry.Batch);
        Settle();
    }

    /// <summary>The node has read everything. It takes part in the cluster, and leads it.</summary>
    public void TakePart()
    {
        _core.UpToDate(_now);
        _core.LogMembersChanged(_now, State.Voters);
        _core.LeadershipChanged(_now, isLeading: true, State.Voters.FirstOrDefault());
        Settle();
    }

    /// <summary>Passes a moment, answers all requests of the node, and asks it for its status.</summary>
    private void Settle()
    {
        _now += TimeSpan.FromMilliseconds(1);
        _core.Tick(_now);
        while (_answers.TryDequeue(out var answer))
            answer();
        _ = (_core.Seen(_now), _core.WhyNotAlone(_now), _core.HeldByPeer.Count(), _core.LastWord);
    }

    void INodeEffects.StorePromises(long writeId, PromiseTable table)
    {
        Promises = table;
        _answers.Enqueue(() => _core.PromiseStored(_now, writeId));
    }

    /// <summary>Slots are stored as text, so it must be possible to read that text back.</summary>
    void IReconcilerEffects.SaveRunTable(RunTable table)
    {
        Running = table;
        Assert.All(table.Entries, e =>
            Assert.True(SlotId.TryParse($"{e.Slot}", out var read) && read == e.Slot, $"'{e.Slot}' cannot be read back")
        );
    }

    void IReconcilerEffects.Run(ActionRequest request)
    {
        var outcome = request.Kind == ActionKind.Stop ? _stops : ActionOutcome.Succeeded;
        _answers.Enqueue(() => _core.ActionDone(_now, new ActionResult(request.Id, outcome, "")));
    }

    void INodeEffects.Propose(long id, LogIndex expectedVersion, ImmutableArray<ReasonedEvent> events, string actor) =>
        _answers.Enqueue(() => _core.ProposalEnded(_now, id, ProposalFate.WithoutEffect, LogIndex.None));

    void INodeEffects.ChangeMembers(LogStep step) =>
        _answers.Enqueue(() => _core.MembersChanged(_now, "nobody is there"));

    void INodeEffects.Fence(FenceStep step) =>
        _answers.Enqueue(() => _core.FenceEnded(_now, new FenceOutcome(FenceEnd.NotReached, "nobody is there")));

    void INodeEffects.Sample(long id) => _answers.Enqueue(() => _core.Sampled(_now, id, default));

    void INodeEffects.BeginGeneration(PromiseTable promises, Func<ClusterState, ClusterState> first) =>
        _answers.Enqueue(() => _core.GenerationFailed(_now, "no space left"));

    void INodeEffects.ConfigurationInForce(LogIndex index, ClusterState state, string file) =>
        _answers.Enqueue(() => _core.OwnFile(_now, ConfigDigest.OfText(State.DefinitionText)));

    void INodeEffects.Send(NodeId to, Message message) { }

    void INodeEffects.AskOriginal(NodeId node) { }

    void INodeEffects.Refuse(AnswerMessage refusal) { }

    void INodeEffects.TakeOver(PromiseTable promises) { }

    void INodeEffects.Restart(Incarnation after) { }

    void INodeEffects.LeaseMoved(TimeSpan? leaseEnd) { }

    void INodeEffects.GiveOrder(GuardOrder order) { }

    void INodeEffects.Applied(LogIndex index, Term term, EventBatch batch, ImmutableArray<AppliedEvent> events) { }

    void INodeEffects.Restored(LogIndex from, ClusterState state) { }

    void INodeEffects.Answer(
        long commandId,
        CommandOutcome outcome,
        LogIndex index,
        string text,
        RefusalCode? refusal
    ) { }

    void INodeEffects.Discarded(ClusterDefinition definition) { }

    void INodeEffects.Leave() { }

    void IReconcilerEffects.Kill(long actionId) { }

    void IReconcilerEffects.Note(string text) { }
}
