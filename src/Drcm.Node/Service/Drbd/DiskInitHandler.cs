using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Drbd;

/// <summary>Passes orders of <c>drcm drbd init</c> to their node, and answers those for this one. A long step runs on
/// while it is asked for again.</summary>
internal sealed class DiskInitHandler
{
    private static readonly PeerCall<DiskOrder, DiskHost> Call = new(
        PeerKind.DiskInit,
        ControlJson.Default.DiskOrder,
        ControlJson.Default.DiskHost
    );

    private readonly Lock _lock = new();
    private readonly IPeerRequests _peers;
    private readonly DiskInit _init;
    private (string Run, DiskStep Step, Task<string?> Work) _newest = ("", default, Task.FromResult<string?>(null));

    public DiskInitHandler(IPeerRequests peers, DiskInit init)
    {
        (_peers, _init) = (peers, init);
        Call.Serve(peers, (_, order, cancellationToken) => AnswerAsync(order, cancellationToken));
    }

    public async Task<DiskHost> AskAsync(string node, DiskOrder order, CancellationToken cancellationToken)
    {
        try
        {
            return await Call.AskAsync(_peers, node, order, cancellationToken);
        }
        catch (PeerUnreachableException e)
        {
            return new DiskHost(node, $"it cannot be asked: {e.Message}") { IsSilent = true };
        }
    }

    private async Task<DiskHost> AnswerAsync(DiskOrder order, CancellationToken cancellationToken)
    {
        if (DrbdSetup.WhyNot(order.Setup.Name) is { } whyNot)
            return new DiskHost(_init.Node, whyNot);
        if (!DrbdSetup.IsType(order.Setup.Type))
            return new DiskHost(_init.Node, $"'{order.Setup.Type}' is not a type of file systems");
        if (order.Step == DiskStep.Look)
            return await _init.InspectAsync(order.Setup, cancellationToken);
        if (order.Step == DiskStep.Progress)
            return await _init.ProgressAsync(order.Setup, cancellationToken);
        return !TryWorkOn(order, out var work)
            ? new DiskHost(_init.Node, "another drcm drbd init is at work there")
            : new DiskHost(_init.Node, work.IsCompleted ? await work ?? "" : "") { IsDone = work.IsCompleted };
    }

    /// <returns>False: the step of another run is not over.</returns>
    private bool TryWorkOn(DiskOrder order, out Task<string?> work)
    {
        lock (_lock)
        {
            work = _newest.Work;
            if ((_newest.Run, _newest.Step) == (order.Run, order.Step))
                return true;
            if (!work.IsCompleted)
                return false;
            _newest = (
                order.Run,
                order.Step,
                Task.Run(() =>
                    order.Step switch
                    {
                        DiskStep.Create => _init.CreateAsync(order, CancellationToken.None),
                        DiskStep.Begin => _init.BeginAsync(order.Run, order.Setup, CancellationToken.None),
                        _ => _init.UndoAsync(order.Run, order.Setup, CancellationToken.None),
                    }
                )
            );
            work = _newest.Work;
            return true;
        }
    }
}
