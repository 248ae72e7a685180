using System.Net.Sockets;
using Drcm.Consensus.Transport;
using Drcm.Node.Service.Control;
using Drcm.Node.Service.Scraping;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;

namespace Drcm.Node.Service.Http;

/// <summary>The read-only HTTP port: docs/metrics.md. Starts beside the daemon, and never ends or delays it. If it
/// cannot listen, it logs that once.</summary>
/// <param name="gauges">Creates the instruments that are read at each scrape; disposed with the server.</param>
/// <param name="refresh">Asks the node for its figures before each scrape.</param>
internal sealed partial class HttpServer(
    HttpOptions options,
    INodeView view,
    Func<IDisposable> gauges,
    Func<CancellationToken, Task> refresh,
    ILoggerFactory loggers
) : IAsyncDisposable
{
    /// <summary>Time that answers under way have when the daemon ends. Streams are ended at once.</summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(1);

    /// <summary>A client that reads less than 1 KiB/s for this long is disconnected, even in the middle of a large
    /// answer.</summary>
    private static readonly TimeSpan SlowReaderGrace = TimeSpan.FromSeconds(10);

    private readonly ILogger _logger = loggers.CreateLogger<HttpServer>();
    private readonly CancellationTokenSource _stopping = new();
    private Task _starting = Task.CompletedTask;
    private WebApplication? _app;
    private IDisposable? _gauges;
    private MeterProvider? _provider;

    /// <summary>Returns at once: the web server is loaded and compiled while the daemon works.</summary>
    public void Start()
    {
        if (options.EndPoint is null && options.OtlpEndpoint.Length == 0)
            return;
        _starting = Task.Run(OpenAsync);
    }

    /// <summary>Completes when the server listens, or has logged why it does not.</summary>
    public Task Started => _starting;

    /// <summary>Null: the server does not listen.</summary>
    public IPEndPoint? EndPoint =>
        _app is { } app && app.Urls.FirstOrDefault() is { } url ? IPEndPoint.Parse(new Uri(url).Authority) : null;

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _starting;
        if (_app is not null)
        {
            using var timeout = new CancellationTokenSource(EndTimeout);
            await _app.StopAsync(timeout.Token);
            await _app.DisposeAsync();
        }
        _provider?.Dispose();
        _gauges?.Dispose();
        _stopping.Dispose();
    }

    private async Task OpenAsync()
    {
        _gauges = gauges();
        _provider = MetricsExport.Start(options.OtlpEndpoint, options.Instance);
        if (options.EndPoint is null)
            return;
        var app = Build(_provider);
        try
        {
            await app.StartAsync(_stopping.Token);
            _app = app;
            LogServes(options.EndPoint.ToString());
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            if (e is not OperationCanceledException)
                LogCannotServe(options.EndPoint.ToString(), e.Message);
            await app.DisposeAsync();
        }
    }

    private WebApplication Build(MeterProvider provider)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(loggers);
        builder
            .WebHost.UseKestrelCore()
            .UseSockets(sockets => sockets.CreateBoundListenSocket = Bind)
            .ConfigureKestrel(Limit);
        var app = builder.Build();
        var requests = new RequestHandler(options, view, refresh, _stopping.Token);
        app.Use(requests.HandleAsync);
        app.UseOpenTelemetryPrometheusScrapingEndpoint(
            provider,
            predicate: null,
            RequestHandler.MetricsPath,
            configureBranchedPipeline: null,
            optionsName: null
        );
        return app;
    }

    /// <summary>Binds even if the host does not have the main keep_alive_ip yet.</summary>
    private static Socket Bind(EndPoint endPoint)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endPoint is IPEndPoint ip && ip.Address.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            LateAddress.Allow(socket);
            socket.Bind(endPoint);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private void Limit(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxConcurrentConnections = options.ConnectionsMax;
        kestrel.Limits.MaxRequestBodySize = 0;
        kestrel.Limits.MaxRequestHeaderCount = 64;
        kestrel.Limits.RequestHeadersTimeout = options.RequestTimeout;
        kestrel.Limits.MinResponseDataRate = new MinDataRate(bytesPerSecond: 1024, gracePeriod: SlowReaderGrace);
        kestrel.Listen(options.EndPoint!, listen => listen.Protocols = HttpProtocols.Http1);
    }

    [LoggerMessage(
        2900,
        LogLevel.Information,
        "HTTP is served on {EndPoint}: status page, /metrics, /healthz, /readyz, /api/v1/status, /api/v1/ownership, "
            + "/api/v1/forecast, /api/v1/events"
    )]
    private partial void LogServes(string endPoint);

    [LoggerMessage(
        2901,
        LogLevel.Warning,
        "HTTP cannot be served on {EndPoint}: {Reason}; the node continues without it. Set http_port or http_bind to "
            + "another value (http_port = 0: no HTTP) and restart drcmd"
    )]
    private partial void LogCannotServe(string endPoint, string reason);
}
