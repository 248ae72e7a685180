using System.Text.Json;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Control;

/// <summary><c>drcmd ready</c>: has each node of a configuration look for what would keep it from taking over, and
/// prints one JSON object a line. If a cm.cfg is on stdin, the nodes check whether they could run that one.</summary>
internal static class ReadyProgram
{
    public const string Verb = "ready";

    /// <summary>Short, because a host that is switched off does not answer at all.</summary>
    private static readonly TimeSpan ConnectTimeout = Patience.For(TimeSpan.FromSeconds(2));

    /// <summary>A node that is busy may miss the time limit of a handshake.</summary>
    private const int AttemptsMax = 2;

    /// <summary>Each question waits for five seconds. A change must not wait long for a node whose check
    /// hangs.</summary>
    private const int QuestionsBeforeChange = 6;

    private const int QuestionsMax = 20;

    public static async Task<int> RunAsync(string[] words)
    {
        var arguments = DaemonArguments.Parse(words);
        if (arguments.WantsHelp)
        {
            await Console.Out.WriteLineAsync(DaemonArguments.Usage);
            return 0;
        }
        var (definition, key) = IdentityReader.ReadCluster(arguments.ConfigFile);
        var file = Console.IsInputRedirected ? await Console.In.ReadToEndAsync() : "";
        var question = new LookQuestion(Guid.NewGuid(), file.Length > 0 ? file : null);
        if (Body(question).Length > RequestLimits.BytesMax)
            throw new StartupException("the file is too large to send", "run drcm config check with it on each node");
        var nodes = definition
            .Nodes.Where(n => n.IsActive)
            .ToDictionary(n => n.Id.Value, n => NodeAddresses.Of(n, definition).Log);
        var ring = new KeyRing(new AuthKeyStore(AuthKeyRules.KeyedBy(arguments.ConfigFile, File.Exists), key));
        var host = arguments.Node ?? IdentityReader.OwnNode(definition)?.Id.Value;
        await using var asking = new PeerAsking(ring.Transport, nodes, ConnectTimeout, host);
        foreach (var answer in await Task.WhenAll(nodes.Keys.Select(n => AskAsync(asking, n, question))))
            await Console.Out.WriteLineAsync(JsonSerializer.Serialize(answer, ReadinessJson.Default.ReadinessAnswer));
        return 0;
    }

    private static byte[] Body(LookQuestion question) =>
        JsonSerializer.SerializeToUtf8Bytes(question, VisitJson.Default.LookQuestion);

    private static async Task<ReadinessAnswer> AskAsync(PeerAsking asking, string node, LookQuestion question)
    {
        var failures = 0;
        for (var asked = 0; asked < (question.File is null ? QuestionsMax : QuestionsBeforeChange); asked++)
        {
            try
            {
                var answer = await asking.AskAsync(node, PeerKind.HostCheck, Body(question), CancellationToken.None);
                if (answer.IsEmpty)
                    continue;
                return JsonSerializer.Deserialize(answer.Span, ReadinessJson.Default.ReadinessAnswer)
                    ?? throw new JsonException();
            }
            catch (Exception e) when (e is PeerUnreachableException or JsonException)
            {
                if (++failures == AttemptsMax)
                    return new ReadinessAnswer(node, [], e.Message);
            }
        }
        return new ReadinessAnswer(node, [], "its check takes too long");
    }
}
