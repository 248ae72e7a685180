using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Begins a takeover when the primary is down, has stopped or cannot serve. All replicas then detach and
/// report the end of their WAL (rule 4). Even a restart of the same primary needs a takeover, because a promotion
/// allows only one start (rule 1).</summary>
/// <remarks>The leader calls it, and appends the returned event to the cluster log. To detach is to stop receiving WAL.
/// <c>view</c> has the nodes' reports on their data (copies), <c>Last</c> is the newest promotion, and the successors
/// are the replicas that may replace that primary. The numbered rules are in docs/internals/postgres.md.</remarks>
internal static class BeginTakeover
{
    public static ReasonedEvent? Next(DatabaseState database, DatabaseView view)
    {
        if ((view.IsMaintained && database.Move is null) || WhyReplaced(database, view) is not { } why)
            return null;
        // Without successors that could answer, the last primary may still return as it is.
        if (!Succession.CoversAllCommits(database, view.Copies.Where(view.IsUp)))
            return null;
        return new ReasonedEvent(
            new DatabaseTakeoverBegun(database.Name, database.Last.At)
            {
                Delay = view.Of(database.Last.Node) is { IsHung: true } ? view.HangTimeout : default,
                Fault = FaultOf(database, view),
            },
            $"{why}: its replicas report how much they have{DatabaseView.LostSlotsClause(view.Of(database.Last.Node))}"
        );
    }

    /// <summary>Why the last primary has to be replaced, as a clause; null: it serves, or is about to.</summary>
    public static string? WhyReplaced(DatabaseState database, DatabaseView view)
    {
        var last = database.Last;
        if (!view.Up.Contains(last.Node))
            return $"{last.Node}, the primary of {database.FullName}, is down";
        if (view.WithoutCopy.Contains(last.Node))
            return $"{last.Node}, the primary of {database.FullName}, does not find its data";
        // A report from before the promotion says nothing about this primary.
        if (view.Of(last.Node) is not { } report || report.Entry < last.At)
            return null;
        if (report.IsUnable && HasSuccessor(database, view, report))
            return report.IsHung
                ? Hangs(database, report)
                : $"{last.Node} cannot be the primary of {database.FullName} at present";
        if (report.Copy != last.Copy)
            return $"{last.Node} has other data of {database.FullName} than when it was promoted";
        // The server has stopped only if it has used its promotion, and is no primary any more.
        if (report.Used != last.At || report.Role is not (ReplicaRole.Down or ReplicaRole.Standby))
            return null;
        if (UnmanagedPrimary.Finding(database, view) is { } finding)
            return finding;
        return database.Move is { } move
            ? $"{last.Node} has stopped {database.FullName}, so that {move.Node} takes over"
            : $"{database.Server} on {last.Node}, the primary of {database.FullName}, has stopped";
    }

    /// <summary>The primary's fault in the past tense, for later messages; empty: the takeover is planned.</summary>
    private static string FaultOf(DatabaseState database, DatabaseView view)
    {
        var node = database.Last.Node;
        var server = $"{database.Server} on {node}";
        if (!view.Up.Contains(node))
            return view.Parting.Contains(node) ? "" : $"{node} went down";
        return view.Of(node) switch
        {
            null => $"{server} did not find its data",
            { IsHung: true } report => $"{server} hung{(report.IsStuck ? ", probably on a disk" : "")}",
            { LacksTablespace: true } => $"{server} lost a tablespace",
            { IsUnable: true } => $"{server} ran out of room on its disk",
            { WasUnmanaged: true } => $"{server} was made a primary by hand",
            var report when report.Copy != database.Last.Copy => $"{server} had other data than at its promotion",
            _ when database.Move is not null => "",
            var report => report.Stopped(server),
        };
    }

    public static string Hangs(DatabaseState database, ReplicaReport primary) =>
        $"{database.Server} on {database.Last.Node}, the primary of {database.FullName}, hangs"
        + (primary.IsStuck ? ", probably on a disk" : "");

    /// <summary>Whether another node could replace a primary that is hung or unfit. A primary that is short of room
    /// still serves, and has more WAL than it has reported. So it is stopped only if its replicas are enough without
    /// it. The successor of a hung primary has to answer promptly, because a storage may have paused on both.</summary>
    private static bool HasSuccessor(DatabaseState database, DatabaseView view, ReplicaReport primary)
    {
        var counted = view.Copies.RemoveAll(c => c.Report.IsStuck || (c.Node == database.Last.Node && !primary.IsHung));
        return counted.Any(c =>
            ChoosePrimary.IsCandidate(database, view, c)
            && !(primary.IsHung && c.Report.MayHang)
            && Succession.MayBePromoted(database, counted, c)
        );
    }
}
