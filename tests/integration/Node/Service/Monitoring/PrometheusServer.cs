using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Service.Monitoring;

/// <summary>Debian's prometheus, with the rules of ops/prometheus, scraping once a second.</summary>
internal sealed class PrometheusServer : IDisposable
{
    private const string Program = "/usr/bin/prometheus";

    private readonly TemporaryDirectory _files = new();
    private readonly Process _process;
    private readonly HttpClient _client;

    /// <param name="address">Address on which Prometheus listens. Nothing else may use it.</param>
    /// <param name="targets">Instance and address of each node.</param>
    /// <param name="on">The machine in whose network it runs; null: this one.</param>
    public PrometheusServer(
        string address,
        string rules,
        IEnumerable<(string Instance, string Target)> targets,
        TestClient? on = null
    )
    {
        var nodes = string.Concat(
            targets.Select(t =>
                $"\n      - targets: [\"{t.Target}\"]\n        labels: {{ cluster: test, instance: {t.Instance} }}"
            )
        );
        _files.Write(
            "prometheus.yml",
            $"""
            global:
              scrape_interval: 1s
              scrape_timeout: 1s
              evaluation_interval: 1s
            rule_files: ["{rules}/recording.yml", "{rules}/alerts.yml"]
            scrape_configs:
              - job_name: drcm
                static_configs:{nodes}
            """
        );
        var start = new ProcessStartInfo(Program)
        {
            UseShellExecute = false,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        foreach (
            var argument in (string[])
                [
                    $"--config.file={_files["prometheus.yml"]}",
                    $"--storage.tsdb.path={_files["tsdb"]}",
                    $"--web.listen-address={address}",
                    "--log.level=error",
                ]
        )
            start.ArgumentList.Add(argument);
        _process = on is null ? Process.Start(start)! : on.Within(() => Process.Start(start)!);
        _process.BeginErrorReadLine();
        _process.BeginOutputReadLine();
        var handler = new SocketsHttpHandler { UseProxy = false };
        if (on is not null)
            handler.ConnectCallback = (_, limit) => ConnectAsync(on, IPEndPoint.Parse(address), limit);
        _client = new HttpClient(handler) { BaseAddress = new Uri($"http://{address}") };
    }

    public static bool IsInstalled => File.Exists(Program);

    /// <summary>The result vector of an expression.</summary>
    public async Task<JsonElement> QueryAsync(string expression, CancellationToken cancellationToken)
    {
        var data = await GetAsync($"/api/v1/query?query={Uri.EscapeDataString(expression)}", cancellationToken);
        return data.GetProperty("result");
    }

    /// <summary>The series of a result, in order and separated by commas.</summary>
    /// <param name="row">What to show of each, separated by blanks: names of labels, and <c>value</c>.</param>
    /// <param name="word">Replaces a value.</param>
    public async Task<string> TextAsync(
        string expression,
        string row,
        CancellationToken cancellationToken,
        Func<string, string>? word = null
    )
    {
        var rows =
            from series in (await QueryAsync(expression, cancellationToken)).EnumerateArray()
            let value = series.GetProperty("value")[1].GetString()!
            select string.Join(
                ' ',
                row.Split(' ')
                    .Select(name =>
                        name == "value"
                            ? word?.Invoke(value) ?? value
                            : $"{series.GetProperty("metric").GetProperty(name)}"
                    )
            );
        return string.Join(", ", rows.Order(StringComparer.Ordinal));
    }

    /// <summary>Every rule with its expression, health and newest error.</summary>
    public async Task<IReadOnlyList<(string Name, string Query, string Health, string Error)>> RulesAsync(
        CancellationToken cancellationToken
    )
    {
        var data = await GetAsync("/api/v1/rules", cancellationToken);
        return
        [
            .. data.GetProperty("groups")
                .EnumerateArray()
                .SelectMany(g => g.GetProperty("rules").EnumerateArray())
                .Select(r =>
                    (
                        r.GetProperty("name").GetString()!,
                        r.GetProperty("query").GetString()!,
                        r.GetProperty("health").GetString()!,
                        r.TryGetProperty("lastError", out var error) ? error.GetString()! : ""
                    )
                ),
        ];
    }

    /// <summary>Waits until the expression has a result.</summary>
    public Task UntilAsync(string expression, CancellationToken cancellationToken) =>
        Wait.UntilAsync(
            expression,
            async limit =>
            {
                try
                {
                    return (await QueryAsync(expression, limit)).GetArrayLength() > 0;
                }
                catch (HttpRequestException) when (!_process.HasExited)
                {
                    return false; // Prometheus does not listen yet.
                }
            },
            cancellationToken
        );

    public void Dispose()
    {
        _client.Dispose();
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _files.Dispose();
    }

    private static async ValueTask<Stream> ConnectAsync(TestClient on, IPEndPoint to, CancellationToken limit)
    {
        var socket = on.OpenSocket(to.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(to, limit);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task<JsonElement> GetAsync(string path, CancellationToken cancellationToken)
    {
        using var answer = await _client.GetAsync(new Uri(path, UriKind.Relative), cancellationToken);
        // It listens before it is ready.
        if (answer.StatusCode == HttpStatusCode.ServiceUnavailable)
            answer.EnsureSuccessStatusCode();
        using var body = JsonDocument.Parse(await answer.Content.ReadAsStringAsync(cancellationToken));
        if (body.RootElement.GetProperty("status").GetString() == "success")
            return body.RootElement.GetProperty("data").Clone();
        throw new InvalidOperationException(
            $"{Uri.UnescapeDataString(path)}: {body.RootElement.GetProperty("error").GetString()}"
        );
    }
}
