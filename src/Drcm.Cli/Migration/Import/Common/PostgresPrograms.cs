namespace Drcm.Cli.Migration.Import.Common;

/// <summary>The directory with the programs of PostgreSQL, as another manager names it.</summary>
internal static class PostgresPrograms
{
    /// <param name="directory">Null: the files name none.</param>
    /// <returns>The option of the database; empty: drcm finds the programs by itself.</returns>
    public static ImmutableArray<string> Option(string? directory)
    {
        if (directory?.TrimEnd('/') is not ['/', ..] path)
            return [];
        var version = string.Concat(path.Where(char.IsAsciiDigit));
        return PostgresCheck.ProgramPlaces(version).Contains(path) ? [] : [$"programs={path}"];
    }
}
