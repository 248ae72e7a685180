using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>What a node must not forget about its copy.</summary>
/// <param name="Name">Its name, which no other copy ever had.</param>
/// <param name="Used">The newest promotion that it has used (rule 1).</param>
/// <param name="Loss">Key of the newest <see cref="DatabaseState.Loss"/> that its data follow; empty: none.</param>
/// <param name="Known">End of a record that it had on its disk. Without this WAL, it is another copy (rule 7).</param>
internal sealed record StoredReplica(string Name, LogIndex Used, WalEnd Known, string Loss = "")
{
    /// <summary>In the place of <see cref="Loss"/>.</summary>
    public const string Stray = "stray";

    /// <summary>drcm has asked the server to become a primary, and has not put <c>standby.signal</c> back
    /// since.</summary>
    public bool IsPromoting { get; init; }

    /// <summary>Somebody has run the data as a primary, so rows that only this copy has may have been
    /// acknowledged.</summary>
    public bool HasRunByHand { get; init; }

    /// <summary>The data belong to the history that counts since rows were given up.</summary>
    public bool Follows(Promotion? loss) => Name == loss?.Copy || (!IsStray && (loss is null || Loss == KeyOf(loss)));

    /// <summary>The data have a history of their own (rule 9).</summary>
    public bool IsStray => Loss == Stray;

    /// <summary>After a pair has continued apart, one log index can stand for two promotions.</summary>
    public static string KeyOf(Promotion loss) => $"{loss.At.Value}:{loss.Copy}";
}

/// <summary>Keeps it in a file of the spool, flushed before it counts.</summary>
/// <param name="node">The names of its copies begin with it.</param>
internal sealed class ReplicaStateFile(string path, NodeId node)
{
    private const string Promoting = "promoting";
    private const string ByHand = "by-hand";

    private readonly Lock _lock = new();
    private readonly ReservedFile _stored = new(path);
    private StoredReplica? _memory;

    public string Path => path;

    /// <summary>The content of the file. The first use creates a missing file, with a new name.</summary>
    /// <exception cref="IOException">The file cannot be read, or a new one cannot be stored.</exception>
    public StoredReplica Stored
    {
        get
        {
            lock (_lock)
                return _memory ??= File.Exists(path) ? Parse(File.ReadAllText(path)) : Store(NewCopy());
        }
    }

    /// <summary>Why the node does not copy all data into a directory without its copy; null: it may. The disk may just
    /// not be mounted, and then a copy would fill another one.</summary>
    /// <param name="state">What the directory is like, as in "is empty".</param>
    public string? WhyMissing(string data, string state) =>
        File.Exists(path) && Stored.Known != default
            ? $"{data} {state}: mount its disk, or run drcm postgres reinit (restore, if no node has the data), "
                + $"or remove {path} for a new copy"
            : null;

    /// <summary>Stores that the copy has used the promotion.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void Use(LogIndex promotion) => Change(memory => memory with { Used = promotion, IsPromoting = true });

    /// <summary>The server would start as a replica again.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void EndPromotion() => Change(memory => memory with { IsPromoting = false });

    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void SetRunByHand(bool hasRun) => Change(memory => memory with { HasRunByHand = hasRun });

    /// <summary>Stores the end of a record that this copy has on its disk.</summary>
    /// <param name="copy">Name of the copy then.</param>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void Know(string copy, WalEnd end) =>
        Change(memory => memory.Name == copy && end > memory.Known ? memory with { Known = end } : memory);

    /// <summary>The copy has been rewound on purpose.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void Forget() => Change(memory => memory with { Known = default });

    /// <summary>The data will be that of another copy: from a base backup.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void Replace() => Change(memory => NewCopy() with { Loss = memory.Loss });

    /// <summary>A name that no copy has had.</summary>
    public string NewName() => NewCopy().Name;

    /// <summary>The data are restored ones, which the log knows by this name.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void Take(string name) => Change(_ => new StoredReplica(name, LogIndex.None, default));

    /// <summary>The data have left the history of the log.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void MarkStray() => Change(_ => NewCopy() with { Loss = StoredReplica.Stray });

    /// <summary>The database begins again, with whatever data there are.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void BeginAnew() =>
        Change(memory =>
            memory == new StoredReplica(memory.Name, LogIndex.None, default) && ReplicaName.IsPlain(memory.Name)
                ? memory
                : NewCopy()
        );

    /// <summary>PostgreSQL changes other characters in a name, and then commits wait for a replica that never
    /// connects.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void TakePlainName() =>
        Change(memory => ReplicaName.IsPlain(memory.Name) ? memory : memory with { Name = NewCopy().Name });

    /// <summary>Somebody has restored a backup, from any time.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void ReplaceRestored() => Change(_ => NewCopy());

    /// <summary>The data belong to the history since that loss.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void Follow(Promotion? loss) =>
        Change(memory =>
            loss is not null ? memory with { Loss = StoredReplica.KeyOf(loss) }
            : memory.IsStray ? memory with { Loss = "" }
            : memory
        );

    /// <summary>From now on, the copy receives through a slot of its own, and has another name.</summary>
    /// <exception cref="IOException">Not stored: the former memory counts.</exception>
    public void TakeSlot() =>
        Change(memory =>
            ReplicaName.HasSlot(memory.Name) ? memory : memory with { Name = memory.Name + ReplicaName.WithSlot }
        );

    private void Change(Func<StoredReplica, StoredReplica> change)
    {
        lock (_lock)
        {
            var memory = change(Stored);
            if (memory != _memory)
                Store(memory);
        }
    }

    private StoredReplica Store(StoredReplica memory)
    {
        var marks = (memory.IsPromoting ? $" {Promoting}" : "") + (memory.HasRunByHand ? $" {ByHand}" : "");
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{memory.Name} {memory.Used.Value} {memory.Known.Timeline} {memory.Known.Position} {memory.Loss}{marks}\n"
        );
        _stored.Replace(Encoding.UTF8.GetBytes(text));
        return _memory = memory;
    }

    private StoredReplica NewCopy()
    {
        var begin = ReplicaName.BeginOn(node);
        return new StoredReplica($"{begin}{Guid.NewGuid():N}"[..(begin.Length + 8)], LogIndex.None, default);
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
            }
            : throw new IOException($"{path} is damaged; remove it, and the node gets a new copy of the data");
}
