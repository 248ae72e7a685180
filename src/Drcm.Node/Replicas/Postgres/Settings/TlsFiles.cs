using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Npgsql;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Checks that a server with <c>ssl = on</c> can still read its key and certificates. A running server keeps
/// those that it has read, but does not start without them. A renewal often leaves them to root, on all nodes at
/// once.</summary>
internal static class TlsFiles
{
    private const string Key = "ssl_key_file";

    private const string InUse = $"""
        select name, case when starts_with(setting, '/') then '' else current_setting('data_directory') || '/' end
          || setting
        from pg_settings
        where name in ('{Key}', 'ssl_cert_file', 'ssl_ca_file', 'ssl_crl_file', 'ssl_dh_params_file')
          and setting <> '' and current_setting('ssl')::boolean order by name
        """;

    /// <summary>The permissions that PostgreSQL refuses even on a key that belongs to root.</summary>
    private const UnixFileMode OthersThanRoot =
        UnixFileMode.GroupWrite
        | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead
        | UnixFileMode.OtherWrite
        | UnixFileMode.OtherExecute;

    /// <returns>A clause with the remedy; null: a start would get all of them.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<string?> FindAsync(DatabaseSession session, CancellationToken cancellationToken)
    {
        foreach (var row in await session.AskAsync(InUse, cancellationToken))
        {
            var path = row[1]!;
            var remedy = await RemedyForReadingAsync(session, path, cancellationToken)
                ?? (row[0] == Key ? BestEffort.Read(() => RemedyForMode(path), null) : null);
            if (remedy is not null)
                return $"{remedy} ({row[0]}): until then, PostgreSQL does not start again";
        }

        return null;
    }

    /// <summary>The remedy if the file cannot be read; null: it can. The server itself tries, because it has the groups
    /// of its user, such as <c>ssl-cert</c>.</summary>
    private static async Task<string?> RemedyForReadingAsync(
        DatabaseSession session,
        string path,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var length = await session.OneAsync(
                "select length(pg_read_binary_file($1, 0, 1, true))",
                cancellationToken,
                path
            );
            return length == "1" ? null : $"restore {path}";
        }
        catch (DatabaseException e) when (e.InnerException is PostgresException { InvariantSeverity: "ERROR" })
        {
            return $"let {session.User} read {path}";
        }
    }

    /// <summary>The remedy if the key's permissions are too wide; otherwise null. PostgreSQL refuses a key that others
    /// may use. Only root may share it with its group.</summary>
    private static string? RemedyForMode(string path)
    {
        var isOfRoot = FileFacts.Of(path)?.User == 0;
        var forbidden = isOfRoot ? OthersThanRoot : OthersThanRoot | UnixFileMode.GroupRead;
        return (File.GetUnixFileMode(path) & forbidden) == UnixFileMode.None
            ? null
            : $"run chmod {(isOfRoot ? "640" : "600")} {path}";
    }
}
