using System.Text.Json;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Network;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Commands;

/// <summary>Collects the addresses of all hosts, from which <see cref="SecondNetwork"/> makes its advice.</summary>
internal sealed class NetworksHandler(NodeId self, IPeerRequests peers, Func<ClusterState> state)
{
    /// <summary>Most addresses of one host, so that an answer stays small.</summary>
    private const int AddressesMax = 256;

    public void Open() =>
        peers.Serve(PeerKind.Networks, (_, _) =>
            new(JsonSerializer.SerializeToUtf8Bytes(Own(), ControlJson.Default.NodeNetworks))
        );

    /// <summary>Leaves out nodes that are down, do not answer, or are of a release without this question.</summary>
    public async Task<NodeNetworks[]> AskAsync(CancellationToken cancellationToken)
    {
        var others = state().Nodes.Values.Where(node => node.Id != self && node.Status == NodeStatus.Up);
        var answers = await Task.WhenAll(others.Select(node => FetchAsync(node.Id, cancellationToken)));
        return [Own(), .. answers.OfType<NodeNetworks>()];
    }

    private async Task<NodeNetworks?> FetchAsync(NodeId node, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await peers.AskAsync(node.Value, PeerKind.Networks, default, cancellationToken);
            return JsonSerializer.Deserialize(answer.Span, ControlJson.Default.NodeNetworks);
        }
        catch (Exception e) when (e is PeerUnreachableException or JsonException)
        {
            return null;
        }
    }

    private NodeNetworks Own() => new(self.Value, BestEffort.Read(Permanent, []));

    /// <summary>Addresses from DHCP and temporary ones have a lifetime, and may change.</summary>
    private static ImmutableArray<HostAddress> Permanent()
    {
        using var route = new RouteSocket();
        return
        [
            .. NetlinkAddresses
                .List()
                .Where(a => a is { Expires: false, IsDuplicate: false })
                .Take(AddressesMax)
                .Where(a => route.Link(a.Interface) is { HasCarrier: true })
                .Select(a => new HostAddress(a.Interface, a.Address.ToString(), a.PrefixLength)),
        ];
    }
}
