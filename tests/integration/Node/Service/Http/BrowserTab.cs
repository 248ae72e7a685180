using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Service.Http;

/// <summary>One page of a browser, controlled through the DevTools protocol.</summary>
internal class BrowserTab : IAsyncDisposable
{
    protected static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);

    private readonly ClientWebSocket _page = new();
    private int _lastId;

    public async Task GoAsync(Uri url, CancellationToken cancellationToken) =>
        await CallAsync("Page.navigate", new JsonObject { ["url"] = url.ToString() }, cancellationToken);

    /// <summary>The value of a JavaScript expression, as text.</summary>
    public async Task<string> EvaluateAsync(string expression, CancellationToken cancellationToken)
    {
        var answer = await CallAsync(
            "Runtime.evaluate",
            new JsonObject { ["expression"] = $"String({expression})", ["returnByValue"] = true },
            cancellationToken
        );
        return answer["result"]?["value"]?.GetValue<string>() ?? answer.ToJsonString();
    }

    /// <summary>Waits until the page contains this text.</summary>
    public Task UntilShownAsync(string text, CancellationToken cancellationToken) =>
        UntilAsync(
            $"document.body && document.body.innerText.includes({JsonSerializer.Serialize(text)})",
            cancellationToken
        );

    public Task UntilAsync(string condition, CancellationToken cancellationToken) =>
        Wait.UntilAsync(condition, async limit => await EvaluateAsync(condition, limit) == "true", cancellationToken);

    public async Task ResizeAsync(int width, int height, CancellationToken cancellationToken) =>
        await CallAsync(
            "Emulation.setDeviceMetricsOverride",
            new JsonObject
            {
                ["width"] = width,
                ["height"] = height,
                ["deviceScaleFactor"] = 1,
                ["mobile"] = width < 600,
            },
            cancellationToken
        );

    public async Task PreferAsync(string scheme, CancellationToken cancellationToken) =>
        await CallAsync(
            "Emulation.setEmulatedMedia",
            new JsonObject
            {
                ["features"] = new JsonArray(new JsonObject { ["name"] = "prefers-color-scheme", ["value"] = scheme }),
            },
            cancellationToken
        );

    /// <summary>Saves a screenshot for people to look at, if <c>DRCM_SCREENSHOTS</c> names a directory.</summary>
    public async Task PictureAsync(string name, CancellationToken cancellationToken)
    {
        if (Environment.GetEnvironmentVariable("DRCM_SCREENSHOTS") is not { Length: > 0 } directory)
            return;
        var answer = await CallAsync("Page.captureScreenshot", [], cancellationToken);
        await File.WriteAllBytesAsync(
            Path.Combine(directory, $"{name}.png"),
            Convert.FromBase64String(answer["data"]!.GetValue<string>()),
            cancellationToken
        );
    }

    public virtual ValueTask DisposeAsync()
    {
        _page.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <param name="socket">Address of the page's WebSocket, as the browser reports it.</param>
    public Task ConnectAsync(string socket, CancellationToken cancellationToken) =>
        _page.ConnectAsync(new Uri(socket), cancellationToken);

    private async Task<JsonNode> CallAsync(string method, JsonObject parameters, CancellationToken cancellationToken)
    {
        var id = ++_lastId;
        var call = new JsonObject
        {
            ["id"] = id,
            ["method"] = method,
            ["params"] = parameters,
        };
        await _page.SendAsync(
            JsonSerializer.SerializeToUtf8Bytes(call),
            WebSocketMessageType.Text,
            endOfMessage: true,
            cancellationToken
        );
        while (true)
        {
            var answer = await ReceiveAsync(cancellationToken);
            if (answer["id"]?.GetValue<int>() == id)
                return answer["result"] ?? throw new InvalidOperationException($"{method}: {answer.ToJsonString()}");
        }
    }

    private async Task<JsonNode> ReceiveAsync(CancellationToken cancellationToken)
    {
        using var message = new MemoryStream();
        var buffer = new byte[64 * 1024];
        WebSocketReceiveResult part;
        do
        {
            part = await _page.ReceiveAsync(buffer, cancellationToken);
            await message.WriteAsync(buffer.AsMemory(0, part.Count), cancellationToken);
        } while (!part.EndOfMessage);
        return JsonNode.Parse(message.ToArray())!;
    }
}
