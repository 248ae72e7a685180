using Drcm.Consensus;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Commands;

/// <summary>The last step of <c>drcm node remove</c>. A node that stays checks that the cluster no longer needs the
/// removed one, and then asks that daemon to end.</summary>
internal sealed class Dismissal(NodeId self, IReplicatedLog log, NodeLoop loop, KeyRing keys)
{
    /// <summary>Of a daemon that has ended for this reason. The units of systemd do not start it again.</summary>
    public const int ExitCode = 78;

    /// <summary>Short, because a host that is switched off does not answer at all.</summary>
    private static readonly TimeSpan ConnectTimeout = Patience.For(TimeSpan.FromSeconds(2));

    private readonly TaskCompletionSource _dismissed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when this daemon is to end.</summary>
    public Task Dismissed => _dismissed.Task;

    public void Open(IPeerRequests peers) => peers.Serve(PeerKind.Dismissal, (_, _) => ValueTask.FromResult(Answer()));

    public async Task<CommandAnswer?> RunAsync(NodeDismissRequest request, CancellationToken cancellationToken)
    {
        var former = CmConfigReader.Read(request.FormerConfigText ?? "").Definition;
        if (former?.Nodes.FirstOrDefault(n => n.Id.Value == request.Node) is not { Id: var id } node)
            return CommandAnswer.Refused(RefusalCode.Invalid, "the request has no cm.cfg with that node");
        if (WhyNeeded(id) is { } why)
            return CommandAnswer.Refused(RefusalCode.NotYet, why);
        var place = new Dictionary<string, IPEndPoint> { [id.Value] = NodeAddresses.Of(node, former).Log };
        await using var asking = new PeerAsking(keys.Transport, place, ConnectTimeout);
        try
        {
            return (await asking.AskAsync(id.Value, PeerKind.Dismissal, cancellationToken)).IsEmpty
                ? Done($"{id} has left the cluster, and drcm ends there. On {id}, run: systemctl disable drcm")
                : CommandAnswer.Refused(RefusalCode.NotYet, $"{id} has not read the new configuration yet");
        }
        catch (PeerUnreachableException e)
        {
            return Done(
                $"{id} has left the cluster. Its daemon could not be asked to end: {e.Message}",
                "As soon as that host is up, run there: systemctl disable --now drcm"
            );
        }

        static CommandAnswer Done(params string[] lines) => new(CommandOutcome.Committed, 0, [.. lines]);
    }

    /// <summary>While it is a member of the log, a majority may depend on it.</summary>
    private string? WhyNeeded(NodeId node)
    {
        var state = loop.State;
        if (state.Voters.Contains(node) || log.Members.Any(m => m.Name == node.Value))
            return $"{node} still votes";
        return state.Nodes.ContainsKey(node) ? $"{node} may still run resources" : null;
    }

    /// <summary>Empty if this daemon ends. It ends only if it has seen its own removal.</summary>
    private ReadOnlyMemory<byte> Answer()
    {
        if (!loop.IsRemoved && loop.State.Definition?.Nodes.Any(n => n.Id == self) != false)
            return "not yet"u8.ToArray();
        _dismissed.TrySetResult();
        return ReadOnlyMemory<byte>.Empty;
    }
}
