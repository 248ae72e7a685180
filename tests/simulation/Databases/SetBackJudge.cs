using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;

namespace Drcm.Simulation.Databases;

/// <summary>Judges rule 11. A primary that was set back may cost acknowledged rows only if nothing could show that in
/// time. A replica that has these rows then keeps them. No other crash may look like a set-back.</summary>
internal sealed class SetBackJudge(DatabaseWorld world)
{
    /// <summary>For each promotion whose primary was set back: whether its spool shows that.</summary>
    private readonly Dictionary<LogIndex, bool> _isRemembered = [];

    /// <summary>The WAL with which primaries have continued after they had lost acknowledged rows.</summary>
    private readonly List<string> _continued = [];

    public bool HasHappened => _isRemembered.Count > 0;

    public void Note(SimulatedCopy primary, LogIndex promotion, bool isRemembered)
    {
        _isRemembered[promotion] = isRemembered;
        world.Tell($"{primary.Node} is set back to {primary.Wal}");
    }

    public void CheckFinding(DatabaseState database, DatabaseView view)
    {
        if (!HasHappened && world.Rules == DatabaseRules.All && SetBack.Finding(database, view) is { } finding)
            world.Fail($"no data were set back, but the leader says: {finding}");
    }

    /// <summary>Gives up the rows that the promotion may lose. Any other loss is a violation later on.</summary>
    public void CheckPromotion(DatabaseState database, DatabaseView view, NodeId chosen)
    {
        // An operator can choose the replica that has kept the lost rows. They are the primary's again then.
        _ = _continued.RemoveAll(continued => HasLostRows(world.Of(chosen).Wal, continued));
        var last = database.Last;
        if (!_isRemembered.TryGetValue(last.At, out var isRemembered) || isRemembered)
            return;
        var answers = view.Copies.Where(c => c.Report.IsSilent && c.Report.Entry == database.TakeoverAt).ToArray();
        if (answers.FirstOrDefault(a => a.Report.Copy == last.Copy) is not { Report.End: var end })
            return;
        if (answers.Any(a => a.Report.End > end))
            return;
        var isEarly =
            view.TakeoverFor < SwitchoverTarget.AnswerTime && (chosen == last.Node || chosen != database.Move?.Node);
        if (isEarly && view.Copies.Except(answers).Any(c => view.IsUp(c) && IsSuccessor(c)))
            return;
        var wal = world.Of(chosen).Wal;
        if (chosen == last.Node && !world.Acknowledged.StartsWith(wal, StringComparison.Ordinal))
            return;
        if (chosen == last.Node && world.Acknowledged != wal)
            _continued.Add(wal);
        world.GiveUpBeyond(wal);

        bool IsSuccessor(ReportedReplica copy) => database.Successors.Copies.Contains(copy.Report.Copy);
    }

    /// <summary>A copy leaves the history only after a set-back, a restore or an accepted loss.</summary>
    public void CheckSetAside(SimulatedCopy copy)
    {
        if (
            !HasHappened
            && world is { HasOldBackups: false, Log.Database.Loss: null }
            && world.Rules == DatabaseRules.All
        )
            world.Fail($"no data were set back, but {copy.Node} says so");
    }

    /// <param name="former">The WAL that the copy had before it was rewound or replaced.</param>
    public void CheckDeletion(SimulatedCopy copy, string former)
    {
        if (_continued.Any(wal => HasLostRows(former, wal) && !HasLostRows(copy.Wal, wal)))
            world.Fail($"{copy.Node} drops {former} without an alert, although the primary has lost these rows");
    }

    private static bool HasLostRows(string wal, string continued) =>
        wal.StartsWith(continued + continued[^1], StringComparison.Ordinal);
}
