using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;

namespace Drcm.Simulation.Databases;

/// <summary>A database on several nodes, its clients, and the log. Steps come in a random order, so messages, flushes
/// and decisions may take any time.</summary>
internal sealed class DatabaseWorld
{
    private const int StoryLines = 60;

    private readonly Queue<string> _story = [];
    private readonly KeptRows _kept = new();

    /// <summary>Promotions before the newest one that has lost rows on purpose. Its history may repeat their
    /// timelines.</summary>
    private int _givenUp;

    /// <summary>The newest accepted loss that clients have seen.</summary>
    private LogIndex _loss;

    public DatabaseWorld(SplitMix64 random, DatabaseRules rules, bool hasMishaps, bool hasEarlySuccessors)
    {
        (Random, Rules, HasMishaps) = (random, rules, hasMishaps);
        Log = new DatabaseLog(rules, hasEarlySuccessors ? FeatureLevel.Newest : FeatureLevel.Fourth);
        StartsClosed = hasEarlySuccessors && rules.Closed;
        Timelines = new Timelines { AreUnique = !rules.Shown };
        SetBacks = new SetBackJudge(this);
        Copies = [.. Enumerable.Range(0, random.Between(2, 5)).Select(i => new SimulatedCopy(this, i))];
        var needed = Copies.Length > 2 && random.Chance(0.5) ? 2 : 1;
        Leader = new SimulatedLeader(this, needed, isAlways: random.Chance(0.3));
        var others = SyncList.Of(Copies.Skip(1).Select(c => c.Copy), needed);
        if (hasMishaps)
            others = ChooseList.First(Leader.IsAlways && rules.Begins);
        Log.Append(
            new ReasonedEvent(
                new DatabasePromoted(
                    DatabaseLog.Name,
                    LogIndex.None,
                    Copies[0].Node,
                    Copies[0].Copy,
                    new WalEnd(1, 1),
                    others
                ),
                "n1 has the data"
            )
        );
    }

    public SplitMix64 Random { get; }

    public DatabaseRules Rules { get; }

    public DatabaseLog Log { get; }

    /// <summary>See <see cref="DatabaseRun.FirstWithMishaps"/>.</summary>
    public bool HasMishaps { get; }

    /// <summary>Somebody has restored an old backup on a node, so rows may be on none.</summary>
    public bool HasOldBackups { get; set; }

    public SetBackJudge SetBacks { get; }

    public Timelines Timelines { get; }

    /// <summary>The first list of a primary is in force at once. Only early successors rely on that.</summary>
    public bool StartsClosed { get; }

    public ImmutableArray<SimulatedCopy> Copies { get; }

    public SimulatedLeader Leader { get; }

    /// <summary>What clients remember: all rows that any primary may have acknowledged or shown.</summary>
    public string Acknowledged { get; private set; } = "";

    /// <summary>Empty: no row was lost.</summary>
    public string Violation { get; private set; } = "";

    public IEnumerable<string> Story => _story;

    public int Promotions => Timelines.Numbers.Count - 1;

    public SimulatedCopy Of(NodeId node) => Copies.First(c => c.Node == node);

    /// <summary>Within one history, each promotion must begin a timeline of its own.</summary>
    public void CheckNextTimeline(string wal)
    {
        var timeline = Timelines.Of(wal) + 1;
        if (!Timelines.AreUnique && Timelines.Numbers.Skip(_givenUp).Contains(timeline))
            Fail($"timeline {timeline} begins twice");
    }

    /// <summary>Clients can read all rows of a new primary, so none of them may be lost later.</summary>
    /// <param name="loss">The newest promotion for which an operator has given up rows.</param>
    public void Show(SimulatedCopy primary, LogIndex loss)
    {
        Tell($"{primary.Node} becomes primary with {primary.Wal}");
        if (loss > _loss)
            (Acknowledged, _givenUp, _loss) = (primary.Wal, Timelines.Numbers.Count, loss);
        else if (primary.Wal.StartsWith(Acknowledged, StringComparison.Ordinal))
            Acknowledged = primary.Wal;
        else
            Fail($"{primary.Node} becomes primary with {primary.Wal}, but {Acknowledged} was acknowledged");
    }

    /// <summary>Every commit that PostgreSQL may acknowledge counts as acknowledged.</summary>
    public void Acknowledge()
    {
        foreach (var primary in Copies)
        {
            if (primary.Server.Acknowledged is not { } rows || Acknowledged.StartsWith(rows, StringComparison.Ordinal))
                continue;
            if (Leader.IsAlways && primary.ConfirmationsSince(Leader.ConfiguredAt, rows.Length) < Leader.Needed)
                Fail($"{primary.Node} acknowledges {rows} without {Leader.Needed} replicas, but sync is always");
            if (rows.StartsWith(Acknowledged, StringComparison.Ordinal))
                Acknowledged = rows;
            else
                Fail($"{primary.Node} acknowledges {rows}, but {Acknowledged} was acknowledged");
            _kept.Acknowledge(rows);
        }
    }

    /// <summary>The node has deleted or overwritten data with this WAL.</summary>
    public void CheckDeletion(SimulatedCopy copy, string wal)
    {
        if (SetBacks.HasHappened)
            SetBacks.CheckDeletion(copy, wal);
        else if (!HasOldBackups && _kept.WhyNeeded(wal, Copies) is { } why)
            Fail($"{copy.Node} {why}");
    }

    /// <summary>No rule can save the acknowledged rows that this WAL lacks.</summary>
    public void GiveUpBeyond(string wal) =>
        Acknowledged = Acknowledged[..Acknowledged.AsSpan().CommonPrefixLength(wal)];

    public void Tell(string what)
    {
        _story.Enqueue(what);
        if (_story.Count > StoryLines)
            _story.Dequeue();
    }

    public void Fail(string violation)
    {
        if (Violation.Length == 0)
            Violation = violation;
    }
}
