using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>The state of this node's replica that must survive a restart.</summary>
/// <remarks>A promotion is the entry of the cluster log that makes a node the primary. A loss is a promotion that has
/// given up commits on purpose; data from before it must be replaced. The log knows synchronous replicas by the names
/// of their copies, so a renamed copy is no longer trusted to have the commits that it has confirmed. The numbered
/// rules are in docs/internals/postgres.md.</remarks>
/// <param name="Name">The name of its copy of the data, which no other copy ever had.</param>
/// <param name="UsedPromotion">The newest promotion that it has used. Each allows one start as a primary (rule
/// 1).</param>
/// <param name="Loss">Key of the newest <see cref="DatabaseState.Loss"/> that its data follow; empty: none.</param>
/// <param name="DurableWalEnd">End of a WAL record that it had on its disk. Data that lack this WAL were restored, and
/// get a new name (rule 7).</param>
internal sealed record StoredReplica(string Name, LogIndex UsedPromotion, WalEnd DurableWalEnd, string Loss = "")
{
    /// <summary>The value of <see cref="Loss"/> for a stray copy.</summary>
    public const string Stray = "stray";

    /// <summary>drcm has asked the server to become a primary, and has not put <c>standby.signal</c> back since. So the
    /// missing file is no sign of a promotion by hand. The server may be a primary, and drcm stops it before it uses it
    /// as a replica.</summary>
    public bool IsPromoting { get; init; }

    /// <summary>Somebody has run the data as a primary, so they may have acknowledged commits that no other node has.
    /// If drcm replaces them, it keeps them until an operator removes them.</summary>
    public bool HasRunByHand { get; init; }

    /// <inheritdoc cref="ReplicaReport.WasUnmanaged"/>
    public bool WasUnmanaged { get; init; }

    /// <summary>Whether the data belong to the history that counts since that loss of commits was accepted.</summary>
    public bool IsInHistoryAfter(Promotion? loss) =>
        Name == loss?.Copy || (!IsStray && (loss is null || Loss == KeyOf(loss)));

    /// <summary>The data have a history that no promotion in the log explains (rule 9). They count in no takeover and
    /// are replaced, unless an operator chooses them.</summary>
    public bool IsStray => Loss == Stray;

    /// <summary>The state with that position, if it is of this copy and greater.</summary>
    public StoredReplica Reaching(string copy, WalEnd end) =>
        Name == copy && end > DurableWalEnd ? this with { DurableWalEnd = end } : this;

    /// <summary>Identifies an accepted loss by log index and copy. After a split brain of two nodes, one log index can
    /// stand for two promotions.</summary>
    public static string KeyOf(Promotion loss) => $"{loss.At.Value}:{loss.Copy}";
}

/// <summary>Keeps the <see cref="StoredReplica"/> in a file of the spool. Each change is flushed before it
/// counts.</summary>
/// <param name="node">This node. The names of its copies begin with its name.</param>
internal sealed class ReplicaStateFile(string path, NodeId node)
{
    private const string Promoting = "promoting";
    private const string ByHand = "by-hand";
    private const string Unmanaged = "unmanaged";

    private readonly Lock _lock = new();
    private readonly ReservedFile _file = new(path);
    private volatile StoredReplica? _state;

    public string Path => path;

    /// <summary>The content of the file. The first use creates a missing file, with a new name; no later
    /// one waits for a write.</summary>
    /// <exception cref="IOException">The file cannot be read, or a new one cannot be stored.</exception>
    public StoredReplica Stored
    {
        get
        {
            if (_state is { } stored)
                return stored;
            lock (_lock)
                return _state ??= File.Exists(path) ? Parse(File.ReadAllText(path)) : Store(NewCopy());
        }
    }

    /// <summary>Why the node takes no base backup into a directory from which its data have vanished; null: it may. The
    /// disk may just not be mounted, and then the base backup would fill another one.</summary>
    /// <param name="state">What the directory is like, as in "is empty".</param>
    public string? WhyMissing(string data, string state) =>
        File.Exists(path) && Stored.DurableWalEnd != default
            ? $"{data} {state}: mount its disk, or run drcm postgres reinit (restore, if no node has the data), "
                + $"or remove {path} for a new copy"
            : null;

    /// <summary>Stores that the replica has used the promotion.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void BeginPromotion(LogIndex promotion) =>
        Change(state => state with { UsedPromotion = promotion, IsPromoting = true, WasUnmanaged = false });

    /// <summary>Stores that the server would start as a replica again.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void EndPromotion() => Change(state => state with { IsPromoting = false });

    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void MarkRunByHand() => Change(state => state with { HasRunByHand = true });

    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void MarkUnmanaged() => Change(state => state with { HasRunByHand = true, WasUnmanaged = true });

    /// <summary>Stores that no commits of a run by hand are at risk any more: the copy is promoted or follows.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void ForgetRunByHand() => Change(state => state with { HasRunByHand = false, WasUnmanaged = false });

    /// <summary>Stores the end of a WAL record that this copy has on its disk.</summary>
    /// <param name="copy">Name of the copy when the position was read.</param>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void StoreWalEnd(string copy, WalEnd end) => Change(state => state.Reaching(copy, end));

    /// <summary>Forgets the known WAL position, after drcm has rewound the copy.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void ForgetWalEnd() => Change(state => state with { DurableWalEnd = default });

    /// <summary>Gives the copy a new name, before a base backup replaces its data.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void RenameForBaseBackup() => Change(state => NewCopy() with { Loss = state.Loss });

    /// <summary>A name that no copy has had.</summary>
    public string NewName() => NewCopy().Name;

    /// <summary>Takes the name by which the log knows restored data.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void AdoptName(string name) => Change(_ => new StoredReplica(name, LogIndex.None, default));

    /// <summary>Gives the copy a new name, and stores that its data have left the history of the log.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void MarkStray() =>
        Change(state => NewCopy() with { Loss = StoredReplica.Stray, WasUnmanaged = state.WasUnmanaged });

    /// <summary>Resets the state for a database that begins again, with whatever data there are.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void BeginAnew() =>
        Change(state =>
            state == new StoredReplica(state.Name, LogIndex.None, default) && ReplicaName.IsPlain(state.Name)
                ? state
                : NewCopy()
        );

    /// <summary>Renames the copy if its name has special characters. PostgreSQL changes those, and then commits wait
    /// for a replica that never connects.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void EnsurePlainName() =>
        Change(state => ReplicaName.IsPlain(state.Name) ? state : state with { Name = NewCopy().Name });

    /// <summary>Resets the state, with a new name, after somebody has restored a backup of unknown age.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void RenameAfterRestore() => Change(_ => NewCopy());

    /// <summary>Stores that the data belong to the history since that loss.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void JoinHistoryAfter(Promotion? loss) =>
        Change(state =>
            loss is not null ? state with { Loss = StoredReplica.KeyOf(loss) }
            : state.IsStray ? state with { Loss = "" }
            : state
        );

    /// <summary>Adds the suffix to the name which shows that the replica streams through a replication slot.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void AddSlotSuffix() =>
        Change(state =>
            ReplicaName.HasSlot(state.Name) ? state : state with { Name = state.Name + ReplicaName.WithSlot }
        );

    private void Change(Func<StoredReplica, StoredReplica> change)
    {
        lock (_lock)
        {
            var state = change(Stored);
            if (state != _state)
                Store(state);
        }
    }

    private StoredReplica Store(StoredReplica state)
    {
        var marks =
            (state.IsPromoting ? $" {Promoting}" : "")
            + (state.HasRunByHand ? $" {ByHand}" : "")
            + (state.WasUnmanaged ? $" {Unmanaged}" : "");
        var walEnd = state.DurableWalEnd;
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{state.Name} {state.UsedPromotion.Value} {walEnd.Timeline} {walEnd.Position} {state.Loss}{marks}\n"
        );
        _file.Replace(Encoding.UTF8.GetBytes(text));
        return _state = state;
    }

    private StoredReplica NewCopy()
    {
        var prefix = ReplicaName.PrefixFor(node);
        return new StoredReplica($"{prefix}{Guid.NewGuid():N}"[..(prefix.Length + 8)], LogIndex.None, default);
    }

    private StoredReplica Parse(string text) =>
        text.TrimEnd('\n').Split(' ') is [var name, var used, var timeline, var position, var loss, .. var marks]
        && long.TryParse(used, out var entry)
        && int.TryParse(timeline, out var number)
        && long.TryParse(position, out var end)
            ? new StoredReplica(name, new LogIndex(entry), new WalEnd(number, end), loss)
            {
                IsPromoting = marks.Contains(Promoting),
                HasRunByHand = marks.Contains(ByHand),
                WasUnmanaged = marks.Contains(Unmanaged),
            }
            : throw new IOException($"{path} is damaged; remove it, and the node gets a new copy of the data");
}
