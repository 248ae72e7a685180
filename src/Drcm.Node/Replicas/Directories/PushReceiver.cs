using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The receiving side of pushes. It allows a push according to its own projection and the lineage of its own copy, and records a complete one. Also sends these questions
/// to other nodes.</summary>
internal sealed class PushReceiver
{
    private static readonly PeerCall<PeerQuestion, PeerAnswer> Call =
        new(PeerKind.Push, PushJson.Default.PeerQuestion, PushJson.Default.PeerAnswer);

    private readonly NodeId _self;
    private readonly IPeerRequests _peers;
    private readonly CopyHistory _copies;
    private readonly PushGates _gates;
    private readonly Func<Task<ClusterState>> _look;

    /// <param name="look">Returns the present projection.</param>
    public PushReceiver(NodeId self, IPeerRequests peers, CopyHistory copies, PushGates gates, Func<Task<ClusterState>> look)
    {
        (_self, _peers, _copies, _gates, _look) = (self, peers, copies, gates, look);
        Call.Serve(peers, AnswerOrRefuseAsync, why => No(why));
    }

    /// <summary>Never throws because the other node is unreachable or sends an invalid answer.</summary>
    public async Task<PeerAnswer> AskAsync(NodeId node, PeerQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            return await Call.AskAsync(_peers, node.Value, question, cancellationToken);
        }
        catch (PeerUnreachableException e)
        {
            return No($"drcmd of {node} cannot be asked: {e.Message}");
        }
    }

    private async Task<PeerAnswer> AnswerOrRefuseAsync(
        string from, PeerQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            return await AnswerAsync(new NodeId(from), question, cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return No($"{_self}: {e.Message}");
        }
    }

    private async Task<PeerAnswer> AnswerAsync(NodeId from, PeerQuestion question, CancellationToken cancellationToken)
    {
        if (!ReplicationDefinition.IsName(question.Name) || CopyLineage.Parse(question.Lineage) is not { } source)
            return No("a question that makes no sense");
        var name = new CopyName(question.Name, question.Primary.Length > 0);
        var state = await _look();
        var token = new LogIndex(question.Token);
        var row = name.IsList ? null : state.Definition?.Replications.FirstOrDefault(r => r.Name == name.Name);
        if (!name.IsList && row is null) return No($"{_self} knows of no replication {name.Name} yet");
        var side = row is not null
            ? ActiveSide.OfResource(state, row.Follows)
            : ActiveSide.OfPair(state, new NodeId(question.Primary), new NodeId(question.Backup));
        if (PushRule.WhyNotReceive(side, _self, from, token) is { } whyNot) return No(whyNot);
        if (!question.IsOverwriting && CopyRule.WhyNot(from, source, _self, _copies.Of(name)) is { } lost)
            return No($"{lost}; compare the two copies, then overwrite that one with {name.Overwriting}");
        if (question.IsDone)
        {
            _copies.Became(name, source);
            return new PeerAnswer("", "");
        }
        if (row is not null && DirectoryCheck.WhyNotTarget(row) is { } unfit) return No($"{_self}: {unfit}");
        // Pushes that this node started as the owner, or received under an earlier token, must end.
        if (!await _gates.CloseAsync(PushGates.Pushing(name), null, cancellationToken)) return No($"{_self} cannot end a push of its own");
        var gate = PushGates.Receiving(name);
        return await _gates.CloseAsync(gate, token.Value, cancellationToken)
            ? new PeerAnswer("", _gates.Open(gate, token.Value))
            : No($"{_self} cannot end an earlier push to it");
    }

    private static PeerAnswer No(string why) => new(why, "");
}
