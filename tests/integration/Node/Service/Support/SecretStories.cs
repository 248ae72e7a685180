using System.IO.Compression;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Service.Alerts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Support;

/// <summary>No password leaves cm.cfg, and no output of a script is on the HTTP port.</summary>
[Calm]
public sealed class SecretStories : IAsyncDisposable
{
    private const string Marker = "Mark3r";
    private const string Events = "api/v1/events?last=1000&follow=0";

    /// <summary>A word that only the scripts print.</summary>
    private const string Output = "Outp4t";

    private static readonly string[] Routes =
    [
        "healthz",
        "healthz?format=json",
        "readyz",
        "metrics",
        "api/v1/status",
        "api/v1/ownership",
        "api/v1/forecast?fail=n1",
        Events,
    ];

    private readonly LoopbackCluster _cluster = new() { HttpPort = FreePort.Next() };
    private readonly TemporaryDirectory _files = new();
    private readonly SmtpListener _relay = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        _files.Dispose();
        await _relay.DisposeAsync();
    }

    [Fact]
    public async Task Secrets_InEveryPlaceOfTheFile_AreInNoOutputRouteMailOrLog()
    {
        _cluster.Start(1, Text(""));
        await _cluster.UntilAsync(
            1,
            "the checks are bad",
            s => s.Unfit.Count(u => u.What.StartsWith("check:", StringComparison.Ordinal) && u.Why.Length > 0) == 3,
            Test
        );
        var applied = await _cluster.ApplyAsync(1, Text("2"), Test);
        Assert.True(applied.Exit == 0, applied.Errors);
        await _cluster.UntilAsync(
            1,
            "app1 runs, and the others have failed",
            s => s.Slots.All(l => l.Nickname == "app1" ? l.IsRunning : !l.Failures.IsEmpty),
            Test
        );
        await Wait.UntilAsync(() => _relay.Mails.Any(m => m.Data.Contains("refused", StringComparison.Ordinal)), Test);
        var shown = await OutputsAsync();
        shown["apply"] = applied.Output + applied.Errors;
        shown["mails"] = string.Concat(_relay.Mails.Select(m => m.Data));
        shown["console"] = _cluster.SaidBy(1);
        foreach (var log in Directory.GetFiles(Logs))
            shown[log] = await File.ReadAllTextAsync(log, Test);

        Assert.Empty(
            shown.SelectMany(s =>
                s.Value.Split('\n')
                    .Where(l => l.Contains(Marker, StringComparison.Ordinal))
                    .Select(l => $"{s.Key}: {l}")
            )
        );
        Assert.Contains("refused --token ***", shown["logs queue"], StringComparison.Ordinal);
        Assert.All(["apply", "history", "diff", "events tail -n 100", "api/v1/status", "mails", "report"], name =>
            Assert.Contains("***", shown[name], StringComparison.Ordinal)
        );
        Assert.All(["status --json", "events tail -n 100"], name =>
            Assert.Contains(Output, shown[name], StringComparison.Ordinal)
        );
        Assert.All(Routes, route => Assert.DoesNotContain(Output, shown[route], StringComparison.Ordinal));
        Assert.All(["api/v1/status", Events], route =>
            Assert.Matches(@"exit 127 after [\d.]+ m?s \[output not shown]", shown[route])
        );
    }

    private string Logs => Path.Combine(Path.GetDirectoryName(_cluster.ConfigOf(1))!, "log");

    /// <summary>What commands and routes show.</summary>
    private async Task<Dictionary<string, string>> OutputsAsync()
    {
        var shown = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (
            var command in (string[])
                [
                    "status",
                    "status --json",
                    "status --check",
                    "why app1",
                    "why service:queue",
                    "why filesystem:share",
                    "why n1",
                    "logs queue",
                    "simulate --each",
                    "events tail -n 100",
                    "alerts list",
                    "audit",
                ]
        )
            Add(command, await _cluster.RunAsync(1, command.Split(' '), Test));
        foreach (var command in (string[])["history", "check"])
            Add(command, await ConfigAsync(command));
        var first = Directory.GetFiles(Path.Combine(_cluster.SpoolOf(1), "configurations")).Min(StringComparer.Ordinal);
        Add("diff", await ConfigAsync("diff", Path.GetFileNameWithoutExtension(first)!.TrimStart('0')));
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (var route in Routes)
        {
            using var answer = await client.GetAsync(
                new Uri($"http://{_cluster.Address(1)}:{_cluster.HttpPort}/{route}"),
                Test
            );
            shown[route] = await answer.Content.ReadAsStringAsync(Test);
        }
        _ = await RunCommand.ToEndAsync(
            [
                "report",
                _files["report.tar.gz"],
                "--config",
                _cluster.ConfigOf(1),
                "--node",
                "n1",
                "--log-dir",
                Logs,
                "--spool-dir",
                _cluster.SpoolOf(1),
            ],
            Test
        );
        using var report = new StreamReader(
            new GZipStream(File.OpenRead(_files["report.tar.gz"]), CompressionMode.Decompress),
            Encoding.Latin1
        );
        shown["report"] = await report.ReadToEndAsync(Test);
        return shown;

        void Add(string name, ProgramResult result) => shown[name] = result.Output + result.Errors;
    }

    /// <summary>The daemon gets its spool from an option, and these commands read it from the file.</summary>
    private async Task<ProgramResult> ConfigAsync(params string[] words)
    {
        var text = (await File.ReadAllTextAsync(_cluster.ConfigOf(1), Test)).Replace(
            "[CM_SERVER]",
            $"[CM_SERVER]\nspool_dir = {_cluster.SpoolOf(1)}",
            StringComparison.Ordinal
        );
        string[] arguments = ["config", .. words, "--config", _files.Write("cm.cfg", text)];
        return await RunCommand.ToEndAsync(arguments, Test);
    }

    /// <summary>The URLs have an address of this cluster's own on which nothing listens.</summary>
    private string Text(string version)
    {
        var (redis, refuses) = (
            Script("redis-cli", $"echo \"{Output} refused $2\"; exit 1"),
            Script("refuses", $"case \"$*\" in *stop) exit 0 ;; esac; echo \"{Output} refused $*\"; exit 127")
        );
        return _cluster
                .Text([1], _ =>
                    $"node_services = queue\nnode_filesystems = share\nfence = {refuses}, ip=board, "
                    + $"password={Marker}g{version}\n"
                )
                .Replace(", touch ", $", echo --password={Marker}a; touch ", StringComparison.Ordinal)
                .Replace(", test -e ", $", API_TOKEN={Marker}b test -e ", StringComparison.Ordinal)
            + $"""
                [CM_SERVICES]
                queue, queue, {refuses} --token {Marker}h
                [CM_FILESYSTEMS]
                share, smb://ann:{Marker}i@files.example.com/share, {_files[
                    "share"
                ]}, {refuses} --options password={Marker}j
                [CM_CHECKS]
                login, http://ann:{Marker}c{version}@{_cluster.EndPoint(9)}/
                query, http://{_cluster.EndPoint(9)}/?token={Marker}d{version}
                redis, {redis} -a {Marker}e{version} ping
                [CM_OPTIONS]
                application:app1, with=check:login check:query check:redis
                [CM_ALERTS]
                webhook, url=http://{_cluster.EndPoint(9)}/hook/{Marker}f
                mail, to=ops@example.com, relay={_relay.Endpoint}

                """;
    }

    private string Script(string name, string body) =>
        File.Exists(_files[name]) ? _files[name] : _files.Write(name, $"#!/bin/sh\n{body}\n", isProgram: true);
}
