using System.Diagnostics;
using System.Text.Json.Nodes;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Service.Http;

/// <summary>Debian's browser without a window, driven by its DevTools protocol. Microsoft.Playwright would do the same
/// with a package of 214 MB, 786 MB unpacked, and a Node.js process beside the browser.</summary>
internal sealed class Chromium : BrowserTab
{
    private const string Program = "/usr/bin/chromium";

    private readonly TemporaryDirectory _profile = new();
    private readonly Process _process;
    private string _address = "";

    private Chromium()
    {
        var start = new ProcessStartInfo(Program)
        {
            UseShellExecute = false,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        foreach (
            var argument in (string[])
                [
                    "--headless",
                    "--no-sandbox",
                    "--disable-gpu",
                    "--hide-scrollbars",
                    "--remote-debugging-port=0",
                    $"--user-data-dir={_profile["profile"]}",
                    "about:blank",
                ]
        )
            start.ArgumentList.Add(argument);
        _process = Process.Start(start)!;
        _process.BeginErrorReadLine();
        _process.BeginOutputReadLine();
    }

    public static bool IsInstalled => File.Exists(Program);

    public static async Task<Chromium> StartAsync(CancellationToken cancellationToken)
    {
        var chromium = new Chromium();
        await chromium.ConnectAsync(cancellationToken);
        return chromium;
    }

    /// <summary>Another page beside this one, in the same browser.</summary>
    public async Task<BrowserTab> OpenAsync(Uri url, CancellationToken cancellationToken)
    {
        using var client = new HttpClient();
        using var answer = await client.PutAsync(
            new Uri($"{_address}/json/new?{Uri.EscapeDataString(url.ToString())}"),
            content: null,
            cancellationToken
        );
        var tab = new BrowserTab();
        await tab.ConnectAsync(
            JsonNode.Parse(await answer.Content.ReadAsStringAsync(cancellationToken))![
                "webSocketDebuggerUrl"
            ]!.GetValue<string>(),
            cancellationToken
        );
        return tab;
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
        _profile.Dispose();
    }

    /// <summary>The browser writes its port into its profile when it listens.</summary>
    private async Task ConnectAsync(CancellationToken cancellationToken)
    {
        var file = Path.Combine(_profile["profile"], "DevToolsActivePort");
        await Wait.UntilAsync(() => File.Exists(file) && File.ReadAllLines(file).Length >= 2, cancellationToken);
        var port = int.Parse((await File.ReadAllLinesAsync(file, cancellationToken))[0], CultureInfo.InvariantCulture);
        _address = $"http://127.0.0.1:{port}";
        using var client = new HttpClient();
        string? socket = null;
        while (socket is null)
        {
            var targets = JsonNode
                .Parse(await client.GetStringAsync(new Uri($"{_address}/json/list"), cancellationToken))!
                .AsArray();
            socket = targets
                .FirstOrDefault(t => t!["type"]!.GetValue<string>() == "page")
                ?["webSocketDebuggerUrl"]?.GetValue<string>();
        }
        await ConnectAsync(socket, cancellationToken);
    }
}
