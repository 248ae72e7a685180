namespace Drcm.StateMachine.Events.Databases;

/// <summary>Names and texts of warnings about a database whose server works, such as a gap in its WAL archive. A node
/// reports them like bad checks: each name is a <see cref="NodeUnfit.What"/>.</summary>
public static class DatabaseRemarks
{
    public const string ArchiveGap =
        "the archive may lack WAL of a former primary, so older backups cannot be rolled forward; take a new backup";

    public const string ArchiveBehind =
        "over half of wal_keep_size waits for the archive, so a takeover may leave a gap in it; see PostgreSQL's log";

    private const string OfArchive = "archive";
    private const string OfSettings = "settings";
    private const string OfPromotion = "promotion";
    private const string OfClients = "clients";

    /// <summary>The WAL archive has a gap, or may get one.</summary>
    public static string Archive(string database) => $"{OfArchive}:{database}";

    /// <summary>This replica's settings would not serve clients as those of the primary do.</summary>
    public static string Settings(string database) => $"{OfSettings}:{database}";

    /// <summary>A promotion of this replica has failed recently.</summary>
    public static string Promotion(string database) => $"{OfPromotion}:{database}";

    /// <summary>The command <c>after_move</c> fails on this node, so clients may still be paused.</summary>
    public static string Clients(string database) => $"{OfClients}:{database}";

    /// <summary>The title of a remark, as a clause; null: <paramref name="what"/> names no remark.</summary>
    public static string? Title(string node, string what) =>
        what.Split(':', 2) switch
        {
            [OfArchive, var database] => $"backups of {IdOf(database)} are at risk",
            [OfSettings, var database] => $"{node} would not serve {IdOf(database)} as its primary does",
            [OfPromotion, var database] => $"{node} has failed to become the primary of {IdOf(database)}",
            [OfClients, var database] => $"clients of {IdOf(database)} may still be paused",
            _ => null,
        };

    /// <summary>Whether the name is that of a database, or of a remark about it.</summary>
    public static bool IsOfDatabase(string what) =>
        what.Split(':', 2)[0] switch
        {
            OfArchive or OfSettings or OfPromotion or OfClients => true,
            var word => ResourceKinds.TryParse(word, out var kind) && kind.IsDatabase(),
        };

    private static ResourceId IdOf(string database) => ResourceKinds.Database(database);
}
