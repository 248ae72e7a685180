using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Membership;
using Drcm.Integration.Tests.Scripts;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Support;

/// <summary>No password leaves cm.cfg.</summary>
[Calm]
public sealed class SecretStories : IDisposable
{
    private const string Marker = "Mark3r";

    private readonly LoopbackCluster _cluster = new() { HttpPort = FreePort.Next() };
    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task Secrets_InChecksCommandsAndAlerts_AreInNoOutputRouteOrLog()
    {
        _cluster.Start(1, Text(""));
        await _cluster.UntilAsync(1, "the checks are bad", s => s.Unfit.Count(u => u.What.StartsWith("check:", StringComparison.Ordinal) && u.Why.Length > 0) == 3, Test);
        var applied = await _cluster.ApplyAsync(1, Text("2"), Test);
        Assert.True(applied.Exit == 0, applied.Errors);
        await _cluster.UntilAsync(1, "app1 runs", s => s.Slots.All(l => l.IsRunning), Test);
        var shown = new Dictionary<string, string>(StringComparer.Ordinal) { ["apply"] = applied.Output + applied.Errors };

        foreach (var command in (string[])["status", "status --json", "status --check", "why app1", "events tail -n 100", "alerts list", "audit"])
            Add(command, await _cluster.RunAsync(1, command.Split(' '), Test));
        foreach (var command in (string[])["history", "check"])
            Add(command, await RunProgram.ToEndAsync(RunProgram.Drcm, ["config", command, "--config", _cluster.ConfigOf(1)], Test));
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (var route in (string[])["healthz", "readyz", "metrics", "api/v1/status", "api/v1/ownership"])
        {
            using var answer = await client.GetAsync(new Uri($"http://{_cluster.Address(1)}:{_cluster.HttpPort}/{route}"), Test);
            shown[route] = await answer.Content.ReadAsStringAsync(Test);
        }
        shown["console"] = _cluster.SaidBy(1);
        foreach (var log in Directory.GetFiles(Path.Combine(Path.GetDirectoryName(_cluster.ConfigOf(1))!, "log")))
            shown[log] = await File.ReadAllTextAsync(log, Test);

        Assert.Empty(shown.SelectMany(s => s.Value.Split('\n').Where(l => l.Contains(Marker, StringComparison.Ordinal)).Select(l => $"{s.Key}: {l}")));
        Assert.All(["apply", "events tail -n 100", "api/v1/status"], name => Assert.Contains("***", shown[name], StringComparison.Ordinal));

        void Add(string name, ProgramResult result) => shown[name] = result.Output + result.Errors;
    }

    /// <summary>The URLs have an address of this cluster's own on which nothing listens.</summary>
    private string Text(string version)
    {
        var redis = _files["redis-cli"];
        if (!File.Exists(redis)) _files.Write("redis-cli", "#!/bin/sh\necho \"refused $2\"; exit 1\n", isProgram: true);
        return _cluster.Text([1])
            .Replace(", touch ", $", echo --password={Marker}a; touch ", StringComparison.Ordinal)
            .Replace(", test -e ", $", API_TOKEN={Marker}b test -e ", StringComparison.Ordinal)
            + $"""
            [CM_CHECKS]
            login, http://ann:{Marker}c{version}@{_cluster.EndPoint(9)}/
            query, http://{_cluster.EndPoint(9)}/?token={Marker}d{version}
            redis, {redis} -a {Marker}e{version} ping
            [CM_OPTIONS]
            application:app1, with=check:login check:query check:redis
            [CM_ALERTS]
            webhook, url=http://{_cluster.EndPoint(9)}/hook/{Marker}f

            """;
    }
}
