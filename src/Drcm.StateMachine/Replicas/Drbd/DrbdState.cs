using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Replicas.Drbd;

/// <summary>The state of a DRBD resource, as the kernel of this host has it. The daemon polls it to tell whether this
/// node's copy is fit for a failover, and reports it to the cluster.</summary>
/// <param name="Role"><c>Primary</c> or <c>Secondary</c>.</param>
/// <param name="Disk">State of the own copy, for example <c>UpToDate</c> or <c>Inconsistent</c>; of several volumes,
/// the worst one.</param>
/// <param name="IsFrozen">Writes wait for DRBD's fence-peer handler, because the peer is lost.</param>
/// <param name="Size">KiB.</param>
public sealed record DrbdState(string Role, string Disk, bool IsFrozen, long Size, ImmutableArray<DrbdPeer> Peers)
{
    public const string UpToDate = "UpToDate";

    public const string Inconsistent = "Inconsistent";

    public const string Outdated = "Outdated";

    private const string Consistent = "Consistent";

    /// <summary>The state when <c>drbdsetup</c> has timed out.</summary>
    public static DrbdState Silent { get; } = new("", "", IsFrozen: false, 0, []);

    /// <summary>Why DRBD holds back all writes, in its words, such as <c>user</c> or <c>no-data</c>; <c>no</c>: it does
    /// not.</summary>
    public string Suspended { get; init; } = "no";

    /// <summary>Numbers of its devices, as <c>drbdsetup</c> takes them.</summary>
    public ImmutableArray<string> Minors { get; init; } = [];

    public bool IsPrimary => Role == "Primary";

    public bool IsConnected => Peers.Any(p => p.IsConnected);

    /// <summary>The copy has all writes that this host knows of.</summary>
    public bool IsWhole => Disk is UpToDate or Consistent;

    /// <summary>KiB in which this copy and another one differ.</summary>
    public long OutOfSync => Peers.Select(p => p.OutOfSync).DefaultIfEmpty().Max();

    /// <summary>Whether a copy in this state lacks writes, or gets no new ones.</summary>
    public static bool MissesWrites(string disk) =>
        disk is "Diskless" or "Detaching" or "Failed" or Inconsistent or Outdated;

    /// <param name="changedAt">Wall clock: since when <see cref="OutOfSync"/> is as it is.</param>
    public DiskReport ToReport(string disk, DateTimeOffset changedAt) =>
        new(
            disk,
            Disk,
            Peers.Select(p => p.Connection).FirstOrDefault(c => c != DrbdPeer.Connected, DrbdPeer.Connected)
        )
        {
            IsPrimary = IsPrimary,
            Size = Size,
            OutOfSync = OutOfSync,
            ChangedAt = changedAt,
        };

    /// <summary>Reads the output of <c>drbdsetup events2 --now --statistics</c>, of DRBD 8.4 and 9.</summary>
    /// <returns>Null: the resource is not up on this host.</returns>
    public static DrbdState? Read(string events)
    {
        DrbdState? state = null;
        var peers = new SortedDictionary<string, DrbdPeer>(StringComparer.Ordinal);
        foreach (var line in events.Split('\n'))
        {
            if (line.Split(' ') is not ["exists", var what, .. var words])
                continue;
            var fields = words
                .Select(w => w.Split(':', 2))
                .Where(w => w.Length == 2)
                .DistinctBy(w => w[0])
                .ToDictionary(w => w[0], w => w[1], StringComparer.Ordinal);
            var id = fields.GetValueOrDefault("peer-node-id", "");
            switch (what)
            {
                case "resource":
                    state = new DrbdState(
                        Of("role"),
                        "",
                        Of("suspended").Contains("fencing", StringComparison.Ordinal),
                        0,
                        []
                    )
                    {
                        Suspended = fields.GetValueOrDefault("suspended", "no"),
                    };
                    break;
                case "device" when state is not null:
                    state = state with
                    {
                        Disk = Worse(state.Disk, Of("disk")),
                        Size = state.Size + Number("size"),
                        Minors = state.Minors.Add(Of("minor")),
                    };
                    break;
                case "connection":
                    peers[id] = new DrbdPeer(Of("conn-name"), Of("connection"), "", 0);
                    break;
                case "peer-device" when peers.TryGetValue(id, out var peer):
                    peers[id] = peer with
                    {
                        Disk = Worse(peer.Disk, Of("peer-disk")),
                        OutOfSync = peer.OutOfSync + Number("out-of-sync"),
                    };
                    break;
                default:
                    break;
            }

            string Of(string name) => fields.GetValueOrDefault(name, "");
            long Number(string name) =>
                long.TryParse(Of(name), CultureInfo.InvariantCulture, out var number) ? number : 0;
        }
        return state is null ? null : state with { Peers = [.. peers.Values] };
    }

    private static string Worse(string one, string other) =>
        one is "" or UpToDate || (MissesWrites(other) && !MissesWrites(one)) ? other : one;
}

/// <summary>A peer of a DRBD resource, as this host sees it.</summary>
/// <param name="Name">As DRBD names the connection: the peer's host name with DRBD 9, <c>peer</c> with 8.4.</param>
/// <param name="Connection">For example <c>Connected</c>, <c>Connecting</c> or <c>StandAlone</c>.</param>
/// <param name="Disk">State of the peer's copy, as this host knows it.</param>
/// <param name="OutOfSync">KiB that the two copies do not have in common.</param>
public readonly record struct DrbdPeer(string Name, string Connection, string Disk, long OutOfSync)
{
    /// <summary>The peer has all writes, and gets each new one.</summary>
    public bool IsCurrent => IsConnected && Disk == DrbdState.UpToDate;

    public const string Connected = "Connected";

    public bool IsConnected => Connection == Connected;

    /// <summary>DRBD does not try to connect any more: after a split brain, or because somebody has disconnected
    /// it.</summary>
    public bool IsAlone => Connection == "StandAlone";
}
