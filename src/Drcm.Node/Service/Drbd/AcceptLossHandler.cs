using Drcm.Consensus.Transport;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Replicas.Drbd;
using Drcm.StateMachine;
using Drcm.StateMachine.Decisions.Drbd;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Drbd;

/// <summary>Answers <c>drcm drbd accept-loss</c>. When the log has accepted the loss, the node that continues lifts
/// DRBD's own mark.</summary>
internal sealed class AcceptLossHandler
{
    private static readonly TimeSpan AnswerWithin = RequestLimits.AnswerTimeout / 2;

    private readonly IPeerRequests _peers;
    private readonly NodeLoop _loop;
    private readonly CommandForwarder _commands;
    private readonly OutdatedMark _mark;

    public AcceptLossHandler(IPeerRequests peers, NodeLoop loop, CommandForwarder commands, OutdatedMark mark)
    {
        (_peers, _loop, _commands, _mark) = (peers, loop, commands, mark);
        peers.Serve(PeerKind.DiskMark, AnswerAsync);
    }

    /// <returns>Null: there is no leader.</returns>
    public async Task<CommandAnswer?> RunAsync(
        string actor,
        DiskAcceptLossRequest request,
        CancellationToken cancellationToken
    )
    {
        var (disk, node) = (request.Disk ?? "", request.Node ?? "");
        var before = _loop.State;
        var answer = await _commands.RunAsync(actor, request, cancellationToken);
        if (answer is not { Outcome: CommandOutcome.Committed })
            return answer;
        string line;
        try
        {
            var told = await _peers.AskAsync(node, PeerKind.DiskMark, Encoding.UTF8.GetBytes(disk), cancellationToken);
            line = Encoding.UTF8.GetString(told.Span);
        }
        catch (PeerUnreachableException e)
        {
            line = DiskLoss.IsMarked(before, disk, new NodeId(node))
                ? OutdatedMark.ManualLiftAdvice(disk, node, e.Message)
                : "";
        }
        return line.Length == 0 ? answer : answer with { Lines = answer.Lines.Add(line) };
    }

    private async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(PeerRequest asked, CancellationToken cancellationToken)
    {
        var disk = Encoding.UTF8.GetString(asked.Body.Span);
        try
        {
            return Encoding.UTF8.GetBytes(await _mark.LiftAsync(disk).WaitAsync(AnswerWithin, cancellationToken));
        }
        catch (TimeoutException)
        {
            return Encoding.UTF8.GetBytes(
                $"DRBD is still lifting its own mark from {disk}; if drcm status keeps calling the copy Outdated, "
                    + "repeat this command"
            );
        }
    }
}
