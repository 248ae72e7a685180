namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Finds resources that drcm cannot run as Pacemaker does. No edit of the imported file changes that.
/// </summary>
internal static class PacemakerObstacles
{
    /// <summary>The lock manager, and the agents that need it.</summary>
    private static readonly string[] OfLocks = ["controld", "dlm", "clvm", "lvmlockd", "o2cb"];

    /// <summary>Agents whose work drcm does itself, with a row that the import or its hints name.</summary>
    private static readonly string[] Promoted = ["drbd", "pgsql", "pgsqlms"];

    /// <returns>The sentence that begins the output; null: there is no obstacle.</returns>
    public static string? Of(CibElement configuration)
    {
        var promotable = configuration.All("clone", "master").Where(IsPromotable).SelectMany(c => c.All()).ToHashSet();
        string[] reasons =
        [
            .. configuration
                .All("primitive")
                .GroupBy(p => Why(p, promotable.Contains(p)), p => p.Id)
                .Where(g => g.Key is not null)
                .Select(g => $"{g.Key} ({string.Join(", ", g)})"),
        ];
        return reasons.Length == 0 ? null : $"stay with Pacemaker: {string.Join("; ", reasons)}";
    }

    public static bool IsPromotable(CibElement clone) =>
        clone.Name == "master" || clone.Peek(PacemakerDefaults.Meta, "promotable") is "true";

    public static bool NeedsLocks(CibElement primitive) =>
        OfLocks.Contains(primitive["type"]) || PacemakerResources.Peek(primitive, "fstype") is "gfs2" or "ocfs2";

    private static string? Why(CibElement primitive, bool isPromotable) =>
        primitive["type"] switch
        {
            _ when NeedsLocks(primitive) => "the lock manager of GFS2, OCFS2 and shared LVM needs Corosync",
            ['S', 'A', 'P', ..] => "SAP supports only certified cluster managers",
            _ when primitive["provider"] == "mssql" => "the agents of SQL Server need Pacemaker",
            var type when isPromotable && !Promoted.Contains(type) => "drcm promotes only PostgreSQL and DRBD",
            _ when primitive.Peek(PacemakerDefaults.Meta, "allow-migrate") is "true" => "drcm has no live migration",
            _ => null,
        };
}
