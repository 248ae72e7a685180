using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>The leader's part of a node: it decides which events come next and appends them, one proposal at a
/// time.</summary>
internal sealed class Leader(
    NodeCoreOptions options,
    INodeEffects effects,
    LeaseCore lease,
    PairCore pair,
    OwnConfiguration file,
    FenceRuns fencing,
    Func<Command, Decision> decide
)
{
    /// <summary>How long the leader waits for the result of a proposal before it decides again. The expected version
    /// keeps a proposal from taking effect twice.</summary>
    private static readonly TimeSpan ProposalTimeout = TimeSpan.FromSeconds(1);

    /// <summary>So many flushes of the slowest disk come on top. A second proposal would only wait behind the first.
    /// </summary>
    private const int FlushesOfProposal = 3;

    /// <summary>A longer flush was a pause, and says nothing about the next one.</summary>
    private static readonly TimeSpan FlushMax = TimeSpan.FromSeconds(2);

    /// <summary>Pause after a proposal without effect, so that a log engine that refuses proposals does not keep the
    /// processor busy.</summary>
    private static readonly TimeSpan ProposalPause = TimeSpan.FromMilliseconds(20);

    /// <summary>Pause between two decisions while nothing happens. Some decisions wait for time alone, for example a
    /// failback.</summary>
    private static readonly TimeSpan RestTime = TimeSpan.FromSeconds(1);

    /// <summary>How long the leader of a large cluster collects reports before it decides, per node. A decision after
    /// each message would take all its time, and each entry costs time on every node.</summary>
    private static readonly TimeSpan CollectingPerNode = TimeSpan.FromMilliseconds(1);

    private readonly LeaderClocks _clocks = new();
    private readonly CommandQueue _commands = new(effects);
    private readonly SortedDictionary<NodeId, NodeReport> _newestReports = [];
    private readonly string _actor = $"node:{options.Self}";
    private ClusterState _state = ClusterState.Empty;
    private SortedSet<string> _refusalsNoted = new(StringComparer.Ordinal);
    private TimeSpan? _leadingSince;
    private TimeSpan? _waitsUntil;
    private TimeSpan _restsUntil;
    private TimeSpan _collectsUntil;
    private (LogIndex After, string Actor)? _proposal;
    private long _proposals;

    /// <summary>What this leader's fence agents did, until it is in the log. Decided together with what follows from
    /// it, because each entry costs the takeover a write to the disks of a majority.</summary>
    private readonly List<Command> _fenceReports = [];

    /// <summary>How many of the fence reports the pending proposal contains.</summary>
    private int _reportsProposed;

    private LogIndex _decidedAfter = LogIndex.None;
    private bool _hasNews = true;

    /// <summary>This node leads the log, and its projection is complete.</summary>
    public bool IsLeading => _leadingSince is not null;

    public MemberChanges Members { get; } = new(effects);

    public TimeSpan NextWake => IsLeading && _waitsUntil is { } until ? until : TimeSpan.MaxValue;

    public void Change(TimeSpan now, bool isLeading)
    {
        _leadingSince = isLeading ? now : null;
        _waitsUntil = null;
        _proposal = null;
        _decidedAfter = LogIndex.None;
        _hasNews = true;
        _clocks.Clear();
        fencing.ForgetAll();
        _refusalsNoted.Clear();
        if (isLeading)
            _clocks.Follow(now, _state);
        else
        {
            _commands.TurnAway();
            _fenceReports.Clear();
        }
    }

    /// <summary>The projection has changed.</summary>
    public void Follow(TimeSpan now, ClusterState state)
    {
        _state = state;
        _hasNews = true;
        if (!IsLeading)
            return;
        if (state.Version >= _decidedAfter && _decidedAfter > LogIndex.None)
            _waitsUntil = null;
        var unfenced = fencing.Unfenced.Where(_clocks.NeedsFencing).ToArray();
        _clocks.Follow(now, state);
        foreach (var node in unfenced.Where(n => !_clocks.NeedsFencing(n)))
            fencing.Forget(node);
    }

    /// <summary>An entry was committed. Its command is answered now, because the engine's own answer is lost if a new
    /// generation of the log begins at the same moment.</summary>
    /// <param name="after">Version of the projection before the entry. A proposal only takes effect directly after the
    /// version that it names.</param>
    public void Committed(LogIndex after, LogIndex index, string actor)
    {
        if (_proposal != (after, actor))
            return;
        _commands.End(ProposalFate.Committed, index);
        _fenceReports.RemoveRange(0, _reportsProposed);
        _reportsProposed = 0;
    }

    /// <summary>Something that decisions depend on may have changed: the next <see cref="Step"/> decides.</summary>
    public void LookAgain() => _hasNews = true;

    /// <summary>Decides again if the last decision waits for something, or if it is old.</summary>
    public void Tick(TimeSpan now) => _hasNews |= now >= _restsUntil;

    /// <summary>Requests a decision at once, not at the next tick, if the message has anything new.</summary>
    public void Hear(Message message) =>
        _hasNews |= message switch
        {
            KeepAliveMessage alive => IsNews(alive.Report),
            AnswerMessage answer => answer.Expiries.Any(IsOpen) || (answer.Report is { } report && IsNews(report)),
            _ => false,
        };

    public void Submit(long id, string actor, Command command)
    {
        if (IsLeading)
            _commands.Add(id, actor, command);
        else
            effects.Answer(id, CommandOutcome.NotLeading, LogIndex.None, "this node does not lead");
        _hasNews = true;
    }

    /// <summary>A fence agent has ended. The result is dropped if this node does not lead.</summary>
    public void Report(Command? fencing)
    {
        if (IsLeading && fencing is not null)
            _fenceReports.Add(fencing);
        _hasNews = true;
    }

    public void Step(TimeSpan now)
    {
        if (!IsLeading || !_hasNews || now < _waitsUntil)
            return;
        _waitsUntil = null;
        _hasNews = false;
        _restsUntil = now;
        if (_commands.Take(c => decide(Completion.Of(c.Command, _state, View(now)))) is var (asked, actor))
        {
            Propose(now, asked, actor);
            return;
        }
        if (_state.Definition is null)
        {
            if (file.ToBeginWith(lease.HeardReports(now)) is { } first)
                Propose(now, decide(first), _actor);
            return;
        }
        if (now < _collectsUntil)
        {
            (_waitsUntil, _hasNews) = (_collectsUntil, true);
            return;
        }
        if (lease.View.IsLarge)
            _collectsUntil = now + (CollectingPerNode * _state.Definition.Nodes.Length);
        var decision = decide(new Observe(View(now)));
        // Fences only with a lease: without one there may be another leader, and the node may be back in its log. The
        // agent runs while the node's death is still being written: a majority has stopped renewing its lease, so
        // nothing can change the decision.
        if (decision.FenceStep is { } fence && !fencing.IsRunning && pair.MayStart(now))
            fencing.Begin(fence);
        if (Propose(now, decision, _actor))
        {
            _reportsProposed = _fenceReports.Count;
            return;
        }
        _fenceReports.Clear();
        if (decision is { Refusals.IsEmpty: true, LogStep: null, FenceStep: null })
            _restsUntil = now + RestTime;
        Members.Take(now, decision.LogStep);
    }

    public void ProposalEnded(TimeSpan now, long id, ProposalFate fate, LogIndex index)
    {
        // On a slow disk, a proposal can outlast its timeout. Its result says nothing about the next one.
        if (id != _proposals)
            return;
        var isCommitted = fate == ProposalFate.Committed;
        if (isCommitted)
            _decidedAfter = index;
        else if (IsLeading)
            _waitsUntil = now + ProposalPause;
        if (isCommitted && _state.Version >= index)
            _waitsUntil = null;
        _commands.End(fate, index);
        _hasNews = true;
    }

    public LeaderView View(TimeSpan now) =>
        new()
        {
            Reports = lease.HeardReports(now),
            Reachable = Reachable(now),
            WithoutMajority =
            [
                .. _state
                    .Nodes.Values.Where(n =>
                        n.Status == NodeStatus.Down && lease.View.BrokenLinks.LacksMajority(now, n.Id)
                    )
                    .Select(n => n.Id),
            ],
            ConfirmedOff = pair.IsConfirmed ? pair.Peer : null,
            HasProof = pair is { IsVouchedFor: true, IsConfirmed: false },
            Self = options.Self,
            Edited = file.Edited,
            KnowsSolo = options.MayGoSolo,
            HasWatched = pair.HasWatched,
            LostGeneration = lease.View.Histories.Lost,
            LogMembers = Members.Members,
            IsChangingMembers = Members.IsRunning,
            Acknowledging = lease.View.Acknowledging(now),
            LeadingFor = now - _leadingSince!.Value,
            UpFor = _clocks.UpFor(now),
            GoodFor = _clocks.GoodFor(now),
            ReleasingFor = _clocks.ReleasingFor(now),
            TakeoverFor = _clocks.TakeoverFor(now),
            FencingNeededFor = _clocks.FencingNeededFor(now),
            FenceTries = fencing.TriesAt(now),
            FencedLastHour = fencing.InLastHour(now),
            FenceReports = [.. _fenceReports],
            Gone = pair is { Source: LeaseSource.Solo, IsConfirmed: true, Peer: { } peer }
                ? new ConfirmFenced(peer, pair.ConfirmedBy)
                : null,
            ExpiredFailures = _clocks.ExpiredFailures(now),
        };

    private TimeSpan SlowestFlush(TimeSpan now) =>
        lease.HeardReports(now).Values.Max(heard => heard.Report.Flushes?.Usual) ?? TimeSpan.Zero;

    private bool Propose(TimeSpan now, Decision decision, string actor)
    {
        NoteRefusals([.. decision.Refusals.Select(r => r.Sentence)]);
        if (decision.Events.IsEmpty)
            return false;
        _reportsProposed = 0;
        _waitsUntil = now + ProposalTimeout + (TimeOrder.Earliest(SlowestFlush(now), FlushMax) * FlushesOfProposal);
        _decidedAfter = LogIndex.None;
        _proposal = (_state.Version, actor);
        effects.Propose(++_proposals, _state.Version, decision.Events, actor);
        return true;
    }

    /// <summary>Logs each refusal when it first applies, and again only if it did not apply in between.</summary>
    private void NoteRefusals(ImmutableArray<string> refusals)
    {
        foreach (var refusal in refusals)
        {
            if (!_refusalsNoted.Contains(refusal))
                effects.Note(refusal);
        }
        _refusalsNoted = new SortedSet<string>(refusals, StringComparer.Ordinal);
    }

    /// <summary>Whether an expiry still needs a decision. A voter repeats it for as long as the node stays
    /// down.</summary>
    private bool IsOpen(Expiry expiry) =>
        expiry.IsHeard || _state.Nodes.GetValueOrDefault(expiry.Node)?.Status == NodeStatus.Up;

    private bool IsNews(NodeReport report)
    {
        if (
            _newestReports.TryGetValue(report.Node, out var known)
            && known.Expiries.AsSpan().SequenceEqual(report.Expiries.AsSpan())
            && NodeReports.AreEqual(known with { Applied = report.Applied }, report)
        )
            return false;
        if (_newestReports.Count < Limits.NodesMax || _newestReports.ContainsKey(report.Node))
            _newestReports[report.Node] = report;
        return true;
    }

    private ImmutableArray<NodeId> Reachable(TimeSpan now) =>
        _state.Definition is { Timing.DeadAfter: var silence }
            ? [.. _state.Nodes.Keys.Where(node => now - lease.View.HeardAt(node) < silence)]
            : [];
}
