using System.Text.Json;
using Drcm.Node.Service.Control;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Microsoft.AspNetCore.Http;

namespace Drcm.Node.Service.Http;

/// <summary><c>/api/v1/events</c>: committed events as server-sent events, with the lines of <c>drcm events tail
/// --json</c>. Each id is <c>INDEX:ORDINAL</c>. A client that reconnects with Last-Event-ID continues after that
/// event.</summary>
internal sealed class EventStreams(HttpOptions options, INodeView view, CancellationToken stopping)
{
    private int _open;

    /// <param name="status">The present cluster; null: unknown.</param>
    public async Task ServeAsync(HttpContext context, Func<Task<ClusterStatus?>> status)
    {
        if (EventQuestion.Of(context.Request, out var whyNot) is not { } question)
        {
            await RequestHandler.RefuseAsync(context, StatusCodes.Status400BadRequest, whyNot, "see docs/metrics.md");
            return;
        }
        if (await UnknownAsync(question.Filter, status) is { } unknown)
        {
            await RequestHandler.RefuseAsync(context, StatusCodes.Status400BadRequest, unknown.Error, unknown.Remedy);
            return;
        }
        if (question.Filter.Resource is not null && await status() is { } now)
            question = question with { Filter = question.Filter.In(now) };
        if (Interlocked.Increment(ref _open) > options.EventStreamsMax)
        {
            Interlocked.Decrement(ref _open);
            await RequestHandler.RefuseAsync(
                context,
                StatusCodes.Status503ServiceUnavailable,
                $"{options.EventStreamsMax} event streams are open already",
                "close one, or try later"
            );
            return;
        }
        try
        {
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
            await StreamAsync(context, question, ended.Token);
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }

    /// <summary>Checks the names in a filter: with an unknown name, the stream would stay silent without a
    /// reason.</summary>
    private static async Task<UnknownName?> UnknownAsync(EventFilter filter, Func<Task<ClusterStatus?>> status)
    {
        if (EventNamesKnown.Type(filter.Type) is { } type)
            return type;
        if (filter is { Node: null, Resource: null })
            return null;
        return await status() is { } now ? EventNamesKnown.Subject(filter, now) : null;
    }

    private async Task StreamAsync(HttpContext context, EventQuestion question, CancellationToken cancellationToken)
    {
        context.Response.ContentType = "text/event-stream; charset=utf-8";
        if (HttpMethods.IsHead(context.Request.Method))
            return;
        await SendAsync(context, ": events of this cluster\n\n", cancellationToken);
        var after = question.After;
        if (question.Last is { } last)
        {
            (var newest, after) = await view.NewestEventsAsync(after, last, question.Filter, cancellationToken);
            foreach (var line in newest)
                await SendAsync(context, Text(line), cancellationToken);
        }
        using var gone = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var lines = view.EventsAsync(after, question.Follow, gone.Token).GetAsyncEnumerator(gone.Token);
        var next = Task.FromResult(true);
        try
        {
            while (true)
            {
                next = lines.MoveNextAsync().AsTask();
                while (await Task.WhenAny(next, Task.Delay(options.StreamBeat, cancellationToken)) != next)
                    await SendAsync(context, ": alive\n\n", cancellationToken);
                if (!await next)
                    return;
                var line = lines.Current;
                if (!question.HasSeen(line) && question.Filter.Accepts(line))
                    await SendAsync(context, Text(line), cancellationToken);
            }
        }
        finally
        {
            // A client usually leaves while this method waits for the next event, and a pending wait cannot be
            // disposed.
            await gone.CancelAsync();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static string Text(EventLine line)
    {
        var data = PublicText.OfJson(JsonSerializer.Serialize(line, ControlJson.Default.EventLine));
        return string.Create(CultureInfo.InvariantCulture, $"id: {line.Index}:{line.Ordinal}\ndata: {data}\n\n");
    }

    /// <summary>Sends one piece. A client that does not accept it in time loses its stream.</summary>
    private async Task SendAsync(HttpContext context, string text, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.AnswerTimeout);
        try
        {
            await context.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(text), limit.Token);
            await context.Response.Body.FlushAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            context.Abort();
            throw new OperationCanceledException(context.RequestAborted);
        }
    }
}
