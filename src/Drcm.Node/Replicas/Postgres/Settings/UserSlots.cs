using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Maintains the replication slots that cm.cfg asks for (<see cref="WantedSlots"/>) on this node, so that
/// their consumers continue after a takeover. A failure here is reported, and delays nothing else.</summary>
internal sealed class UserSlots(ReplicaContext context)
{
    /// <summary>The most slots that <see cref="Left"/> names, because it is sent in each keep-alive.</summary>
    private const int NamedMax = 4;

    private const string CreateIfMissing = """
        select pg_create_physical_replication_slot($1, true)
        where not exists (select from pg_replication_slots where slot_name = $1)
        """;

    /// <summary>Lists the user slots. It reads some columns through JSON, because older versions lack them.</summary>
    private const string SlotsQuery = """
        select slot_name, slot_type = 'physical', coalesce(restart_lsn::text, ''), j ->> 'failover', j ->> 'synced',
          not temporary and wal_status is distinct from 'lost' and j ->> 'invalidation_reason' is null
        from pg_replication_slots s, to_jsonb(s) j
        where slot_name !~ '^drcm_[0-9a-f]{8}$' and (not temporary or j ->> 'synced' = 'true') order by 1
        """;

    private const string Advance = """
        select pg_replication_slot_advance(slot_name, least($2::pg_lsn, pg_last_wal_replay_lsn()))
        from pg_replication_slots
        where slot_name = $1 and not active and restart_lsn < least($2::pg_lsn, pg_last_wal_replay_lsn())
        """;

    /// <summary>Time between polls of the primary's slots. Each poll opens a session there.</summary>
    private static readonly TimeSpan FollowInterval = TimeSpan.FromSeconds(5);

    private long? _polledPrimaryAt;

    /// <summary>On a primary: the slots that a takeover would lose; see
    /// <see cref="ReplicaReport.UserSlots"/>.</summary>
    public string Left { get; private set; } = "";

    /// <summary>On a replica: a clause about slots of the primary that it lacks, which the node reports as a problem;
    /// null: none is known.</summary>
    public string? Lacking { get; private set; }

    /// <summary>Why the slots are not maintained, with the remedy; null: they are.</summary>
    public string? Problem { get; private set; }

    /// <summary>On a primary: makes logical consumers get only commits that all synchronous replicas have. The next
    /// primary might lack other commits. Call it before drcm verifies that commits wait for a new list of synchronous
    /// replicas.</summary>
    /// <exception cref="OperationCanceledException">Cancelled.</exception>
    public Task ServeAsync(SyncList list, DatabaseSession session, CancellationToken cancellationToken) =>
        MaintainAsync(
            session,
            async wanted =>
            {
                (Lacking, _polledPrimaryAt) = (null, null);
                string[] syncReplicaSlots = wanted.Logical
                    ? [.. list.Copies.Where(ReplicaName.HasSlot).Select(ReplicaSlots.Of)]
                    : [];
                // Some versions refuse the name of a slot that does not exist.
                foreach (var slot in syncReplicaSlots)
                    await ReplicaSlots.KeepAsync(session, slot, cancellationToken);
                if (StoreSynchronizedSlots(syncReplicaSlots))
                    await DatabaseSettings.ReloadAsync(session, cancellationToken);
                var all = await ReadSlotsAsync(session, cancellationToken);
                string[] unprotected = [.. all.Where(slot => !slot.IsWanted(wanted)).Select(slot => slot.Name)];
                Left =
                    string.Join(", ", unprotected.Take(NamedMax))
                    + (unprotected.Length > NamedMax ? $" and {unprotected.Length - NamedMax} more" : "");
            },
            cancellationToken
        );

    /// <summary>On a replica: advances its physical slots to the primary's positions, and notes which slots it
    /// lacks.</summary>
    /// <exception cref="OperationCanceledException">Cancelled.</exception>
    public Task FollowAsync(PrimaryAddress primary, DatabaseSession session, CancellationToken cancellationToken) =>
        MaintainAsync(
            session,
            async wanted =>
            {
                _ = StoreSynchronizedSlots([]);
                if (!wanted.IsAny)
                    Lacking = null;
                if (!wanted.IsAny || (_polledPrimaryAt is { } at && context.Time.GetElapsedTime(at) < FollowInterval))
                    return;
                _polledPrimaryAt = context.Time.GetTimestamp();
                if (await ReadPrimarySlotsAsync(primary, cancellationToken) is not { } all)
                    return;
                var local = (await ReadSlotsAsync(session, cancellationToken)).ToDictionary(
                    s => s.Name,
                    StringComparer.Ordinal
                );
                Slot[] slotsToCopy = [.. all.Where(slot => slot.IsWanted(wanted) && slot.IsUsable)];
                Slot? LocalCopyOf(Slot slot) => local.GetValueOrDefault(slot.Name);
                foreach (var slot in slotsToCopy)
                    await FollowSlotAsync(slot, LocalCopyOf(slot), session, cancellationToken);
                string[] lacking =
                [
                    .. slotsToCopy.Where(slot => !slot.IsCopiedBy(LocalCopyOf(slot))).Select(slot => slot.Name),
                ];
                Lacking =
                    lacking.Length == 0
                        ? null
                        : $"it has no usable copy of the replication slot {ReplicaSettings.ListOf(lacking)}; "
                            + "a logical one is "
                            + "copied when its consumer reads on";
            },
            cancellationToken
        );

    private static async Task<Slot[]> ReadSlotsAsync(DatabaseSession session, CancellationToken cancellationToken) =>
        [
            .. (await session.AskAsync(SlotsQuery, cancellationToken)).Select(r => new Slot(
                r[0]!,
                r[1] == "t",
                r[2]!,
                r[3] == "true",
                r[4] == "true",
                r[5] == "t"
            )),
        ];

    private async Task FollowSlotAsync(
        Slot slot,
        Slot? local,
        DatabaseSession session,
        CancellationToken cancellationToken
    )
    {
        if (slot is { IsPhysical: true, Restart.Length: > 0 })
            _ = await session.AskAsync(Advance, cancellationToken, slot.Name, slot.Restart);
        if (slot.IsPhysical || local is not { FailsOver: true, IsSynced: false })
            return;
        // This slot is left from when this node was the primary. PostgreSQL synchronises no slot at all while a local
        // one has the name of one on the primary.
        _ = await session.AskAsync("select pg_drop_replication_slot($1)", cancellationToken, slot.Name);
        context.Notice($"{context.Database}: the replication slot {slot.Name} is replaced by a copy of the primary's");
    }

    /// <returns>The primary's slots; null: it does not answer now.</returns>
    private async Task<Slot[]?> ReadPrimarySlotsAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(context.LostAfter, context.Time);
        using var timeLimit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            await using var session = await DatabaseSession.OpenAsync(primary, context.Files.Owner, timeLimit.Token);
            return await ReadSlotsAsync(session, timeLimit.Token);
        }
        catch (Exception e) when (e is DatabaseException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <summary>Stores <c>synchronized_standby_slots</c>.</summary>
    /// <returns>Whether the server has to read its settings again.</returns>
    private bool StoreSynchronizedSlots(string[] slots)
    {
        var text = slots.Length == 0 ? "" : $"synchronized_standby_slots = '{string.Join(", ", slots)}'\n";
        if (context.Files.Owner.TextOf(context.Files.SlotSettings) == text)
            return false;
        context.Files.Owner.Store(context.Files.SlotSettings, text);
        return true;
    }

    /// <summary>Runs the work of the current role, creates missing physical slots, and updates
    /// <see cref="Problem"/>.</summary>
    private async Task MaintainAsync(
        DatabaseSession session,
        Func<WantedSlots, Task> work,
        CancellationToken cancellationToken
    )
    {
        var wanted = context.Slots();
        try
        {
            await work(wanted);
            foreach (var name in wanted.Physical)
                _ = await session.AskAsync(CreateIfMissing, cancellationToken, name);
            Problem =
                wanted.IsTooOld
                    ? $"remove logical_slots from cm.cfg: it needs PostgreSQL {WantedSlots.FirstWithLogical}"
                : wanted.Logical && await session.OneAsync("show wal_level", cancellationToken) != "logical"
                    ? "logical_slots needs wal_level = logical, and a restart"
                : null;
        }
        catch (Exception e) when (e is DatabaseException or IOException)
        {
            Problem = $"the replication slots of cm.cfg are not kept: {e.Message}";
        }
    }

    /// <param name="Restart">The oldest WAL that it keeps; empty: none.</param>
    private sealed record Slot(
        string Name,
        bool IsPhysical,
        string Restart,
        bool FailsOver,
        bool IsSynced,
        bool IsUsable
    )
    {
        public bool IsWanted(WantedSlots wanted) =>
            IsPhysical ? wanted.Physical.Contains(Name) : wanted.Logical && FailsOver;

        public bool IsCopiedBy(Slot? other) => other is { IsUsable: true } && (IsPhysical || other.IsSynced);
    }
}
