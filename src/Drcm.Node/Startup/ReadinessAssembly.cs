using Drcm.Consensus.Transport;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.Node.Startup;

/// <summary>Connects the parts that find out whether this node could take over.</summary>
internal static class ReadinessAssembly
{
    public static ReadinessMonitor Assemble(
        NodeIdentity identity,
        NodeLoop loop,
        IPeerRequests requests,
        UdpLink udp,
        ConfigurationWriter writer,
        Replicator replicator
    )
    {
        var self = identity.Id;
        var host = new HostReadiness(
            self,
            Path.Combine(AppContext.BaseDirectory, "drcm"),
            identity.ConfigFile,
            identity.Local.RunDir,
            new ScriptRunner()
        )
        {
            Hostname = identity.IsNamed ? null : Dns.GetHostName,
            ReadState = () => loop.AskAsync((core, _) => core.State),
        };
        var visits = new PeerVisits(self, requests, udp, () => loop.AskAsync((core, _) => core.State.Definition));
        var peers = new PeerReadiness(self, visits, () => loop.AskAsync((core, now) => core.SnapshotAt(now)));
        var ofHost = ImmutableArray<UnfitReport>.Empty;
        var monitor = new ReadinessMonitor(
            async cancellationToken =>
            {
                ofHost = await host.CheckAsync(cancellationToken) ?? ofHost;
                // With a wrong hostname, the former file stays on purpose.
                var state = loop.State;
                var ofFile =
                    host.OfHostname(state.Definition) is [_, ..] wrong ? wrong
                    : writer.IsPending(state.ConfiguredAt) ? []
                    : UnappliedEdit.Of(state, identity.ConfigFile, writer.Problem);
                var ofPeers = await peers.CheckAsync(cancellationToken);
                state = loop.State;
                return
                [
                    .. ofFile,
                    .. ofHost,
                    .. ofPeers,
                    .. replicator.Failures(state),
                    .. replicator.WrongExcludes(state, OwnFile.InForce(state, identity.ConfigFile)),
                ];
            },
            what => loop.State.Nodes.GetValueOrDefault(self)?.Unfit.ContainsKey(what) == true
        )
        {
            LookAtHost = host.CheckAsync,
            Changed = found => loop.Notice((own, _) => own.ReadinessSeen(found)),
            Stagger = () => PeerReadiness.TurnOf(self, loop.State.Definition ?? identity.Definition),
        };
        writer.WhyUnusable = text => host.OfHostname(OwnFile.Of(text).Definition) is [var wrong, ..] ? wrong.Why : null;
        writer.Failed = monitor.LookAgain;
        replicator.Results.Recovered = name =>
        {
            var note = $"{new HostFault(HostFaultKind.Push, name)}";
            if (loop.State.Nodes.GetValueOrDefault(self)?.Unfit.ContainsKey(note) == true)
                monitor.LookAgain();
        };
        new LookRequests(self, monitor, host).Open(requests);
        return monitor;
    }
}
