using Drcm.Consensus.Transport;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Commands;

/// <summary>Forwards an operator's decision about a failed stop to the node where it failed. This works even if that
/// node counts as down in the log, or if there is no leader.</summary>
internal sealed class FailedStopHandler
{
    private static readonly PeerCall<ForwardedCommand, CommandAnswer> Call = new(
        PeerKind.FailedStop,
        ControlJson.Default.ForwardedCommand,
        ControlJson.Default.CommandAnswer
    );

    private readonly string _self;
    private readonly IPeerRequests _peers;
    private readonly NodeLoop _loop;

    public FailedStopHandler(string self, IPeerRequests peers, NodeLoop loop)
    {
        (_self, _peers, _loop) = (self, peers, loop);
        Call.Serve(peers, (_, asked, cancellationToken) =>
            HelpAsync(
                asked.Actor,
                RequestCodec.ReadAs<FailedStopRequest>(asked.Request, ControlProtocol.ResourceStopByNewRow),
                cancellationToken
            )
        );
    }

    /// <param name="actor"><c>operator:NAME</c>.</param>
    public async Task<CommandAnswer> RunAsync(
        string actor,
        FailedStopRequest request,
        CancellationToken cancellationToken
    )
    {
        if (ResourceOf(request, out var slot) is null)
            return CommandAnswer.Refused(
                RefusalCode.Invalid,
                $"'{request.Resource}' is not a resource; drcm status lists them"
            );
        var state = await _loop.AskAsync((core, _) => core.State).WaitAsync(cancellationToken);
        var node = request.Node ?? (slot is { } id ? state.Slots.GetValueOrDefault(id)?.Owner?.Value : null) ?? _self;
        if (node == _self)
            return await HelpAsync(actor, request, cancellationToken);
        try
        {
            return await Call.AskAsync(_peers, node, new ForwardedCommand(actor, request), cancellationToken);
        }
        catch (PeerUnreachableException e)
        {
            return Refused(
                $"{node}, where it may run, cannot be asked: {e.Message}",
                $"if that host is switched off, confirm it: drcm node confirm-down {ShellWords.Quoted(node)}"
            );
        }
    }

    private async Task<CommandAnswer> HelpAsync(
        string actor,
        FailedStopRequest request,
        CancellationToken cancellationToken
    )
    {
        if (ResourceOf(request, out _) is not { } resource)
            return CommandAnswer.Refused(RefusalCode.Invalid, $"'{request.Resource}' is not a resource");
        var help = request is ResourceStoppedRequest ? StopHelp.IsStopped : StopHelp.WithNewRow;
        var by = OperatorCommands.By(actor, request.Reason);
        var whyNot = await _loop
            .AskAsync((core, now) => core.HelpStop(now, resource, help, by))
            .WaitAsync(cancellationToken);
        if (whyNot is not null)
            return Refused(whyNot);
        return new CommandAnswer(
            CommandOutcome.Committed,
            0,
            [
                help == StopHelp.IsStopped
                    ? $"{resource} counts as stopped on {_self}"
                    : $"{_self} stops {resource} with its new row; drcm status shows the result",
            ]
        );
    }

    private static ResourceId? ResourceOf(FailedStopRequest request, out SlotId? slot)
    {
        slot = SlotId.TryParse(request.Resource ?? "", out var listed) ? listed : null;
        return slot is { } known ? known.Resource
            : ResourceId.TryParse(request.Resource ?? "", out var resource) ? resource
            : null;
    }

    private static CommandAnswer Refused(params ImmutableArray<string> lines) =>
        CommandAnswer.Refused(RefusalCode.NotYet, lines);
}
