using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Rule 5: who may be promoted, so that it has every acknowledged row.</summary>
internal static class Succession
{
    /// <summary>Whether these copies include one that has every acknowledged row: the last primary, or so many members
    /// of S that one of them has confirmed each row.</summary>
    public static bool IsEnough(DatabaseState database, IEnumerable<ReportedReplica> copies)
    {
        var all = database.Successors.Members;
        if (database.IsInDoubt)
        {
            return all.Remove(DatabaseState.Doubt)
                .Add(database.Last.Copy)
                .IsSubsetOf(copies.Select(c => c.Report.Copy));
        }
        var (members, needed) = (0, all.Count - database.Successors.Needed + 1);
        foreach (var (node, report) in copies.Where(c => !c.IsSetBack))
        {
            if (node == database.Last.Node && report.Copy == database.Last.Copy)
                return true;
            if (database.Successors.Copies.Contains(report.Copy))
                members++;
        }
        return !database.Successors.IsNobody && members >= needed;
    }

    /// <summary>Whether a copy has at least as much WAL as enough others.</summary>
    /// <param name="answers">Reports of this takeover.</param>
    public static bool MayFollow(DatabaseState database, IEnumerable<ReportedReplica> answers, ReportedReplica copy) =>
        IsEnough(database, answers.Where(a => a.Report.End <= copy.Report.End));
}
