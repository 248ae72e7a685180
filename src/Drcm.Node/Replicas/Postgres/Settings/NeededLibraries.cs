using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Finds shared libraries that the catalog names and this host lacks. The catalog is replicated, and the files
/// are not. A server starts without them, and then refuses sessions or functions. drcm checks replicas for them, so
/// that the administrator learns of it before a failover, and any server that tries new settings.</summary>
internal static class NeededLibraries
{
    /// <summary>Lists the libraries that new sessions preload because of <c>ALTER DATABASE</c> or <c>ALTER
    /// ROLE</c>.</summary>
    private const string Preloaded = """
        select case when found[1] = 'local' and name !~ '/' then '$libdir/plugins/' else '' end || name
        from pg_db_role_setting, unnest(setconfig) setting,
          regexp_match(setting, '^(session|local)_preload_libraries=(.*)') found,
          unnest(string_to_array(found[2], ',')) entry, btrim(entry, ' "') name
        where name <> ''
        """;

    private const string OfFunctions = "select distinct probin from pg_proc";

    /// <summary>Finds a missing library that sessions preload, in any database.</summary>
    /// <returns>A clause with the remedy; null: none is missing.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<string?> OfSessionsAsync(DatabaseSession session, CancellationToken cancellationToken) =>
        await session.OneAsync(FirstMissing(Preloaded), cancellationToken) is { } library
            ? $"it refuses sessions that preload the library {library}; install that library"
            : null;

    /// <summary>Finds a missing library that functions need, in the database of the session.</summary>
    /// <inheritdoc cref="OfSessionsAsync"/>
    public static async Task<string?> OfFunctionsAsync(
        DatabaseSession session,
        string database,
        CancellationToken cancellationToken
    ) =>
        await session.OneAsync(FirstMissing(OfFunctions), cancellationToken) is { } library
            ? $"it lacks the library {library}, which functions in the database {database} need; install its package"
            : null;

    /// <summary>A query for the first missing library. It searches wherever one of the versions 13 to 18
    /// would.</summary>
    private static string FirstMissing(string names) =>
        $"""
            with needed(name) as ({names}),
            folders(folder) as (
              select replace(entry, '$libdir', setting) || '/' from pg_config,
                unnest(string_to_array(current_setting('dynamic_library_path') || ':$libdir', ':')) entry
              where name = 'PKGLIBDIR'
              union select '')
            select min(name) from needed where name <> '' and not exists (
              select from folders, unnest(array['', '.so']) ending
              where (pg_stat_file(folder || replace(name, '$libdir/', '') || ending, true)).isdir is false)
            """;
}
