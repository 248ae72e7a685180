using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Finds and disables settings in <c>postgresql.auto.conf</c> that only drcm may decide. PostgreSQL reads that
/// file last, so they would override drcm's. <c>ALTER SYSTEM</c> writes it, and so do <c>pg_basebackup -R</c> and other
/// managers of replicas.</summary>
internal static class OverridingSettings
{
    private const string FileName = "postgresql.auto.conf";
    private const string Comment = "# drcm decides this: ";

    public static ImmutableArray<string> Names => PostgresSections.OfDrcm;

    /// <summary>A query that returns a row if the server runs with a setting left by a restore
    /// (<see cref="PostgresSections.OfRestores"/>). Such a replica is restarted before its final WAL position is
    /// read.</summary>
    public static string IsRestoring { get; } =
        "select 1 where '' <> "
        + string.Join(" || ", PostgresSections.OfRestores.Select(n => $"current_setting('{n}')"));

    /// <summary>An SQL condition that selects the overriding settings in <c>pg_settings</c>.</summary>
    public static string Condition { get; } =
        $"name in ({string.Join(", ", Names.Select(n => $"'{n}'"))}) and sourcefile like '%/{FileName}'";

    /// <summary>The names of the overriding settings in <c>postgresql.auto.conf</c>.</summary>
    public static ImmutableArray<string> In(DatabaseFiles files) =>
        [.. Lines(files).Select(NameOf).Intersect(Names, StringComparer.Ordinal)];

    /// <summary>Turns the overriding settings into comments, before the server starts or reloads.</summary>
    /// <returns>Whether there were any.</returns>
    /// <exception cref="IOException">The file cannot be replaced; it is as before.</exception>
    public static bool Remove(DatabaseFiles files, Action<string>? notice)
    {
        if (In(files) is not { IsEmpty: false } found)
            return false;
        Change(files, line => Names.Contains(NameOf(line)) ? Comment + line : line);
        notice?.Invoke($"removed from {FileName}, because drcm decides it: {string.Join(", ", found)}");
        return true;
    }

    /// <summary>Undoes <see cref="Remove"/> for these names.</summary>
    /// <exception cref="IOException">The file cannot be replaced; it is as before.</exception>
    public static void Restore(DatabaseFiles files, string[] names)
    {
        if (names.Length > 0)
            Change(files, line =>
                line.StartsWith(Comment, StringComparison.Ordinal) && names.Contains(NameOf(line[Comment.Length..]))
                    ? line[Comment.Length..]
                    : line
            );
    }

    public static string NameOf(string line) => line.TrimStart().Split('=', ' ', '\t')[0].ToLowerInvariant();

    /// <summary>Reads the file as Latin-1, so that each byte is preserved, whatever the encoding of the
    /// values.</summary>
    private static string[] Lines(DatabaseFiles files) =>
        files
            .Owner.Read(() =>
                BestEffort.Read(
                    () => Encoding.Latin1.GetString(File.ReadAllBytes(Path.Combine(files.Data, FileName))),
                    ""
                )
            )
            .Split('\n');

    private static void Change(DatabaseFiles files, Func<string, string> change)
    {
        var bytes = Encoding.Latin1.GetBytes(string.Join('\n', Lines(files).Select(change)));
        files.Owner.Store(Path.Combine(files.Data, FileName), bytes);
    }
}
