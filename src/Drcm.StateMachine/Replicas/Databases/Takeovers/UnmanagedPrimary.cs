using Drcm.StateMachine.Events.Databases;

namespace Drcm.StateMachine.Replicas.Databases.Takeovers;

/// <summary>Handles a last primary that somebody has run without drcm's settings (rule 5 of
/// docs/internals/postgres.md). Its commits have waited for no replica, so a takeover needs its own answer, or an
/// operator's choice.</summary>
internal static class UnmanagedPrimary
{
    /// <summary>The view in which all other replicas are marked as <see cref="ReportedReplica.WasBypassed"/>, if the
    /// last primary has run in that way.</summary>
    public static DatabaseView Marked(DatabaseState database, DatabaseView view) =>
        HasRun(database, view)
            ? view with
            {
                Copies = [.. view.Copies.Select(c => c with { WasBypassed = c.Node != database.Last.Node })],
            }
            : view;

    /// <summary>A clause that describes it; null: the last primary has not run in that way.</summary>
    public static string? Finding(DatabaseState database, DatabaseView view) =>
        HasRun(database, view)
            ? $"{database.Server} on {database.Last.Node} was made a primary by hand, "
                + $"so the replicas of {database.FullName} may lack acknowledged rows"
            : null;

    private static bool HasRun(DatabaseState database, DatabaseView view) =>
        !database.IsLossAccepted && view.Of(database.Last.Node) is { WasUnmanaged: true };
}
