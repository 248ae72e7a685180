using Drcm.Consensus.Transport;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.SetAside;

/// <summary>The handler of <c>drcm aside remove</c>. It asks the node that has the data, and needs no leader.</summary>
internal sealed class RemovalHandler
{
    private static readonly PeerCall<ForwardedCommand, CommandAnswer> Call = new(
        PeerKind.SetAsideRemoval,
        ControlJson.Default.ForwardedCommand,
        ControlJson.Default.CommandAnswer
    );

    /// <summary>A longer deletion goes on after the answer: a request between nodes has a time limit.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    private readonly NodeId _self;
    private readonly IPeerRequests _peers;
    private readonly SetAsideKeeper _keeper;

    public RemovalHandler(NodeId self, IPeerRequests peers, SetAsideKeeper keeper)
    {
        (_self, _peers, _keeper) = (self, peers, keeper);
        Call.Serve(peers, (_, asked, cancellationToken) =>
            RemoveAsync(
                asked.Actor,
                RequestCodec.ReadAs<AsideRemoveRequest>(asked.Request, ControlProtocol.AsideRemove),
                cancellationToken
            )
        );
    }

    public async Task<CommandAnswer?> RunAsync(
        string actor,
        AsideRemoveRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request.Node is not { } node || node == _self.Value)
            return await RemoveAsync(actor, request, cancellationToken);
        try
        {
            return await Call.AskAsync(_peers, node, new ForwardedCommand(actor, request), cancellationToken);
        }
        catch (PeerUnreachableException e)
        {
            return CommandAnswer.Refused(
                RefusalCode.NotYet,
                $"{node} cannot be asked: {e.Message}; repeat the command when it is up"
            );
        }
    }

    private async Task<CommandAnswer> RemoveAsync(
        string actor,
        AsideRemoveRequest request,
        CancellationToken cancellationToken
    )
    {
        var path = request.Path ?? "";
        var removal = Task.Run(
            () => _keeper.RemoveAsync(path, OperatorCommands.By(actor, null), CancellationToken.None),
            CancellationToken.None
        );
        try
        {
            return await removal.WaitAsync(AnswerTimeout, cancellationToken) is { } whyNot
                ? CommandAnswer.Refused(RefusalCode.NotYet, whyNot)
                : new(CommandOutcome.Committed, 0, [$"{_self} has deleted {path}"]);
        }
        catch (TimeoutException)
        {
            return new(
                CommandOutcome.Committed,
                0,
                [$"{_self} is deleting {path}; drcm aside list has it until it is gone"]
            );
        }
    }
}
