using System.Text.Json;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Control;

/// <summary><c>drcmd ask</c>: asks each node of a configuration for its status, and prints one JSON object a line.
/// Needs the auth key, but no daemon on this host.</summary>
internal static class AskProgram
{
    public const string Verb = "ask";

    /// <summary>Short, because a host that is switched off does not answer at all.</summary>
    private static readonly TimeSpan ConnectTimeout = Patience.For(TimeSpan.FromSeconds(1));

    public static async Task<int> RunAsync(string[] words)
    {
        var arguments = DaemonArguments.Parse(words);
        if (arguments.WantsHelp)
        {
            await Console.Out.WriteLineAsync(DaemonArguments.Usage);
            return 0;
        }
        var (definition, key) = IdentityReader.ReadCluster(arguments.ConfigFile);
        var nodes = definition.Nodes.ToDictionary(n => n.Id.Value, n => NodeAddresses.Of(n, definition).Log);
        var ring = new KeyRing(new AuthKeyStore(AuthKeyRules.KeyedBy(arguments.ConfigFile, File.Exists), key));
        var host = arguments.Node ?? IdentityReader.OwnNode(definition)?.Id.Value;
        await using var asking = new PeerAsking(ring.Transport, nodes, ConnectTimeout, host);
        var answers = await Task.WhenAll(nodes.Select(n => AskAsync(asking, n.Key, n.Value)));
        foreach (var answer in answers)
            await Console.Out.WriteLineAsync(JsonSerializer.Serialize(answer, ControlJson.Default.NodeAnswer));
        return 0;
    }

    private static async Task<NodeAnswer> AskAsync(PeerAsking asking, string node, IPEndPoint endPoint)
    {
        try
        {
            var answer = await asking.AskAsync(node, PeerKind.Status, CancellationToken.None);
            return new NodeAnswer(
                node,
                JsonSerializer.Deserialize(answer.Span, ControlJson.Default.ClusterStatus),
                null
            );
        }
        catch (Exception e) when (e is PeerUnreachableException or JsonException)
        {
            var refused = asking.Refused.Newest.FirstOrDefault(r => r.Address.Equals(endPoint.Address));
            return new NodeAnswer(node, null, refused is { Reason.Length: > 0 } ? refused.Reason : e.Message);
        }
    }
}
