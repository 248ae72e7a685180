using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Creates and removes the replication slots of drcm's replicas on a primary. A slot allows one connection at
/// a time, so no replica counts twice when commits wait for several. Nobody needs the WAL that these slots
/// keep.</summary>
internal sealed class ReplicaSlots
{
    private const string Prefix = "drcm_";

    /// <summary>Length of the unique part of a replica's name. Only that part is used, because names of slots allow
    /// fewer characters than those of nodes.</summary>
    private const int IdChars = 8;

    /// <summary>Ends the connection that holds a slot. PostgreSQL notices a dead host only after a minute, and until
    /// then refuses the next connection.</summary>
    private const string TerminateHolder =
        "select pg_terminate_backend(active_pid) from pg_replication_slots where slot_name = $1 and active";

    private const string DropIfLost =
        "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = $1 and "
        + "wal_status = 'lost'";

    private const string CreateIfMissing = """
        select pg_create_physical_replication_slot($1)
        where not exists (select from pg_replication_slots where slot_name = $1)
        """;

    private const string UnusedSlotsQuery = $$"""
        select slot_name from pg_replication_slots
        where slot_name ~ '^{{Prefix}}[0-9a-f]{8}$' and not active and slot_name <> all(string_to_array($1, ','))
        """;

    private const string DropIfInactive =
        "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = $1 and not active";

    private string[] _previouslyUnused = [];

    /// <summary>The name of a replica's slot.</summary>
    /// <returns>Empty: the replica needs none.</returns>
    public static string Of(string copy) =>
        ReplicaName.HasSlot(copy) ? Prefix + copy[..^ReplicaName.WithSlot.Length][^IdChars..] : "";

    /// <summary>Before a replica connects: ends its former connection, and makes its slot.</summary>
    /// <param name="session">On the primary, as the role of the nodes.</param>
    /// <exception cref="DatabaseException">The primary refuses; it may be repeated.</exception>
    public static async Task PrepareAsync(ISqlSession session, string slot, CancellationToken cancellationToken)
    {
        _ = await session.AskAsync(TerminateHolder, cancellationToken, slot);
        await KeepAsync(session, slot, cancellationToken);
    }

    /// <summary>Makes the slot again if it is gone, and leaves its connection alone.</summary>
    /// <exception cref="DatabaseException">The primary refuses; it may be repeated.</exception>
    public static async Task KeepAsync(ISqlSession session, string slot, CancellationToken cancellationToken)
    {
        foreach (var statement in (string[])[DropIfLost, CreateIfMissing])
            _ = await session.AskAsync(statement, cancellationToken, slot);
    }

    /// <summary>Removes the slots of replicas that are no longer synchronous. A replica creates its slot just before it
    /// connects, so a slot is removed only if it was unused at the previous call too.</summary>
    /// <param name="session">On this primary.</param>
    /// <exception cref="DatabaseException">The server refuses; it may be repeated.</exception>
    public async Task RemoveUnusedAsync(DatabaseSession session, SyncList list, CancellationToken cancellationToken)
    {
        var rows = await session.AskAsync(
            UnusedSlotsQuery,
            cancellationToken,
            string.Join(',', list.Copies.Select(Of))
        );
        string[] unused = [.. rows.Select(row => row[0]!)];
        foreach (var slot in unused.Intersect(_previouslyUnused))
            _ = await session.AskAsync(DropIfInactive, cancellationToken, slot);
        _previouslyUnused = unused;
    }

    /// <summary>Removes all of drcm's slots while the server is stopped, as <c>pg_rewind</c> and <c>pg_basebackup</c>
    /// do.</summary>
    /// <exception cref="IOException">Not all are removed.</exception>
    public static void RemoveAll(DatabaseFiles files)
    {
        var slotsFolder = new DirectoryInfo(Path.Combine(files.Data, "pg_replslot"));
        if (!slotsFolder.Exists)
            return;
        files.Owner.Do(() =>
        {
            foreach (
                var slot in slotsFolder
                    .GetDirectories($"{Prefix}*")
                    .Where(s =>
                        s.Name.Length == Prefix.Length + IdChars && s.Name[Prefix.Length..].All(char.IsAsciiHexDigit)
                    )
            )
            {
                foreach (var state in slot.GetFiles("state*"))
                    state.Delete();
                slot.Delete();
            }
        });
    }
}
