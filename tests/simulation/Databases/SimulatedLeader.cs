using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;

namespace Drcm.Simulation.Databases;

/// <summary>The leader of the cluster: it hears reports late, takes nodes for dead that are not, and decides by
/// <see cref="DatabaseDecider"/>.</summary>
internal sealed class SimulatedLeader(DatabaseWorld world, int needed, bool isAlways)
{
    /// <summary>The time that passes with each decision.</summary>
    private static readonly TimeSpan DecisionTime = TimeSpan.FromMilliseconds(500);

    private readonly List<ReplicaReport>[] _sent = [.. world.Copies.Select(_ => new List<ReplicaReport>())];
    private readonly int[] _heard = [.. world.Copies.Select(_ => -1)];
    private readonly bool[] _isUp = [.. world.Copies.Select(_ => true)];
    private TimeSpan _takeoverFor;
    private ImmutableSortedSet<NodeId> _remote = ImmutableSortedSet<NodeId>.Empty;

    public int Needed { get; private set; } = needed;

    public bool IsAlways { get; private set; } = isAlways;

    /// <summary>The entry from which on <see cref="Needed"/> and <see cref="IsAlways"/> count.</summary>
    public int ConfiguredAt { get; private set; }

    /// <summary>The number of promotions that only early successors have allowed.</summary>
    public int EarlyTakeovers { get; private set; }

    /// <summary>An operator applies other values of <c>sync</c> and <c>sync_copies</c>.</summary>
    public void Configure()
    {
        (IsAlways, Needed) = (world.Random.Chance(0.5), world.Copies.Length > 2 && world.Random.Chance(0.5) ? 2 : 1);
        if (world.Rules.Closes && ChooseList.AtApply(world.Log.Database, IsAlways, Needed) is { } closed)
            Append(closed);
        ConfiguredAt = world.Log.Newest;
    }

    /// <summary>A new configuration names the node as the only remote one; null: none.</summary>
    public void MakeRemote(NodeId? node) => _remote = node is { } named ? [named] : [];

    public void Send(int node) => _sent[node].Add(world.Copies[node].Report());

    /// <summary>A report arrives. Those before it are lost.</summary>
    public void Hear(int node)
    {
        if (_heard[node] < _sent[node].Count - 1)
            _heard[node] += 1 + world.Random.Below(_sent[node].Count - 1 - _heard[node]);
    }

    public void Switch(int node) => _isUp[node] = !_isUp[node];

    /// <summary>Another node leads. It may have heard less.</summary>
    public void Replace()
    {
        _takeoverFor = TimeSpan.Zero;
        for (var i = 0; i < _heard.Length; i++)
            _heard[i] = world.Random.Below(_heard[i] + 2) - 1;
    }

    /// <summary>All nodes are up, and their newest reports have arrived.</summary>
    public void HearAll()
    {
        for (var i = 0; i < _heard.Length; i++)
        {
            Send(i);
            (_heard[i], _isUp[i]) = (_sent[i].Count - 1, true);
        }
    }

    /// <summary>An operator wants the primary on a node.</summary>
    /// <returns>False: the node cannot take over now.</returns>
    public bool Move(int node)
    {
        var (database, next) = (world.Log.Database, world.Copies[node].Node);
        if (database.IsStopped)
            return false;
        if (next == database.Last.Node || database.Successors != database.List || View().Of(next) is not { } report)
            return false;
        if (SwitchoverSuccessor.WhyNot(database, next, report) is not null)
            return false;
        return Append(
            new ReasonedEvent(
                new DatabaseMoveOrdered(database.Name, database.Last.At, next, report.Copy),
                $"{database.Last.Node} hands over to {next}"
            )
        );
    }

    /// <returns>The target; null: no node can take over now.</returns>
    public NodeId? MoveAnywhere()
    {
        for (var i = 0; i < world.Copies.Length; i++)
        {
            if (Move(i))
                return world.Copies[i].Node;
        }
        return null;
    }

    /// <summary>An operator gives up what only the last primary has, and has switched its host off.</summary>
    public void AcceptLoss(int node)
    {
        var database = world.Log.Database;
        if (database.IsStopped)
            return;
        if (AcceptedLoss.Of(database, View(), world.Copies[node].Node, []).Accepted is not { } accepted)
            return;
        Append(accepted);
        SwitchOffPrimaries(database);
    }

    /// <summary>An operator accepts a loss for a node that streams from the last primary, and leaves that one running.
    /// </summary>
    public void AcceptBlindly(int node)
    {
        var (database, report) = (world.Log.Database, world.Copies[node].Report());
        if (database is not { IsStopped: false, AwaitsPrimary: false })
            return;
        if (!report.ReachesLostPrimary || report.Entry != database.Last.At)
            return;
        _sent[node].Add(report with { ReachesLostPrimary = world.Rules.Streams });
        _heard[node] = _sent[node].Count - 1;
        var view = View();
        // With a last primary that is up, the refusal does not depend on the stream.
        if (view.Up.Contains(database.Last.Node))
            return;
        if (!world.Rules.Streams)
            view = view with { Copies = view.Copies.RemoveAll(c => c.Report.ReachesLostPrimary) };
        if (AcceptedLoss.Of(database, view, world.Copies[node].Node, []).Accepted is { } accepted)
            Append(accepted);
    }

    private void SwitchOffPrimaries(DatabaseState database)
    {
        foreach (var copy in world.Copies.Where(c => c.Node == database.Last.Node || c.Role == ReplicaRole.Primary))
            copy.Reboot();
    }

    /// <summary>An operator stops the database, replaces it by a backup on the node, and starts it. A primary has
    /// stopped, or the operator has switched its host off. Other nodes may read of that at any later time.</summary>
    public void Restore(int node)
    {
        var (name, copy) = (DatabaseLog.Name, world.Copies[node]);
        Append(new ReasonedEvent(new DatabaseStopped(name), "an operator stops it"));
        var (database, view) = (world.Log.Database, View());
        var restored = copy.RestoreBeside(RestoredCopy.HighestTimeline(database, view));
        if (RestoredCopy.Use(database, view, new ReportedReplica(copy.Node, restored), "a backup").Used is { } used)
        {
            Append(used);
            SwitchOffPrimaries(database);
            if (world.Timelines.Numbers.Contains(restored.End.Timeline))
                world.Fail("a restore repeats a timeline");
        }
        Append(new ReasonedEvent(new DatabaseStarted(name), "an operator starts it"));
    }

    public void CancelMove()
    {
        if (world.Log.Database is { Move: { } move, AwaitsPrimary: false } database)
            Append(
                new ReasonedEvent(
                    new DatabaseMoveCancelled(database.Name, move.At),
                    $"{database.Last.Node} stays primary"
                )
            );
    }

    public void Decide()
    {
        var database = world.Log.Database;
        if (database.IsStopped)
            return;
        _takeoverFor = database.AwaitsPrimary ? _takeoverFor + DecisionTime : TimeSpan.Zero;
        var view = View();
        world.SetBacks.CheckFinding(database, view);
        if (DatabaseDecider.Next(Misread(database), Misheard(database, view)) is not { } decided)
            return;
        if (decided.Event is DatabasePromoted e)
        {
            decided = decided with { Event = Promotion(e, database, view) };
            var successors = database.Successors.Copies.Union(database.EarlySuccessors.Copies);
            var isNeeded = e.Copy == database.Last.Copy || successors.Contains(e.Copy);
            if (_remote.Contains(e.Node) && !isNeeded)
                world.Fail($"{e.Node} is remote, and is promoted by itself");
            world.SetBacks.CheckPromotion(database, view, e.Node);
        }
        if (!Append(decided) || decided.Event is not DatabasePromoted promoted)
            return;
        if (!database.EarlySuccessors.IsNobody && view.Of(database.Last.Node)?.Entry != database.TakeoverAt)
            EarlyTakeovers++;
        if (TrustsAtOnce(promoted, database, view))
            Append(new ReasonedEvent(new DatabaseSecured(database.Name, world.Log.Database.ListAt), "S is the list"));
    }

    /// <summary>Whether a leader without rule 6 makes the list of a promotion S at once.</summary>
    private bool TrustsAtOnce(DatabasePromoted promoted, DatabaseState before, DatabaseView view)
    {
        var answers = view.Copies.Where(c => c.Report.IsSilent && c.Report.Entry == before.TakeoverAt).ToArray();
        ReportedReplica[] members = [.. answers.Where(c => promoted.List.Copies.Contains(c.Report.Copy))];
        return members.Length > 0
            && members.All(c =>
                (!world.Rules.Past && c.Report.End == promoted.From)
                || (!world.Rules.Shown && Succession.MayBePromoted(before, answers, c))
            );
    }

    private bool Append(ReasonedEvent decided)
    {
        if (!world.Log.Append(decided))
            return false;
        world.Tell($"log {world.Log.Newest}: {decided.Reason}");
        return true;
    }

    /// <summary>The promotion with the true end of the WAL. A leader that does not compare WAL with the history names
    /// all known copies.</summary>
    private DatabasePromoted Promotion(DatabasePromoted e, DatabaseState database, DatabaseView view)
    {
        e = e with { From = view.Of(e.Node)!.End };
        if (world.Rules.Lineage)
            return e;
        var known = database.List.Copies.Union(database.Successors.Copies).Union(e.List.Copies).Add(database.Last.Copy);
        return e with { List = SyncList.Of(known.Remove(e.Copy).Except(SyncList.Closed.Copies), Needed) };
    }

    private DatabaseView View() => world.Rules.SetBack ? SetBack.Marked(world.Log.Database, Heard()) : Heard();

    private DatabaseView Heard() =>
        new()
        {
            Copies =
            [
                .. world
                    .Copies.Select((c, i) => (c.Node, Heard: _heard[i] < 0 ? null : _sent[i][_heard[i]]))
                    .Where(c => c.Heard is not null)
                    .Select(c => new ReportedReplica(c.Node, c.Heard!)),
            ],
            Up = [.. world.Copies.Where((_, i) => _isUp[i]).Select(c => c.Node)],
            Remote = _remote,
            Needed = Needed,
            IsAlways = IsAlways,
            TakeoverFor = _takeoverFor,
        };

    /// <summary>The record as a leader without some rules takes it.</summary>
    private DatabaseState Misread(DatabaseState database)
    {
        if (!world.Rules.Enough)
            database = database with
            {
                Successors = database.Successors with { Needed = database.Successors.Copies.Count },
            };
        if (!world.Rules.Target && database is { AwaitsPrimary: true, Move: { } move })
            return database with
            {
                Promotions = database.Promotions.SetItem(
                    database.Promotions.Length - 1,
                    database.Last with
                    {
                        Node = move.Node,
                        Copy = move.Copy,
                    }
                ),
            };
        return world.Rules.Last || !database.AwaitsPrimary
            ? database
            : database with
            {
                Promotions = database.Promotions.SetItem(
                    database.Promotions.Length - 1,
                    database.Last with
                    {
                        Copy = "",
                    }
                ),
            };
    }

    /// <summary>The reports as a leader without some rules takes them.</summary>
    private DatabaseView Misheard(DatabaseState database, DatabaseView view) =>
        view with
        {
            Copies = [.. view.Copies.Select(c => c with { Report = Misheard(database, c.Report) })],
            Remote = world.Rules.Remote || !database.AwaitsPrimary ? view.Remote : [],
            TakeoverFor = world.Rules.Waits ? view.TakeoverFor : SwitchoverTarget.AnswerTime,
        };

    private ReplicaReport Misheard(DatabaseState database, ReplicaReport report)
    {
        if (!world.Rules.Fresh && report.IsSilent)
            report = report with { Entry = database.TakeoverAt };
        if (!world.Rules.Newest && report.IsInForce)
            report = report with { Entry = database.ListAt };
        if (!database.AwaitsPrimary)
            return report;
        if (!world.Rules.Timeline)
            report = report with { End = report.End with { Timeline = 1 } };
        return world.Rules.Ahead ? report : report with { End = new WalEnd(1, 1) };
    }
}
