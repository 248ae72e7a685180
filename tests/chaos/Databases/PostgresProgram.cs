namespace Drcm.Chaos.Databases;

/// <summary>PostgreSQL as Debian or its own packages for Red Hat install it. It refuses to run as root.</summary>
public static class PostgresProgram
{
    public const string Account = "postgres";

    /// <summary>Folders with a folder for each version, and what comes before the number in its name.</summary>
    private static readonly (string Parent, string Prefix)[] Places = [("/usr/lib/postgresql", ""), ("/usr", "pgsql-")];

    /// <summary>Programs of the newest version; null: PostgreSQL is not installed.</summary>
    public static string? Directory { get; } = Find();

    /// <summary>Empty if PostgreSQL is installed. For <c>Assert.SkipUnless</c>.</summary>
    public static string WhyUnavailable => Directory is null ? "needs PostgreSQL: install postgresql" : "";

    private static string? Find() =>
        (
            from place in Places
            where System.IO.Directory.Exists(place.Parent)
            from folder in System.IO.Directory.GetDirectories(place.Parent, $"{place.Prefix}*")
            where File.Exists(Path.Combine(folder, "bin", "postgres"))
            orderby double.TryParse(
                Path.GetFileName(folder)[place.Prefix.Length..],
                NumberStyles.Float,
                CultureInfo.InvariantCulture,
                out var version
            )
                ? version
                : 0
            select Path.Combine(folder, "bin")
        ).LastOrDefault();
}
