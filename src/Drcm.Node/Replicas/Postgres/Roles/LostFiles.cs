using System.Text.RegularExpressions;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Notices that somebody has removed a file which only a start makes again: the socket, the shared memory
/// (<c>RemoveIPC</c> of systemd), or a replica's newest WAL. Open sessions and files go on. So PostgreSQL would look
/// healthy while it refuses clients, or would fail at its promotion. In maintenance, the server is not
/// stopped.</summary>
internal sealed partial class LostFiles(ReplicaContext context, MaintenanceHold maintenance, OwnServer postgres)
{
    /// <summary>Has a row if the replica streams, and no file has the last byte that it has replayed.</summary>
    private const string LostWalQuery = """
        select 1 from pg_stat_wal_receiver, pg_size_bytes(current_setting('wal_segment_size')) size,
          cast(pg_last_wal_replay_lsn() - '0/0' - 1 as bigint) replayed
        where status = 'streaming' and not exists (select from pg_ls_dir('pg_wal', true, false) name
          where lower(right(name, 16))
            = lpad(to_hex(replayed >> 32), 8, '0') || lpad(to_hex((replayed & 4294967295) / size), 8, '0'))
        """;

    /// <summary>Stops a server that refuses new sessions. A replica then starts again, and a takeover follows the stop
    /// of a primary.</summary>
    /// <param name="mayLackSocket">Tolerate a missing socket, because the clients of a primary still connect by
    /// TCP.</param>
    /// <returns>Whether the server was stopped.</returns>
    public async Task<bool> StopServerIfNeededAsync(bool mayLackSocket, CancellationToken cancellationToken)
    {
        if (maintenance.IsOn || postgres.Server.Running is not { } server)
            return false;
        var lostSocket = mayLackSocket ? null : FindLostSocket(server);
        var loss = lostSocket ?? await FindLostMemoryAsync(server, cancellationToken);
        return loss is not null && await StopAsync(loss);
    }

    /// <summary>Stops a replica whose WAL was removed, or covered by a mount. Only while it streams: otherwise its
    /// memory may have the last copy of some commits.</summary>
    /// <returns>Whether the server was stopped.</returns>
    public async Task<bool> StopReplicaWithoutWalAsync(DatabaseSession session, CancellationToken cancellationToken) =>
        !maintenance.IsOn
        && await session.OneAsync(LostWalQuery, cancellationToken) is not null
        && await StopAsync($"its newest WAL is gone from {context.Files.Wal}");

    /// <returns>What is missing, as a clause for the status; null: nothing.</returns>
    public async Task<string?> FindAsync(Postmaster server, CancellationToken cancellationToken) =>
        FindLostSocket(server) ?? await FindLostMemoryAsync(server, cancellationToken);

    private async Task<bool> StopAsync(string why)
    {
        context.Notice($"{context.Database}: PostgreSQL restarts, because {why}");
        await postgres.StopAtOnceAsync();
        return true;
    }

    private string? FindLostSocket(Postmaster server) =>
        server.LacksSocket(context.Files) ? $"{server.SocketFile} is gone" : null;

    /// <summary>Reports lost shared memory if a login fails for it; whether sessions need it depends on the version.
    /// The login is tried only after a removal, because it adds a line to the server's log.</summary>
    private async Task<string?> FindLostMemoryAsync(Postmaster server, CancellationToken cancellationToken)
    {
        if (!server.IsReady || !HasRemovedMemory(server))
            return null;
        try
        {
            await using var session = await DatabaseSession.OpenAsync(server, context.Files.Owner, cancellationToken);
            return null;
        }
        catch (DatabaseException e)
        {
            return e.IsOfLostFile ? "its shared memory is gone (see RemoveIPC in logind.conf)" : null;
        }
    }

    /// <summary>Whether shared memory of the server was removed. A System V segment always looks deleted, so its
    /// removal shows only in a key of 0.</summary>
    private static bool HasRemovedMemory(Postmaster server)
    {
        var maps = BestEffort.Read(() => File.ReadAllText($"/proc/{server.Id}/maps"), "");
        return RemovedMemory().IsMatch(maps)
            || BestEffort
                .Read(() => File.ReadAllLines("/proc/sysvipc/shm"), [])
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Any(row => row is ["0", _, _, _, var creator, ..] && creator == $"{server.Id}");
    }

    [GeneratedRegex(
        @"/(PostgreSQL|mmap)\.\d+ \(deleted\)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex RemovedMemory();
}
