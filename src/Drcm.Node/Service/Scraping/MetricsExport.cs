using Drcm.Consensus;
using Drcm.Node.History.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Drcm.Node.Service.Scraping;

/// <summary>The only class that uses the OpenTelemetry SDK. It sets which metrics are collected and how they are
/// exported.</summary>
internal static class MetricsExport
{
    /// <summary>Default limit of series for each instrument: enough for all kinds of actions with all their
    /// outcomes.</summary>
    private const int SeriesMax = 128;

    /// <param name="otlpEndpoint">Address of a collector; empty: nothing is pushed.</param>
    /// <param name="instance"><c>service.instance.id</c>: a collector merges series with the same one. Prometheus calls
    /// it <c>instance</c>, and <c>service.name</c> <c>job</c>.</param>
    public static MeterProvider Start(string otlpEndpoint, string instance)
    {
        // OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES are read last, and override these values.
        var builder = Sdk.CreateMeterProviderBuilder()
            .ConfigureResource(r =>
                r.AddService(
                        "drcm",
                        serviceVersion: ProductVersion.Short,
                        autoGenerateServiceInstanceId: false,
                        serviceInstanceId: instance
                    )
                    .AddEnvironmentVariableDetector()
            )
            .AddMeter(NodeMeters.Name, LogMeter.Name)
            .AddView(i => new MetricStreamConfiguration
            {
                CardinalityLimit = i.Meter is SeriesMeter meter ? meter.SeriesMax : SeriesMax,
            })
            .AddPrometheusExporter(o =>
            {
                o.ScopeInfoEnabled = false;
                o.TargetInfoEnabled = false;
                o.ScrapeResponseCacheDurationMilliseconds = 0;
            });
        if (otlpEndpoint.Length > 0)
            builder.AddOtlpExporter(o => o.Endpoint = new Uri(otlpEndpoint));
        return builder.Build();
    }
}
