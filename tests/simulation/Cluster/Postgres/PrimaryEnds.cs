using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>Checks rule 10 from outside: a primary without a lease and without enough standbys ends in time, and one
/// whose replicas confirm does not.</summary>
internal sealed class PrimaryEnds(World world)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>Enough for a replica to catch up, and for several probes.</summary>
    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(2.5);

    private readonly Dictionary<NodeId, TimeSpan> _aloneSince = [];
    private readonly Dictionary<NodeId, TimeSpan> _confirmedSince = [];
    private readonly Dictionary<NodeId, int> _acknowledged = [];

    /// <summary>The nodes that have read of no list or of a maintenance, as far as their last daemon has come.
    /// </summary>
    private readonly HashSet<NodeId> _exempt = [];

    /// <summary>Primaries that rule 10 has stopped.</summary>
    public int Count { get; private set; }

    /// <summary>The daemon of the host has looked at its copy.</summary>
    public void Look(NodeId node, bool isExempt) => _ = isExempt ? _exempt.Add(node) : _exempt.Remove(node);

    public void Check(WorldData data)
    {
        var host = data.Host;
        var isPrimary = data.Server.Role == ReplicaRole.Primary && !data.IsPromotedByHand && !host.IsFrozen;
        var isBacked = host.Clock < host.LeaseEnd;
        if (!isPrimary || isBacked)
        {
            _ = _aloneSince.Remove(host.Id);
            _ = _confirmedSince.Remove(host.Id);
            return;
        }
        var list = data.Server.List;
        // Replicas that confirm one after the other complete a commit too. Only a daemon notices that, and a frozen
        // one notices it when it continues.
        if (host.IsTakingPart)
        {
            var acknowledged = data.Server.Acknowledged!.Length;
            if (acknowledged > _acknowledged.GetValueOrDefault(host.Id))
                _ = _aloneSince.Remove(host.Id);
            _acknowledged[host.Id] = acknowledged;
        }
        WorldData[] replicas = [.. world.Hosts.Keys.Select(world.Database!.Of).Where(d => d.Confirms(data, list))];
        var isGuarded = !host.Guard.IsOutOfAction && !_exempt.Contains(host.Id);
        var isConfirmed = host.IsTakingPart && !data.IsHung && replicas.Count(d => !d.IsSlow) >= list.Needed;
        _ = Lasts(_confirmedSince, host.Id, isConfirmed);
        var isAlone = !list.IsNobody && (replicas.Length < list.Needed || !host.IsTakingPart);
        if (Lasts(_aloneSince, host.Id, isGuarded && isAlone) > Limit)
            world.Fail($"{host.Id} is still a primary after {Limit.TotalSeconds} s without a lease and confirmations");
    }

    /// <summary>Rule 10 stops this primary now.</summary>
    public void Stopped(WorldData data)
    {
        Count++;
        if (_confirmedSince.TryGetValue(data.Host.Id, out var since) && world.Now - since > Steady)
            world.Fail($"the primary on {data.Host.Id} is stopped, although its replicas confirm");
    }

    private TimeSpan Lasts(Dictionary<NodeId, TimeSpan> since, NodeId node, bool holds)
    {
        _ = holds ? since.TryAdd(node, world.Now) : since.Remove(node);
        return holds ? world.Now - since[node] : TimeSpan.Zero;
    }
}
