using System.Security.Cryptography;
using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Maintains the PostgreSQL role <c>drcm</c>, with which other nodes take base backups and receive WAL. Roles
/// are replicated, so each later primary has it.</summary>
internal static class NodeRole
{
    private const int Rounds = 4096;
    private const int SaltBytes = 16;

    /// <summary>Returns a row if the role has its password and privileges. <c>pg_rewind</c> needs the functions for
    /// files, and <see cref="ReplicaComparison"/> those for rules and settings.</summary>
    private const string IsRight = """
        select 1 from pg_authid where rolname = 'drcm' and rolpassword = $1 and rolcanlogin and rolreplication
          and coalesce(rolvaliduntil, 'infinity') = 'infinity' and rolconnlimit = -1
          and has_database_privilege(oid, 'postgres', 'connect')
          and has_database_privilege(oid, 'postgres', 'temporary')
          and has_function_privilege(oid, 'pg_read_binary_file(text, bigint, bigint, boolean)', 'execute')
          and has_table_privilege(oid, 'pg_hba_file_rules', 'select')
          and has_function_privilege(oid, 'pg_hba_file_rules()', 'execute')
          and has_function_privilege(oid, 'pg_show_all_file_settings()', 'execute')
        """;

    /// <summary>Creates or corrects the role. The commit does not wait for replicas, because they may need the new
    /// password to connect.</summary>
    private const string Correct = """
        do $drcm$ begin
          perform set_config('synchronous_commit', 'local', true);
          if not exists (select from pg_roles where rolname = 'drcm') then create role drcm; end if;
          alter role drcm login replication connection limit -1 valid until 'infinity' password 'VERIFIER';
          grant connect, temporary on database postgres to drcm;
          grant pg_read_all_stats to drcm;
          grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean),
            pg_read_binary_file(text),
            pg_read_binary_file(text, bigint, bigint, boolean), pg_hba_file_rules(),
            pg_show_all_file_settings() to drcm;
          grant select on pg_hba_file_rules to drcm;
        end $drcm$
        """;

    /// <summary>Returns a row if somebody else has created a role of this name. Each release of drcm has given its role
    /// these rights, and a dump keeps them.</summary>
    private const string IsForeign = """
        select 1 from pg_roles r where rolname = 'drcm' and not (rolreplication and not rolsuper
          and exists (select from pg_auth_members where member = r.oid and roleid = 'pg_read_all_stats'::regrole))
        """;

    /// <returns>Why drcm must not take the role, with the remedy; null: there is none, or drcm has made it.</returns>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static async Task<string?> WhyNotFreeAsync(DatabaseSession session, CancellationToken cancellationToken) =>
        await session.OneAsync(IsForeign, cancellationToken) is null
            ? null
            : "the database has a role drcm of its own, and the nodes would replace its password and get its rights; "
                + "first run ALTER ROLE drcm RENAME TO another name";

    /// <summary>Creates or corrects the role on a primary.</summary>
    /// <param name="verifier">From <see cref="VerifierOf"/>.</param>
    /// <exception cref="DatabaseException">The server refuses.</exception>
    public static async Task EnsureAsync(DatabaseSession session, string verifier, CancellationToken cancellationToken)
    {
        if (await session.OneAsync(IsRight, cancellationToken, verifier) is null)
            _ = await session.AskAsync(
                Correct.Replace("VERIFIER", verifier, StringComparison.Ordinal),
                cancellationToken
            );
    }

    /// <summary>The SCRAM verifier, which PostgreSQL stores in place of the password (RFC 5802). So the password is in
    /// no log, and can be compared. The salt is derived from the password, which nobody can guess.</summary>
    public static string VerifierOf(string password)
    {
        var secret = Encoding.UTF8.GetBytes(password);
        var salt = SHA256.HashData([.. "drcm salt"u8, .. secret])[..SaltBytes];
        var salted = Rfc2898DeriveBytes.Pbkdf2(secret, salt, Rounds, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes);
        var stored = SHA256.HashData(HMACSHA256.HashData(salted, "Client Key"u8));
        var server = HMACSHA256.HashData(salted, "Server Key"u8);
        return $"SCRAM-SHA-256${Rounds}:{Text(salt)}${Text(stored)}:{Text(server)}";
    }

    private static string Text(byte[] bytes) => Convert.ToBase64String(bytes);
}
