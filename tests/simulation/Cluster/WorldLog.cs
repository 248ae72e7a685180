using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster;

/// <summary>Model of the log's contract: there is one leader at a time, which a majority reaches; an append takes
/// effect only on the version that it expects, and its answer may get lost; readers lag.</summary>
internal sealed class WorldLog
{
    private readonly World _world;

    private const int SlowMillisecondsMax = 1000;

    /// <summary>The votes, and the first entry of the term.</summary>
    private const int FlushesOfElection = 2;

    private readonly List<(LogIndex Index, EventBatch Batch)> _entries = [];
    private readonly List<TimeSpan> _committedAt = [];
    private readonly List<ClusterState> _states = [];
    private readonly List<Proposal> _proposals = [];
    private readonly List<(LogIndex Expected, EventBatch Batch)> _inherited = [];
    private readonly List<(TimeSpan At, WorldHost From, long Life, LogStep Step)> _changes = [];
    private readonly SortedList<NodeId, string> _members = [];
    private readonly HashSet<(SlotId Slot, LogIndex Token, NodeId Owner)> _assigned = [];
    private NodeId? _leader;
    private TimeSpan _electionAt = TimeSpan.FromMilliseconds(600);
    private long _lastIndex;

    private sealed record Proposal(
        TimeSpan At,
        WorldHost From,
        long Life,
        long Id,
        LogIndex Expected,
        EventBatch Batch
    );

    public WorldLog(World world) => _world = world;

    /// <summary>A generation that one node of a pair began alone (T5).</summary>
    /// <param name="first">Creates the first state from everything that the owner's log held.</param>
    public WorldLog(World world, WorldLog former, WorldHost owner, Generation generation, ClusterState first)
    {
        _world = world;
        (Generation, Base, State, OpenedAt) = (generation, first, first, world.Now);
        _lastIndex = first.Version.Value;
        _electionAt = world.Now + TimeSpan.FromMilliseconds(20 + world.Random.Below(200));
        _assigned.UnionWith(former._assigned);
        _members.Add(owner.Id, owner.Identity);
    }

    public Generation Generation { get; }

    public TimeSpan OpenedAt { get; }

    /// <summary>The state that the generation begins with; null: this is the first generation, which begins with
    /// nothing.</summary>
    public ClusterState? Base { get; }

    public ClusterState State { get; private set; } = ClusterState.Empty;

    public int Count => _entries.Count;

    /// <summary>Until this time, commits take up to a second.</summary>
    public TimeSpan SlowUntil { get; set; }

    /// <summary>Whether the slot was ever assigned to the owner under this token.</summary>
    public bool HasAssigned(SlotId slot, LogIndex token, NodeId owner) => _assigned.Contains((slot, token, owner));

    /// <summary>The host belongs to the generation of this log.</summary>
    public bool Has(WorldHost host) => host.Log == this;

    public void Heal() => SlowUntil = TimeSpan.Zero;

    public NodeId? Leader => _leader;

    public (LogIndex Index, EventBatch Batch) this[int place] => _entries[place];

    /// <summary>The state that a snapshot of the first <paramref name="count"/> entries restores, with the real
    /// codec.</summary>
    public ClusterState Restored(int count) => StateSnapshot.Decode(StateSnapshot.Encode(_states[count - 1]));

    public ClusterState StateAt(int count) => _states[count - 1];

    public void Propose(
        WorldHost from,
        long id,
        LogIndex expected,
        ImmutableArray<ReasonedEvent> events,
        string actor
    ) =>
        _proposals.Add(
            new(
                _world.Now
                    + (_world.SiteDelay * 2)
                    + FlushTime(from)
                    + TimeSpan.FromMilliseconds(
                        2
                            + _world.Random.Below(6)
                            + (_world.Now < SlowUntil ? _world.Random.Below(SlowMillisecondsMax) : 0)
                    ),
                from,
                from.Life,
                id,
                expected,
                new EventBatch(DateTimeOffset.UnixEpoch + _world.Now, actor, events)
            )
        );

    /// <summary>Whether the node knows that the entry is committed. The leader knows this at once, the others a
    /// heartbeat later, and after a flush of their own.</summary>
    public bool IsTold(NodeId node, int place) =>
        node == _leader
        || (
            _world.Now >= _committedAt[place] + _world.Heartbeat + _world.Hosts[node].Disk.FlushTime(_world.Now)
            && (_leader is not null || _world.Heartbeat == TimeSpan.Zero)
        );

    /// <summary>The time until the leader and a majority of the members have flushed something.</summary>
    private TimeSpan FlushTime(WorldHost leader)
    {
        var times = _members
            .Keys.Select(member => _world.Hosts[member])
            .Where(Votes)
            .Select(host => host.Disk.FlushTime(_world.Now))
            .Order();
        return TimeOrder.Latest(leader.Disk.FlushTime(_world.Now), times.ElementAtOrDefault(_members.Count / 2));
    }

    /// <summary>Members by name, each with the identity of the spool that holds its vote.</summary>
    public IReadOnlyDictionary<NodeId, string> Members => _members;

    /// <summary>Refuses to add or remove members; for directed stories.</summary>
    public bool RefusesChanges { get; set; }

    public void Begin(IEnumerable<WorldHost> members)
    {
        foreach (var member in members)
            _members.Add(member.Id, member.Identity);
    }

    public ImmutableSortedSet<NodeId> MemberNames => [.. _members.Keys];

    public void Change(WorldHost from, LogStep step) =>
        _changes.Add((_world.Now + TimeSpan.FromMilliseconds(20 + _world.Random.Below(100)), from, from.Life, step));

    /// <summary>An operator applies a configuration.</summary>
    public void Configure(ClusterDefinition definition) => Ask(new Configure(CanonicalText.Render(definition)));

    /// <summary>Executes an operator's command, as if a leader had accepted it at once.</summary>
    public void Ask(Command command)
    {
        var decided = Decider.Decide(State, command);
        if (!decided.Events.IsEmpty)
            Commit(new EventBatch(DateTimeOffset.UnixEpoch + _world.Now, "operator:test", decided.Events));
    }

    public void LoseLeader()
    {
        var flushes = TimeSpan.Zero;
        if (_leader is { } old)
        {
            flushes = FlushTime(_world.Hosts[old]) * FlushesOfElection;
            if (Has(_world.Hosts[old]))
                _world.Hosts[old].LeadershipChanged(isLeading: false);
            // Proposals of the old leader may have reached enough members, which then commit them.
            foreach (var proposal in _proposals.Where(p => p.From.Id == old && _world.Percent() < 50))
                _inherited.Add((proposal.Expected, proposal.Batch));
            _proposals.RemoveAll(p => p.From.Id == old);
        }
        _leader = null;
        _electionAt = _world.Now + flushes + TimeSpan.FromMilliseconds(300 + _world.Random.Below(900));
    }

    public void Advance()
    {
        if (_leader is { } leader && !CanLead(_world.Hosts[leader]))
            LoseLeader();
        if (_leader is null && _world.Now >= _electionAt)
            Elect();
        for (var i = 0; i < _proposals.Count; )
        {
            if (_proposals[i].At > _world.Now)
            {
                i++;
                continue;
            }
            var proposal = _proposals[i];
            _proposals.RemoveAt(i);
            Settle(proposal);
        }
        for (var i = 0; i < _changes.Count; )
        {
            if (_changes[i].At > _world.Now)
            {
                i++;
                continue;
            }
            var change = _changes[i];
            _changes.RemoveAt(i);
            Settle(change.From, change.Life, change.Step);
        }
    }

    /// <summary>A majority of the members runs and reaches the node, both ways.</summary>
    public bool IsConnected(WorldHost host)
    {
        if (!host.IsTakingPart || !Has(host))
            return false;
        var missing = (_members.Count / 2) + 1;
        foreach (var member in _members.Keys)
        {
            var other = _world.Hosts[member];
            if (Votes(other) && (other == host || AreLinked(host, other)) && --missing == 0)
                return true;
        }
        return false;
    }

    /// <summary>Whether entries reach the host. In a cluster with sites, they come only from the leader.</summary>
    public bool Reaches(WorldHost host) =>
        _world.Sites.IsEmpty || _leader is not { } leader
            ? !IsCutBetweenSites && IsConnected(host)
            : host.IsTakingPart && Has(host) && AreLinked(host, _world.Hosts[leader]);

    /// <summary>No entries pass between the sites, but keep-alives do; for directed stories.</summary>
    public bool IsCutBetweenSites { get; set; }

    private bool AreLinked(WorldHost one, WorldHost other) =>
        one.Key == other.Key
        && !_world.Network.IsCut(one.Id, other.Id)
        && !_world.Network.IsCut(other.Id, one.Id)
        && !(IsCutBetweenSites && AreAtTwoSites(one.Id, other.Id));

    private bool AreAtTwoSites(NodeId one, NodeId other) =>
        _world.Sites.Of(one) is not null && _world.Sites.Of(other) is not null && !_world.Sites.AreTogether(one, other);

    /// <summary>A host is a member only with the spool with which it was added: a wiped spool has lost its
    /// vote.</summary>
    public bool IsMember(WorldHost host) =>
        Has(host) && _members.TryGetValue(host.Id, out var identity) && identity == host.Identity;

    private bool CanLead(WorldHost host) => Votes(host) && IsConnected(host);

    private bool Votes(WorldHost host) => host.IsTakingPart && host.Disk.Stores(_world.Now) && IsMember(host);

    /// <summary>A change of members is committed by those who are members after it.</summary>
    private bool HasMajorityAfter(LogStep step)
    {
        if (step.Kind == LogStepKind.Resign)
            return true;
        var after = _members.Keys.Where(m => m != step.Node).Select(m => _world.Hosts[m]).ToList();
        var alive = after.Count(h => h.IsTakingPart && IsMember(h));
        if (step.Kind == LogStepKind.Remove)
            return alive * 2 > after.Count;
        return (alive + (_world.Hosts[step.Node].IsTakingPart && Has(_world.Hosts[step.Node]) ? 1 : 0)) * 2
            > after.Count + 1;
    }

    private void Settle(WorldHost from, long life, LogStep step)
    {
        var whyNot =
            RefusesChanges ? "as told"
            : _leader != from.Id || !CanLead(from) ? $"{from.Id} does not lead"
            : HasMajorityAfter(step) ? null
            : "no majority of the members that there would be";
        if (whyNot is null)
        {
            _world.Say($"log {step.Kind} {step.Node}: {step.Reason}");
            switch (step.Kind)
            {
                case LogStepKind.Add:
                    _members[step.Node] = _world.Hosts[step.Node].Identity;
                    break;
                case LogStepKind.Remove:
                    _members.Remove(step.Node);
                    break;
                case LogStepKind.Resign:
                    LoseLeader();
                    break;
            }
        }
        foreach (var host in _world.Hosts.Values.Where(Has))
            host.LogMembersChanged(MemberNames);
        if (from.Life == life)
            from.MembersChanged(whyNot);
    }

    private void Elect()
    {
        foreach (var (expected, batch) in _inherited)
        {
            if (expected == State.Version)
                Commit(batch);
        }
        _inherited.Clear();
        var candidates = _world.Hosts.Values.Where(h => CanLead(h) && h.Applied == _entries.Count).ToArray();
        if (candidates.Length == 0)
            return;
        if (candidates.Where(h => !h.Core!.StandsLast).ToArray() is [_, ..] first)
            candidates = first;
        _leader = candidates[(int)_world.Random.Below(candidates.Length)].Id;
        _lastIndex++;
        _world.Say($"{_leader} leads");
        _world.Hosts[_leader.Value].LogMembersChanged(MemberNames);
        _world.Hosts[_leader.Value].LeadershipChanged(isLeading: true);
    }

    /// <summary>Appends an event that a correct leader would never append.</summary>
    public void Force(ClusterEvent @event)
    {
        var batch = new EventBatch(
            DateTimeOffset.UnixEpoch + _world.Now,
            "node:nobody",
            [new ReasonedEvent(@event, "forced by the test")]
        );
        var index = new LogIndex(++_lastIndex);
        Append(index, batch);
        _world.Say($"{index} {EventNames.Of(@event)} forced");
    }

    private void Settle(Proposal proposal)
    {
        var (_, from, life, id, expected, batch) = proposal;
        var isEffective = _leader == from.Id && CanLead(from) && expected == State.Version;
        if (isEffective)
            Commit(batch);
        // One answer in twenty never arrives: then the proposer has to read the log to learn the result.
        if (_world.Percent() < 5)
            _world.Say($"{from.Id} gets no answer to its proposal");
        else if (from.Life == life)
            from.ProposalEnded(
                id,
                isEffective ? ProposalFate.Committed : ProposalFate.WithoutEffect,
                new LogIndex(_lastIndex)
            );
    }

    private void Commit(EventBatch batch)
    {
        var index = new LogIndex(++_lastIndex);
        foreach (var e in batch.Events)
            _world.Say($"{index} {EventNames.Of(e.Event)}: {e.Reason}");
        var before = State;
        Append(index, batch);
        _world.Database?.Rows.Read(before, State);
        _world.Drbd?.Writes.Read(batch);
        if (
            (
                LeftAlone.Check(before, batch.Events)
                ?? NeededFirst.Check(before, State, batch)
                ?? CheckCauses(before, batch)
            ) is
            { } wrong
        )
            _world.Fail(wrong);
    }

    /// <summary>The group of a database goes where the newest rows are, which the log does not show. The check knows no
    /// disks.</summary>
    private string? CheckCauses(ClusterState before, EventBatch batch) =>
        !_world.HasData
            ? NamedByCause.Check(before, State, batch.Events, (node, resource) =>
                _world.Hosts[node].IsHinderedFrom(resource)
            )
            : null;

    private void Append(LogIndex index, EventBatch batch)
    {
        _entries.Add((index, batch));
        _committedAt.Add(_world.Now);
        var before = State;
        State = _world.Rules.Decisions.Apply(State, index, batch).State;
        _states.Add(State);
        foreach (var slot in State.Slots.Values)
        {
            if (slot.Owner is { } owner && (slot.Token == index || IsRenamed(slot, before)))
                _assigned.Add((slot.Id, slot.Token, owner));
        }
    }

    /// <summary>The slot has replaced one of its resource with another home, and has its owner and its token.</summary>
    private bool IsRenamed(SlotState slot, ClusterState before) =>
        !before.Slots.ContainsKey(slot.Id)
        && before
            .SlotsOf(slot.Id.Resource)
            .Any(former =>
                former.Token == slot.Token && former.Owner == slot.Owner && !State.Slots.ContainsKey(former.Id)
            );
}
