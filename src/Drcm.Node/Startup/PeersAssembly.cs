using System.Runtime.CompilerServices;
using Drcm.Consensus;
using Drcm.Consensus.Membership;
using Drcm.Consensus.Transport;
using Drcm.Node.History.Metrics;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Logging;
using Drcm.Node.Host.Network;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Keys;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Stored;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>The parts that connect this node with the others: keys, the log with its observers, keep-alives.</summary>
internal sealed record PeersAssembly(
    KeyRing Keys,
    PeerPaths Paths,
    GuestDoor Guests,
    ClusterLog Log,
    EventHistory History,
    EventMeter Meter,
    LeaseMargin LeaseMargin,
    UdpLink Udp,
    PeerAddresses Addresses
)
{
    public static PeersAssembly Assemble(NodeIdentity identity, SpoolAssembly spool, ILoggerFactory loggers)
    {
        var (local, applied, edited, lease) = (identity.Local, spool.Applied, spool.Edited, spool.Lease);
        var here = identity.Places.Nodes.First(n => n.Id == identity.Id);
        var ring = new KeyRing(OpenKeys(identity));
        if (RuntimeFeature.IsDynamicCodeCompiled)
            _ = Task.Run(() => TlsWarming.RunAsync(ring.Transport, CancellationToken.None));
        var isBound = local.BindToKeepAliveIp && !identity.Self.IsBehindNat;
        var paths = new PeerPaths
        {
            ListensEverywhere = !isBound,
            Own = isBound ? NodeAddresses.Of(here, identity.Places).FurtherLog : [],
        };
        var guests = new GuestDoor(GuestWire.Mark);
        var log = OpenLog(
            identity,
            applied is not null,
            ring.Transport,
            paths,
            guests,
            LogGenerations.Of(spool.Opened.Promises.Generation),
            loggers.CreateLogger(LogDetail.EngineCategory)
        );
        var history = new EventHistory();
        var meter = new EventMeter(identity.Id);
        var leaseMargin = new LeaseMargin();
        var udp = new UdpLink(OwnPaths.Of(here, identity.Places, isBound), lease.Inherited > MonotonicClock.Now);
        var addresses = new PeerAddresses(
            identity.Id,
            identity.Places,
            applied is not null,
            edited is null ? null : (edited.After, identity.Definition),
            known =>
            {
                udp.SetPeers(known.ToDictionary(k => k.Key, k => k.Value.KeepAlive));
                paths.Set(known.Values.Select(k => KeyValuePair.Create(k.Log, k.FurtherLog)));
                log.SetPeers(known.ToDictionary(k => k.Key.Value, k => k.Value.Log));
            }
        )
        {
            Former = node => FormerNodes.Find(local.SpoolDir, node),
        };
        return new(ring, paths, guests, log, history, meter, leaseMargin, udp, addresses);
    }

    private static AuthKeyStore OpenKeys(NodeIdentity identity) =>
        StartupException.Unless(
            () => new AuthKeyStore(identity.KeyedBy, identity.AuthKey),
            "cannot read the keys of a rotation",
            "give them to the account that runs drcmd"
        );

    /// <summary>cm.cfg names the first members of a new cluster. Once there is a log, the log defines its
    /// members.</summary>
    private static ClusterLog OpenLog(
        NodeIdentity identity,
        bool knowsPlaces,
        TransportKeys keys,
        PeerPaths paths,
        GuestDoor guests,
        LogGeneration generation,
        ILogger logger
    )
    {
        var definition = identity.Places;
        var nodes = definition.Nodes.ToDictionary(n => n.Id.Value, n => NodeAddresses.Of(n, definition).Log);
        return new ClusterLog(
            new ClusterLogOptions
            {
                Self = identity.Id.Value,
                Nodes = nodes,
                KnowsPlaces = knowsPlaces,
                Members = definition.Nodes.Where(n => n.IsVoter).ToDictionary(n => n.Id.Value, n => nodes[n.Id.Value]),
                Keys = keys,
                Directory = identity.Local.SpoolDir,
                Generation = generation,
                Paths = paths,
                Guests = guests,
                Digest = ConfigDigest.Of(identity.Definition),
                Times = ElectionTimes.Within(definition.Timing.LeaderlessMax),
                Witnesses = definition.Nodes.Where(n => n.IsWitness).Select(n => n.Id.Value).ToHashSet(),
            },
            logger
        );
    }
}
