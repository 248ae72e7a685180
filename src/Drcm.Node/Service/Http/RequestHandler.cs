using System.Text.Json;
using Drcm.Node.Service.Control;
using Drcm.Node.Service.Scraping;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Drcm.Node.Service.Http;

/// <summary>One request and its answer; <c>/metrics</c> is passed to the exporter after the node loop has been
/// asked.</summary>
internal sealed class RequestHandler(
    HttpOptions options,
    INodeView view,
    Func<CancellationToken, Task> refresh,
    CancellationToken stopping
)
{
    public const string MetricsPath = "/metrics";

    /// <summary>Hours that the status page shows.</summary>
    private const int OwnersHours = 6;

    /// <summary>A month.</summary>
    private const int OwnersHoursMax = 31 * 24;

    private readonly EventStreams _streams = new(options, view, stopping);
    private readonly ForecastRoute _forecasts = new(view);

    public async Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var (request, response) = (context.Request, context.Response);
        response.Headers[HeaderNames.CacheControl] = "no-store";
        response.Headers[HeaderNames.XContentTypeOptions] = "nosniff";
        if (!HttpMethods.IsGet(request.Method) && !HttpMethods.IsHead(request.Method))
        {
            response.Headers[HeaderNames.Allow] = "GET, HEAD";
            await RefuseAsync(
                context,
                StatusCodes.Status405MethodNotAllowed,
                "this port is read-only",
                "use drcm on a node to change something"
            );
            return;
        }
        try
        {
            await AnswerAsync(context, next);
        }
        catch (OperationCanceledException)
            when (context.RequestAborted.IsCancellationRequested || stopping.IsCancellationRequested)
        {
            // The client has left, or the daemon ends.
            context.Abort();
        }
    }

    private async Task AnswerAsync(HttpContext context, RequestDelegate next)
    {
        switch (context.Request.Path.Value)
        {
            case MetricsPath:
                await refresh(context.RequestAborted);
                await next(context);
                break;
            case "/":
                context.Response.Headers[HeaderNames.ContentSecurityPolicy] = StatusPage.Policy;
                await WriteAsync(context, "text/html", StatusPage.Html);
                break;
            case "/healthz":
                await TellAsync(context, NodeHealth.Alive, isOwn: false);
                break;
            case "/readyz":
                await TellAsync(context, NodeHealth.Ready);
                break;
            case "/api/v1/status":
                if (await StatusAsync(context.RequestAborted) is { } status)
                    await WriteAsync(
                        context,
                        "application/json",
                        JsonSerializer.Serialize(status.Judged(), ControlJson.Default.ClusterStatus)
                    );
                else
                    await RefuseAsync(
                        context,
                        StatusCodes.Status503ServiceUnavailable,
                        NodeHealth.Hung.Reasons[0],
                        "see the log of drcmd"
                    );
                break;
            case "/api/v1/ownership":
                await TellOwnersAsync(context);
                break;
            case "/api/v1/forecast":
                await _forecasts.ServeAsync(context, () => StatusAsync(context.RequestAborted));
                break;
            case "/api/v1/events":
                await _streams.ServeAsync(context, () => StatusAsync(context.RequestAborted));
                break;
            case var path when RoleRoute.Of(path) is { } route:
                await TellRoleAsync(context, route);
                break;
            default:
                await RefuseAsync(
                    context,
                    StatusCodes.Status404NotFound,
                    "there is nothing here",
                    "ask for / (the status page), /metrics, /healthz, /readyz, /api/v1/status, /api/v1/ownership, "
                        + "/api/v1/forecast or /api/v1/events"
                );
                break;
        }
    }

    /// <summary>The status without the output of programs, so that no finding can quote any. Null: the node loop does
    /// not answer.</summary>
    /// <param name="isOwn">The question is about this node, so the leader is not asked.</param>
    private async Task<ClusterStatus?> StatusAsync(CancellationToken cancellationToken, bool isOwn = false)
    {
        try
        {
            var asked = isOwn ? view.StatusAsync(cancellationToken) : view.SharedStatusAsync(cancellationToken);
            return PublicText.Of(
                await asked.WaitAsync(FigureCollector.Timeout, cancellationToken),
                ControlJson.Default.ClusterStatus
            );
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    /// <summary>What <c>drcm audit --owners --json</c> prints.</summary>
    private async Task TellOwnersAsync(HttpContext context)
    {
        var asked = context.Request.Query["hours"].ToString();
        var hours = OwnersHours;
        if (
            asked.Length > 0
            && (
                !int.TryParse(asked, NumberStyles.None, CultureInfo.InvariantCulture, out hours)
                || hours is 0 or > OwnersHoursMax
            )
        )
        {
            await RefuseAsync(
                context,
                StatusCodes.Status400BadRequest,
                $"'hours' must be from 1 to {OwnersHoursMax}",
                "use drcm audit --owners --since for more"
            );
            return;
        }
        var answer = new StringBuilder();
        try
        {
            var report = view.ReportAsync(["--owners", "--json", $"--since={hours}h"], context.RequestAborted);
            await foreach (var piece in report)
                answer.Append(piece);
        }
        catch (IOException e)
        {
            await RefuseAsync(context, StatusCodes.Status503ServiceUnavailable, e.Message, "ask again in a moment");
            return;
        }
        await WriteAsync(context, "application/json", PublicText.OfJson(answer.ToString()));
    }

    private Task TellRoleAsync(HttpContext context, RoleRoute route)
    {
        var asked = route.IsOfPrimary ? "" : context.Request.Query["max_delay"].ToString();
        var delay = RoleRoute.DelayDefault;
        return
            asked.Length == 0
            || double.TryParse(asked, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out delay)
            ? TellAsync(context, status => route.Judge(status, delay))
            : RefuseAsync(context, StatusCodes.Status400BadRequest, "'max_delay' is no number", "give seconds");
    }

    private async Task TellAsync(HttpContext context, Func<ClusterStatus, NodeHealth> judge, bool isOwn = true)
    {
        var health = await StatusAsync(context.RequestAborted, isOwn) is { } status ? judge(status) : NodeHealth.Hung;
        context.Response.StatusCode = health.IsGood ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        if (WantsJson(context.Request))
            await WriteAsync(
                context,
                "application/json",
                JsonSerializer.Serialize(health, HealthJson.Default.NodeHealth)
            );
        else
            await WriteAsync(
                context,
                "text/plain",
                $"{(health.IsGood ? "ok" : "not ok")}\n{string.Concat(health.Reasons.Select(r => r + "\n"))}"
            );
    }

    public static async Task RefuseAsync(HttpContext context, int code, string error, string remedy)
    {
        context.Response.StatusCode = code;
        await WriteAsync(
            context,
            "application/json",
            JsonSerializer.Serialize(
                ControlAnswer.Refused(error, remedy, 2) with
                {
                    Code = null,
                },
                ControlJson.Default.ControlAnswer
            )
        );
    }

    private static bool WantsJson(HttpRequest request) =>
        request.Headers[HeaderNames.Accept].ToString().Contains("application/json", StringComparison.OrdinalIgnoreCase)
        || request.Query["format"] == "json";

    public static async Task WriteAsync(HttpContext context, string type, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        context.Response.ContentType = $"{type}; charset=utf-8";
        context.Response.ContentLength = bytes.Length;
        if (!HttpMethods.IsHead(context.Request.Method))
            await context.Response.Body.WriteAsync(bytes, context.RequestAborted);
    }
}
