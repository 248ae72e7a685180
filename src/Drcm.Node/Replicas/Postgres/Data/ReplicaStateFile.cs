using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Keeps the <see cref="StoredReplica"/>, the replica's state that must survive a restart, in drcm's state
/// directory. Each change is flushed before it counts. A copy is this node's data. The cluster log knows it by name, so
/// a renamed copy is no longer trusted to have the commits that it has confirmed.</summary>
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

    /// <summary>The content of the file. The first read creates a missing file, with a new name for the copy. Later
    /// reads never wait for a write.</summary>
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

    /// <inheritdoc cref="StoredReplica.WhyMissing"/>
    public string? WhyMissing(string data, string state) =>
        File.Exists(path) ? Stored.WhyMissing(data, state, path) : null;

    /// <param name="isNewCopy">The copy also gets a new name.</param>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void Change(Func<StoredReplica, StoredReplica> change, bool isNewCopy = false)
    {
        lock (_lock)
        {
            var state = isNewCopy ? change(Stored) with { Name = NewName() } : change(Stored);
            if (state != _state)
                Store(state);
        }
    }

    /// <summary>Stores the end of a WAL record that this copy has on its disk.</summary>
    /// <param name="copy">Name of the copy when the position was read.</param>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void StoreWalEnd(string copy, WalEnd end) => Change(state => state.Reaching(copy, end));

    public string NewName() => NewCopy().Name;

    /// <summary>Takes the name by which the log knows restored data.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void AdoptName(string name) => Change(_ => new StoredReplica(name, LogIndex.None, default));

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

    /// <summary>Adds the suffix to the name which shows that the replica streams through a replication slot.</summary>
    /// <exception cref="IOException">Not stored: the former state counts.</exception>
    public void AddSlotSuffix() =>
        Change(state =>
            ReplicaName.HasSlot(state.Name) ? state : state with { Name = state.Name + ReplicaName.WithSlot }
        );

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
