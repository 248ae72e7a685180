using System.Diagnostics.Metrics;
using Drcm.Integration.Tests.Node.Service.Http;
using Drcm.Node.History.Metrics;
using Drcm.Node.Service.Scraping;
using OpenTelemetry.Metrics;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Monitoring;

/// <summary>Export of metrics to a collector.</summary>
public sealed class MetricsExportTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Start_WithAnOtlpEndpoint_PushesItsFiguresThere()
    {
        var ended = TestContext.Current.CancellationToken;
        await using var receiver = await OtlpReceiver.StartAsync(ended);
        using var meter = new Meter(NodeMeters.Name);
        meter.CreateObservableGauge("drcm_test_figure", () => 7, "s", "Of this test.");

        using (var provider = MetricsExport.Start(receiver.Endpoint, "n1@alpha.example.com"))
            provider.ForceFlush((int)Timeout.TotalMilliseconds);

        var message = await receiver.Received.WaitAsync(Timeout, ended);
        Assert.Contains("drcm_test_figure", message, StringComparison.Ordinal);
        Assert.Contains("Of this test.", message, StringComparison.Ordinal);
        // Otherwise a collector would take the metrics of all nodes for one series.
        Assert.Contains("service.instance.id", message, StringComparison.Ordinal);
        Assert.Contains("n1@alpha.example.com", message, StringComparison.Ordinal);
        Assert.DoesNotContain("unknown_service", message, StringComparison.Ordinal);
    }

    /// <summary>A nickname may have quotes and backslashes.</summary>
    [Fact]
    public async Task Scrape_NameWithQuotes_StaysOneLabel()
    {
        var ended = TestContext.Current.CancellationToken;
        await using var served = await ServedHttp.StartAsync();
        using var meter = new Meter(NodeMeters.Name);
        meter.CreateObservableGauge("drcm_test_names", () =>
            new Measurement<int>(1, new KeyValuePair<string, object?>("resource", "application:a \"b\",c=\"d\" \\ <b>"))
        );

        var text = await served.Client.GetStringAsync(new Uri("/metrics", UriKind.Relative), ended);

        Assert.Contains("""resource="application:a \"b\",c=\"d\" \\ <b>"} 1""", text, StringComparison.Ordinal);
    }

    /// <summary>Each new owner of a slot is a new series.</summary>
    [Fact]
    public async Task Scrape_AllSlotsChangeTheirOwner_EachHasOneSeries()
    {
        const int slots = 100;
        await using var served = await ServedHttp.StartAsync();
        var owner = 0;
        using var growing = new GrowingMeter(m =>
            m.CreateObservableGauge("drcm_test_owner", () =>
                Enumerable.Range(0, slots).Select(i => new Measurement<int>(1, new("slot", i), new("node", owner)))
            )
        );

        for (; owner < 5; owner++)
        {
            growing.MakeRoom([.. Enumerable.Range(0, slots).Select(slot => (slot, owner))]);
            var text = await served.Client.GetStringAsync(
                new Uri("/metrics", UriKind.Relative),
                TestContext.Current.CancellationToken
            );

            var series = $"drcm_test_owner{{node=\"{owner}\"";
            Assert.Equal(slots, text.Split('\n').Count(line => line.StartsWith(series, StringComparison.Ordinal)));
        }
    }

    /// <summary>OpenTelemetry fixes the number of series of an instrument when it is created, and combines all further
    /// ones as "overflow".</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task MakeRoom_MoreSlotsThanAtFirst_EachHasItsSeries(bool makesRoom)
    {
        const int slots = 500;
        var ended = TestContext.Current.CancellationToken;
        await using var receiver = await OtlpReceiver.StartAsync(ended);
        using var growing = new GrowingMeter(m =>
            m.CreateObservableGauge("drcm_test_slots", () =>
                Enumerable
                    .Range(0, slots)
                    .Select(i => new Measurement<int>(1, new KeyValuePair<string, object?>("slot", $"slot-{i}-")))
            )
        );

        using (var provider = MetricsExport.Start(receiver.Endpoint, "n1@alpha.example.com"))
        {
            if (makesRoom)
                growing.MakeRoom(slots);
            provider.ForceFlush((int)Timeout.TotalMilliseconds);
        }

        var message = await receiver.Received.WaitAsync(Timeout, ended);
        Assert.Equal(
            makesRoom,
            Enumerable.Range(0, slots).All(i => message.Contains($"slot-{i}-", StringComparison.Ordinal))
        );
        Assert.Equal(!makesRoom, message.Contains("overflow", StringComparison.Ordinal));
    }
}
