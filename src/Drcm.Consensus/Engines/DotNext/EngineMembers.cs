using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>Gives the engine its members: the newest list in the log, committed or not (Raft dissertation, section 4.1:
/// a server uses the latest configuration in its log), or the initial list if the log has none. The engine's own
/// classes for this use a list only after it has been applied. A member that restarts before that could use a list that
/// is two changes old, and a majority of that list need not overlap with a majority of the newest one.</summary>
/// <param name="placeOf">Returns the current address of a member if it has changed since the list was written;
/// otherwise null.</param>
internal sealed class EngineMembers(MembersFile file, EntryStore store, Func<string, IPEndPoint?> placeOf)
    : IClusterConfigurationStorage<EndPoint>
{
    private readonly Lock _sync = new();
    private (long Index, ReadOnlyMemory<byte> Bytes) _stored = store.NewestList;
    private (long Index, MemberList List) _inForce = Read(file, placeOf, store.NewestList);
    private LogMember? _candidate;

    public event Func<IClusterConfiguration<EndPoint>, CancellationToken, ValueTask>? ConfigurationChanged;

    /// <summary>Called after each change of the list in force.</summary>
    public Action? Changed { get; set; }

    /// <summary>Nodes that may have this node's vote while it joins, and has no list. The engine gives no vote to a
    /// node that it does not know, and an only member needs it as soon as it has written the new list.</summary>
    public MemberList Inviters { get; init; } = MemberList.Empty;

    /// <summary>The list in force, and its index in the log; 0 for the initial list.</summary>
    public (long Index, MemberList List) InForce
    {
        get
        {
            lock (_sync)
            {
                return _inForce;
            }
        }
    }

    /// <summary>The newest list known to be committed.</summary>
    public MemberList Committed => Read(file, placeOf, store.ListAt(store.CommitIndex)).List;

    /// <summary>Whether the node was a member, and a committed list no longer contains it. An empty initial list does
    /// not count.</summary>
    public bool IsTakenOut(string name)
    {
        var (index, list) = Read(file, placeOf, store.ListAt(store.CommitIndex));
        return list.Count > 0
            && list.Find(name) is null
            && InForce.List.Find(name) is null
            && index > file.Floor
            && WasMember(name);
    }

    public bool WasMember(string name) => file.Initial.Find(name) is not null || store.HasListWith(name, file.Floor);

    /// <summary>The member that is being added. The engine knows only its address, so its name is taken from
    /// here.</summary>
    public LogMember? Candidate
    {
        get => Volatile.Read(ref _candidate);
        set => Volatile.Write(ref _candidate, value);
    }

    /// <summary>Has to be called whenever entries were added to the log or removed from it.</summary>
    public void Refresh()
    {
        lock (_sync)
        {
            // Another leader's list may have replaced one at the same index, so the stored bytes are compared.
            var stored = store.NewestList;
            if (stored.Index == _stored.Index && stored.Bytes.Equals(_stored.Bytes))
            {
                return;
            }

            var newest = Read(file, placeOf, stored);
            (_stored, _inForce) = (stored, newest);

            // The engine queues the call, and does not block.
            _ = ConfigurationChanged?.Invoke(ForEngine(newest.List), CancellationToken.None).AsTask();
        }

        Changed?.Invoke();
    }

    public ValueTask<IClusterConfiguration<EndPoint>> LoadConfigurationAsync(CancellationToken token = default) =>
        ValueTask.FromResult<IClusterConfiguration<EndPoint>>(ForEngine(InForce.List));

    /// <summary>The engine sends this list together with a snapshot. Our snapshots already contain the list for their
    /// index, and the present list may be newer. So this one is empty.</summary>
    ValueTask<(IDataTransferObject Configuration, long Version)> IClusterConfigurationStorage.LoadConfigurationAsync(
        CancellationToken token
    ) => ValueTask.FromResult<(IDataTransferObject, long)>((new EngineConfiguration(this, MemberList.Empty), 0));

    ValueTask<bool> IClusterConfigurationStorage.SaveConfigurationAsync<TConfiguration>(
        TConfiguration configuration,
        long configurationVersion,
        CancellationToken token
    ) => ValueTask.FromResult(false);

    public void Dispose()
    {
        // The store owns the files.
    }

    private EngineConfiguration ForEngine(MemberList list) => new(this, list.Count > 0 ? list : Inviters);

    private static (long Index, MemberList List) Read(
        MembersFile file,
        Func<string, IPEndPoint?> placeOf,
        (long Index, ReadOnlyMemory<byte> Bytes) stored
    ) =>
        stored.Index == 0 ? (0, Placed(file.Initial, placeOf))
        : stored.Index <= file.Floor ? (stored.Index, MemberList.Empty)
        : MemberList.Read(stored.Bytes.Span) is { } list ? (stored.Index, Placed(list, placeOf))
        : throw new LogDamagedException(
            $"entry {stored.Index} is a list of members that this release does not know; "
                + "start the release that wrote it"
        )
        {
            IsOfLaterRelease = true,
        };

    private static MemberList Placed(MemberList list, Func<string, IPEndPoint?> placeOf) =>
        MemberList.Of(list.Members.Select(m => m with { EndPoint = placeOf(m.Name) ?? m.EndPoint }));
}
