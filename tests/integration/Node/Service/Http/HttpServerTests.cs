using System.Net.Sockets;
using Drcm.Integration.Tests.Cli;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Http;

/// <summary>Answers and limits of the HTTP port.</summary>
public sealed class HttpServerTests
{
    private static CancellationToken Ended => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("/", HttpStatusCode.OK, "<!doctype html>")]
    [InlineData(
        "/healthz",
        HttpStatusCode.OK,
        "ok\n1 node down: n3; start its host and drcmd there, or repair the network.\n"
    )]
    [InlineData("/readyz", HttpStatusCode.OK, "ok\n")]
    [InlineData(
        "/readyz?format=json",
        HttpStatusCode.OK,
        "{\"node\":\"n1\",\"ok\":true,\"level\":\"good\",\"reasons\":[]}"
    )]
    [InlineData(
        "/api/v1/status",
        HttpStatusCode.OK,
        "{\"at\":\"1970-01-01T00:00:00+00:00\",\"cluster\":{\"node\":\"n1\""
    )]
    [InlineData(
        "/api/v1/ownership",
        HttpStatusCode.ServiceUnavailable,
        "{\"error\":\"no history\",\"remedy\":\"ask again in a moment\"}"
    )]
    [InlineData(
        "/api/v1/ownership?hours=0",
        HttpStatusCode.BadRequest,
        "{\"error\":\"\\u0027hours\\u0027 must be from 1 to 744\""
    )]
    [InlineData(
        "/api/v1/forecast",
        HttpStatusCode.ServiceUnavailable,
        "{\"error\":\"the cluster is not configured yet\""
    )]
    [InlineData(
        "/api/v1/forecast?fail=n11",
        HttpStatusCode.BadRequest,
        "{\"error\":\"the cluster has no node n11\",\"remedy\":\"did you mean n1?\""
    )]
    [InlineData(
        "/api/v1/forecast?fail=n1&standby=n2",
        HttpStatusCode.BadRequest,
        "{\"error\":\"\\u0027fail\\u0027 and"
    )]
    [InlineData(
        "/api/v1/events?last=x",
        HttpStatusCode.BadRequest,
        "{\"error\":\"\\u0027last\\u0027 must be from 0 to 10000\""
    )]
    [InlineData(
        "/api/v1/events?after=-3",
        HttpStatusCode.BadRequest,
        "{\"error\":\"Last-Event-ID or \\u0027after\\u0027 is neither INDEX nor INDEX:ORDINAL\""
    )]
    [InlineData(
        "/api/v1/events?type=node.dwon",
        HttpStatusCode.BadRequest,
        "{\"error\":\"there is no event node.dwon\",\"remedy\":\"did you mean node.down?\""
    )]
    [InlineData(
        "/api/v1/events?node=n11",
        HttpStatusCode.BadRequest,
        "{\"error\":\"the cluster has no node n11\",\"remedy\":\"did you mean n1?\""
    )]
    [InlineData(
        "/api/v1/events?resource=wbe",
        HttpStatusCode.BadRequest,
        "{\"error\":\"the cluster has no resource wbe\",\"remedy\":\"did you mean web?\""
    )]
    [InlineData("/etc/passwd", HttpStatusCode.NotFound, "{\"error\":\"there is nothing here\"")]
    public async Task Get_AnswersInWords(string path, HttpStatusCode code, string begins)
    {
        await using var served = await ServedHttp.StartAsync();

        using var answer = await served.Client.GetAsync(new Uri(path, UriKind.Relative), Ended);

        Assert.Equal(code, answer.StatusCode);
        Assert.StartsWith(begins, await answer.Content.ReadAsStringAsync(Ended), StringComparison.Ordinal);
    }

    /// <summary>A witness runs no resources, so it is ready without a lease.</summary>
    [Theory]
    [InlineData(true, HttpStatusCode.OK, "ok\n")]
    [InlineData(false, HttpStatusCode.ServiceUnavailable, "not ok\nIt has no lease.\n")]
    public async Task Ready_WithoutALease_OnlyAWitnessIs(bool isWitness, HttpStatusCode code, string text)
    {
        await using var served = await ServedHttp.StartAsync();
        served.Source.Shown = FakeDaemon.Status with
        {
            Cluster = FakeDaemon.Status.Cluster with { LeaseRemainingMs = 0 },
            Nodes = [.. FakeDaemon.Status.Nodes.Select(n => n with { IsWitness = isWitness && n.Name == "n1" })],
        };

        using var answer = await served.Client.GetAsync(new Uri("/readyz", UriKind.Relative), Ended);

        Assert.Equal((code, text), (answer.StatusCode, await answer.Content.ReadAsStringAsync(Ended)));
    }

    [Fact]
    public async Task Post_IsRefused()
    {
        await using var served = await ServedHttp.StartAsync();

        using var answer = await served.Client.PostAsync(
            new Uri("/api/v1/status", UriKind.Relative),
            new StringContent(""),
            Ended
        );

        Assert.Equal(HttpStatusCode.MethodNotAllowed, answer.StatusCode);
        Assert.Contains("read-only", await answer.Content.ReadAsStringAsync(Ended), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Events_ComeBackBehindTheNewestSeen()
    {
        await using var served = await ServedHttp.StartAsync();
        served.Source.Past(
            FakeDaemon.Event(1, "node.up"),
            FakeDaemon.Event(2, "slot.assigned"),
            FakeDaemon.Event(2, "node.down") with
            {
                Ordinal = 1,
            }
        );

        using var question = new HttpRequestMessage(HttpMethod.Get, "/api/v1/events");
        question.Headers.Add("Last-Event-ID", "2:0");
        using var answer = await served.Client.SendAsync(question, HttpCompletionOption.ResponseHeadersRead, Ended);
        using var reader = new StreamReader(await answer.Content.ReadAsStreamAsync(Ended));
        var seen = await NextIdAsync(reader);
        served.Source.Commit(FakeDaemon.Event(3, "node.up"));

        Assert.Equal("id: 2:1", seen);
        Assert.Equal("id: 3:0", await NextIdAsync(reader));
    }

    [Fact]
    public async Task Events_TooManyStreams_AreToldToComeBack()
    {
        await using var served = await ServedHttp.StartAsync(o => o with { EventStreamsMax = 1 });
        using var first = await served.Client.GetAsync(
            new Uri("/api/v1/events", UriKind.Relative),
            HttpCompletionOption.ResponseHeadersRead,
            Ended
        );

        using var second = await served.Client.GetAsync(
            new Uri("/api/v1/events", UriKind.Relative),
            HttpCompletionOption.ResponseHeadersRead,
            Ended
        );

        Assert.Equal(HttpStatusCode.ServiceUnavailable, second.StatusCode);
    }

    /// <summary>A browser that closes the page is not logged as an error.</summary>
    [Fact]
    public async Task Events_ReaderThatLeaves_IsNoError()
    {
        var served = await ServedHttp.StartAsync();
        using (
            await served.Client.GetAsync(
                new Uri("/api/v1/events", UriKind.Relative),
                HttpCompletionOption.ResponseHeadersRead,
                Ended
            )
        )
            await served.Source.Follows.WaitAsync(Ended);

        await served.Source.FollowerLeft.WaitAsync(Ended);
        await served.DisposeAsync();

        Assert.DoesNotContain(served.Log.Lines, l => l.Contains("exception", StringComparison.Ordinal));
    }

    /// <summary>Without the limit, the stream would wait for this reader forever, and the test would not end.</summary>
    [Fact]
    public async Task Events_ReaderThatStopsReading_IsDropped()
    {
        await using var served = await ServedHttp.StartAsync(o =>
            o with
            {
                AnswerTimeout = TimeSpan.FromMilliseconds(200),
            }
        );
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
        {
            ReceiveBufferSize = 4096,
        };
        await client.ConnectAsync(served.EndPoint!, Ended);
        await client.SendAsync(Encoding.ASCII.GetBytes("GET /api/v1/events HTTP/1.1\r\nHost: n1\r\n\r\n"), Ended);
        await served.Source.Follows.WaitAsync(Ended);

        while (!served.Source.FollowerLeft.IsCompleted)
        {
            served.Source.Commit(FakeDaemon.Event(1, "node.up") with { Reason = new string('x', 60_000) });
            await Task.Yield();
        }

        await served.Source.FollowerLeft.WaitAsync(Ended);
    }

    [Fact]
    public async Task Start_PortInUse_IsSaidAndNothingElseHappens()
    {
        using var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        other.Bind(ServedHttp.AnyPort);
        other.Listen();

        await using var served = await ServedHttp.StartAsync(o =>
            o with
            {
                EndPoint = (IPEndPoint)other.LocalEndPoint!,
            }
        );

        Assert.Null(served.EndPoint);
        Assert.Contains(served.Log.Lines, l =>
            l.Contains("HTTP cannot be served on", StringComparison.Ordinal)
            && l.Contains("http_port", StringComparison.Ordinal)
        );
    }

    private static async Task<string> NextIdAsync(StreamReader reader)
    {
        while (true)
        {
            var line = await reader.ReadLineAsync(Ended) ?? throw new EndOfStreamException();
            if (line.StartsWith("id: ", StringComparison.Ordinal))
                return line;
        }
    }
}
