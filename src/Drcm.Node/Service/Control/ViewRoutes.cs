using Drcm.Node.History.LogTool;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Control;

/// <summary>The words of the control protocol that only read an <see cref="INodeView"/>.</summary>
internal sealed class ViewRoutes(INodeView view)
{
    /// <summary>Longest time that is given to a timer. No client follows events for that long.</summary>
    private static readonly TimeSpan TimerMax = TimeSpan.FromDays(40);

    public void AddTo(ControlRoutes routes)
    {
        routes.Add<StatusRequest>(async (_, _, stop) => new(Status: await view.SharedStatusAsync(stop)));
        routes.Add<PingRequest>(async (_, _, stop) => new(Ping: Ping(await view.StatusAsync(stop))));
        routes.Add<VersionRequest>(async (_, _, stop) => new(Version: await VersionAsync(stop)));
        routes.Add<StateRequest>(async (_, _, stop) => new(State: await view.StateAsync(stop)));
        routes.Add<AuditReportRequest>(SendReportAsync);
        routes.Add<EventsRequest>(SendEventsAsync);
    }

    private static PingAnswer Ping(ClusterStatus status)
    {
        var (self, bound) = (status.Cluster.Node, status.Cluster.DeadAfterMs);
        var lines =
            from node in status.Nodes
            where node.IsActive
            let answers = node.Name == self || node.HeardMs <= bound
            select new PingLine(node.Name, node.Address, node.HeardMs, answers)
            {
                Paths = node.Paths,
                LostPercent = answers ? LossLine.PercentWith(status, node) : null,
            };
        return new PingAnswer(self, bound, [.. lines]);
    }

    private async Task<VersionAnswer> VersionAsync(CancellationToken cancellationToken)
    {
        var status = await view.StatusAsync(cancellationToken);
        return new VersionAnswer(status.Cluster.Node, ControlConnection.Version, ControlProtocol.Version);
    }

    private async Task<ControlAnswer?> SendReportAsync(
        ControlCall call,
        AuditReportRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await foreach (var piece in view.ReportAsync(request.Arguments ?? [], cancellationToken))
                await call.Send(new ControlAnswer(Text: piece), cancellationToken);
            return null;
        }
        catch (UsageException e)
        {
            return ControlAnswer.Refused(e.Message, "", ControlRoutes.Usage);
        }
        catch (IOException e)
        {
            return ControlAnswer.Refused(e.Message, "", ControlRoutes.Refused);
        }
    }

    private async Task<ControlAnswer?> SendEventsAsync(
        ControlCall call,
        EventsRequest request,
        CancellationToken cancellationToken
    )
    {
        using var gone = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(gone.Token);
        var left = request.Until - TimeProvider.System.GetUtcNow();
        var isFollowed = request.Follow && left is null or { Ticks: > 0 };
        if (isFollowed && left < TimerMax)
            over.CancelAfter(left.Value);
        var watch = isFollowed ? call.CancelWhenGone(gone) : Task.CompletedTask;
        try
        {
            var filter = EventFilter.Of(request);
            var after = request.After;
            if (request.Last is { } last)
            {
                (var newest, after) = await view.NewestEventsAsync(after, last, filter, gone.Token);
                foreach (var line in newest)
                    await call.Send(new ControlAnswer(Event: line), gone.Token);
            }
            if (request.Last is not null && !isFollowed)
                return null;
            await foreach (var line in view.EventsAsync(after, isFollowed, over.Token))
            {
                if (filter.Accepts(line))
                    await call.Send(new ControlAnswer(Event: line), gone.Token);
            }
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested && !gone.IsCancellationRequested)
        {
            // The time that the client asked for is over.
        }
        finally
        {
            await gone.CancelAsync();
            await watch;
        }
        return null;
    }
}
