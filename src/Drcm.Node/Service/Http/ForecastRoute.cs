using System.Text.Json;
using Drcm.Node.Host.Clock;
using Drcm.Node.Service.Control;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Microsoft.AspNetCore.Http;

namespace Drcm.Node.Service.Http;

/// <summary><c>/api/v1/forecast</c>: what <c>drcm simulate --json</c> prints. Everybody may ask, so forecasts are made
/// one at a time, with pauses, and kept until the cluster changes.</summary>
internal sealed class ForecastRoute(INodeView view)
{
    /// <summary>A forecast for more slots takes many seconds, which the daemon should not spend on a page.</summary>
    public const int SlotsMax = 2_000;

    /// <summary>Time from the beginning of a forecast to the next, in multiples of its own time: forecasts use a
    /// quarter of one processor at most.</summary>
    private const int Spacing = 4;

    /// <summary>Enough for the questions of a few open pages. One answer may have a megabyte.</summary>
    private const int KeptMax = 8;

    /// <summary>Times in an answer count from its making, so it is not kept longer than this.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly List<(Question Asked, TimeSpan At, string Json)> _kept = [];

    /// <summary>Ends when the newest request in the queue has had its turn. The queue is as long as the number of
    /// connections at most.</summary>
    private Task _queue = Task.CompletedTask;
    private TimeSpan _next;

    /// <param name="Applied">The newest entry of the log.</param>
    private sealed record Question(long Applied, string Fail, string Standby);

    /// <param name="ask">The present cluster; null: unknown.</param>
    public async Task ServeAsync(HttpContext context, Func<Task<ClusterStatus?>> ask)
    {
        var (fail, standby) = (context.Request.Query["fail"].ToString(), context.Request.Query["standby"].ToString());
        var status = await ask();
        if (Refusal(status, fail, standby) is var (code, error, remedy))
            await RequestHandler.RefuseAsync(context, code, error, remedy);
        else if (
            await AnswerAsync(new Question(status!.Cluster.Applied, fail, standby), context.RequestAborted) is { } json
        )
            await RequestHandler.WriteAsync(context, "application/json", json);
        else
        {
            await RequestHandler.RefuseAsync(
                context,
                StatusCodes.Status503ServiceUnavailable,
                "the cluster is not configured yet",
                "see drcm status"
            );
        }
    }

    private static (int Code, string Error, string Remedy)? Refusal(ClusterStatus? status, string fail, string standby)
    {
        if (fail.Length > 0 && standby.Length > 0)
        {
            return (
                StatusCodes.Status400BadRequest,
                "'fail' and 'standby' exclude each other",
                "use drcm simulate for several steps"
            );
        }
        if (status is null)
            return (StatusCodes.Status503ServiceUnavailable, NodeHealth.Hung.Reasons[0], "see the log of drcmd");
        if (fail + standby is { Length: > 0 } node && !status.Nodes.Any(n => n.IsNamedBy(node)))
        {
            return (
                StatusCodes.Status400BadRequest,
                $"the cluster has no {NamedNodes.Described(node)}",
                NamedNodes.Remedy(node, status.Nodes.Select(n => n.Name), status.Nodes.Select(n => n.Site))
            );
        }
        return status.Slots.Length <= SlotsMax
            ? null
            : (
                StatusCodes.Status503ServiceUnavailable,
                $"this port makes no forecasts for more than {SlotsMax} resources",
                "use drcm simulate"
            );
    }

    /// <summary>Null: the cluster has no configuration.</summary>
    private async Task<string?> AnswerAsync(Question asked, CancellationToken cancellationToken)
    {
        if (Kept(asked) is { } known)
            return known;
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var before = Interlocked.Exchange(ref _queue, done.Task);
        try
        {
            await before;
            if (Kept(asked) is { } meanwhile)
                return meanwhile;
            if (_next - MonotonicClock.Now is { Ticks: > 0 } pause)
                await Task.Delay(pause, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            return await MakeAsync(asked);
        }
        finally
        {
            done.SetResult();
        }
    }

    /// <summary>Is not cancelled: a client that leaves early must not get a second forecast begun beside this
    /// one.</summary>
    private async Task<string?> MakeAsync(Question asked)
    {
        var began = MonotonicClock.Now;
        var file = await view.StateAsync(CancellationToken.None);
        var state = file.ToState();
        if (state.Definition is null)
            return null;
        var forecast = new Forecast(state, PredictedView.Of(state, file.At), file.ToTimes());
        var answer = ForecastAnswer.Of(forecast.After(Of(asked, state)));
        var json = PublicText.OfJson(JsonSerializer.Serialize(answer, ControlJson.Default.ForecastAnswer));
        _next = began + ((MonotonicClock.Now - began) * Spacing);
        lock (_lock)
        {
            _kept.RemoveAll(k => k.Asked.Applied != asked.Applied || k.Asked == asked);
            if (_kept.Count == KeptMax)
                _kept.RemoveAt(0);
            _kept.Add((asked, MonotonicClock.Now, json));
        }
        return json;
    }

    /// <summary>Without a question, nothing happens from outside: a node without a name is no node of the
    /// cluster.</summary>
    private static WhatIf Of(Question asked, ClusterState state) =>
        asked.Fail.Length > 0 ? new WhatIf.NodesLost(NamedNodes.Of(state, asked.Fail))
        : asked.Standby.Length > 0 ? new WhatIf.Commanded(new SetStandby(new NodeId(asked.Standby)))
        : new WhatIf.NodeBack(new NodeId(""));

    private string? Kept(Question asked)
    {
        lock (_lock)
            return _kept.Find(k => k.Asked == asked && MonotonicClock.Now - k.At < KeptFor).Json;
    }
}
