using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Databases;

/// <summary>A PostgreSQL server with its WAL, without drcmd. It does not read the log.</summary>
internal sealed class SimulatedServer(SplitMix64 random, Timelines timelines)
{
    private readonly Dictionary<string, int> _confirmed = new(StringComparer.Ordinal);

    /// <summary>The list that all processes use, and the one that they are about to read.</summary>
    private SyncList _old = SyncList.Nobody;
    private SyncList _new = SyncList.Nobody;

    public ReplicaRole Role { get; private set; }

    /// <summary>A switchover keeps the clients out.</summary>
    public bool IsHalted { get; set; }

    /// <summary>The disk is full, so no row is written or received.</summary>
    public bool IsFull { get; set; }

    /// <summary>Flushed WAL.</summary>
    public string Wal { get; private set; } = Timelines.FirstWal;

    /// <summary>WAL that is received, and not flushed yet.</summary>
    public string Tail { get; private set; } = "";

    public int Replayed { get; private set; } = 1;

    public WalEnd End => new(timelines.Of(Wal), Wal.Length);

    /// <summary>Server that WAL is received from, as stored in the settings; null: none.</summary>
    public SimulatedServer? Source { get; set; }

    /// <summary>End of the WAL when the list last changed.</summary>
    public int InForceSince { get; private set; }

    /// <summary>What this primary may acknowledge; null: it is none.</summary>
    public string? Acknowledged
    {
        get
        {
            if (Role != ReplicaRole.Primary)
                return null;
            var list = List;
            if (list.IsNobody)
                return Wal;
            int[] flushed = [.. list.Copies.Concat(list.Copies.Select(Former)).Select(ConfirmedBy).OrderDescending()];
            return list.Copies.Count < list.Needed ? "" : Wal[..Math.Min(Wal.Length, flushed[list.Needed - 1])];
        }
    }

    /// <summary>What a commit needs while the processes read a new list.</summary>
    public SyncList List => _old.Or(_new);

    public int ConfirmedBy(string copy) => _confirmed.GetValueOrDefault(copy);

    /// <summary>The list is in the settings.</summary>
    public bool Has(SyncList list) => _new == list;

    /// <summary>All processes have read the list.</summary>
    public bool Enforces(SyncList list) => _new == list && _old == list;

    public void Write()
    {
        if (Role == ReplicaRole.Primary && !IsFull && !IsHalted)
            Wal += Wal[^1];
    }

    public void Replay() => Replayed = Math.Min(Wal.Length, Replayed + 1);

    public void Flush() => (Wal, Tail) = (Wal + Tail, "");

    /// <summary>The next record arrives, and the replica reports what it has flushed. PostgreSQL does that even if its
    /// WAL has left the history of the primary.</summary>
    /// <param name="copy">Its <c>application_name</c>.</param>
    public void Receive(string copy)
    {
        if (IsFull || Role != ReplicaRole.Standby || Source is not { Role: not ReplicaRole.Down } source)
            return;
        var all = Wal + Tail;
        if (source.Wal.StartsWith(all, StringComparison.Ordinal) && source.Wal.Length > all.Length)
        {
            if (Tail.Length > 0 || random.Chance(0.3))
                Tail += source.Wal[all.Length];
            else
                Wal += source.Wal[all.Length];
        }
        source._confirmed[copy] = Wal.Length;
    }

    /// <summary>A connection of the copy has broken, and this primary still counts it.</summary>
    public void KeepConnection(string copy) => _confirmed[Former(copy)] = ConfirmedBy(copy);

    /// <summary>WAL that is not flushed is lost.</summary>
    public void Stop()
    {
        (Role, Tail, _old, InForceSince, IsHalted) = (ReplicaRole.Down, "", SyncList.Nobody, 0, false);
        _confirmed.Clear();
    }

    public void Start() => Role = ReplicaRole.Standby;

    /// <summary>Continues the timeline, with the list in its settings.</summary>
    public void StartAsPrimary() => (Role, _old, InForceSince) = (ReplicaRole.Primary, _new, Wal.Length);

    public void BeginPromotion()
    {
        Flush();
        Role = ReplicaRole.Promoting;
    }

    public void BecomePrimary(SyncList list)
    {
        Role = ReplicaRole.Primary;
        Wal += timelines.Begin(Wal);
        _confirmed.Clear();
        // Until all processes have read the list, some wait for nobody.
        (_old, _new, InForceSince) = (SyncList.Nobody, list, Wal.Length);
    }

    /// <summary>One step towards the list: first some processes read it, then all.</summary>
    public void Use(SyncList list)
    {
        if (_new != list)
            (_old, _new) = (_old.Or(_new), list);
        else if (_old != _new)
            _old = _new;
        else
            return;
        InForceSince = Wal.Length;
    }

    /// <summary>Keeps only the first records, as a backup of that time has them.</summary>
    public void CutTo(int records) => (Wal, Replayed) = (Wal[..records], Math.Min(Replayed, records));

    /// <summary>pg_rewind.</summary>
    public void Rewind(SimulatedServer source) => CutTo(Wal.AsSpan().CommonPrefixLength(source.Wal));

    /// <summary>A base backup, or restored data.</summary>
    public void Replace(string wal) => (Wal, Replayed) = (wal, wal.Length);

    private static string Former(string copy) => $"{copy} before";
}
