using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Releases.Upgrades;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.History.AuditTool;
using Drcm.Node.Service.Support;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Support;

/// <summary><c>drcm report</c> with real daemons, and the commands that read its archive.</summary>
[Calm]
public sealed class ReportStories(EarlierReleases releases) : IDisposable
{
    private const string FormerPassword = "Old-b0ard pass";
    private const string Password = "N3w-board!";
    private const string Token = "xoxT0k3nOfHook";
    private const string Signing = "whsec_c2lnbmluZy1rZXk";
    private const string Parameter = "Db5ecret";

    private readonly LoopbackCluster _cluster = new();
    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _files.Dispose();
    }

    /// <summary>A start script prints every secret without its name, and fails. So they are in logs, state and
    /// history.</summary>
    [Fact]
    public async Task Report_SecretsEverywhereThenNodesAreLost_HasNoSecretAndCanBeRead()
    {
        foreach (var node in (int[])[1, 2, 3])
            _cluster.Prepare(node, Text(FormerPassword));
        var key = await File.ReadAllBytesAsync(In(1, ".auth/authkey"), Test);
        string[] secrets =
        [
            FormerPassword,
            Password,
            Token,
            Signing,
            Parameter,
            _cluster.KeyHash,
            Convert.ToHexStringLower(key)[..64],
            Convert.ToBase64String(key)[..64],
        ];
        _files.Write("secrets", $"{string.Join(' ', secrets)}\n");
        foreach (var node in (int[])[1, 2, 3])
            _cluster.Start(node, "");
        await _cluster.UntilAsync(
            1,
            "leaky has moved",
            s => s.Slots.Any(l => l is { Nickname: "leaky", Owner: "n2", IsRunning: true }),
            Test
        );
        var apply = new ConfigApplyRequest(Text(Password));
        var index = (await _cluster.Control(1).CommandAsync(apply, Test)).Index;
        foreach (var node in (int[])[1, 2, 3])
        {
            await _cluster.UntilAsync(
                node,
                "it has written the file and its history",
                s => s.Cluster.Applied >= index && Has(In(node, "cm.cfg"), Password) && HistoryReaches(node, index),
                Test
            );
        }
        // The log hides only the secret that is in the command of the script.
        Assert.All(secrets, secret =>
            Assert.Equal(secret != Parameter, Has(In(1, "log/application_resource.log"), secret))
        );

        var (all, files) = await ReportAsync("all.tar.gz");

        Assert.All(all.Nodes, n => Assert.Equal((ReportNode.Complete, ""), (n.Result, string.Concat(n.LeftOut))));
        foreach (
            var name in (string[])["versions.txt", "cm.cfg", "state.json", "status.json", "audit.db", "logs/drcm.log"]
        )
            Assert.All(all.Nodes, n => Assert.Contains($"nodes/{n.Node}/{name}", files.Keys));
        AssertHidden(files, [.. secrets, Encoding.Latin1.GetString(key, 0, 32)]);
        foreach (var name in (string[])["logs/application_resource.log", "audit.db", "status.json", "state.json"])
            Assert.Contains("leaked ***", files[$"nodes/n1/{name}"], StringComparison.Ordinal);
        var history = await DrcmAsync("audit", "--db", all.File, "--resource", "group:pair");
        Assert.Matches("resource.started +.*application:app3", history.Output);
        var forecast = await DrcmAsync("simulate", "--state", all.File, "--fail", "n2");
        Assert.Matches("start +application:app2 +n1", forecast.Output);

        _cluster.Kill(1);
        _cluster.Kill(3);
        var (rest, left) = await ReportAsync("rest.tar.gz");

        Assert.Equal(
            [ReportNode.FromFiles, ReportNode.Complete, ReportNode.NoAnswer],
            rest.Nodes.Select(n => n.Result)
        );
        Assert.Contains("n3: NO ANSWER: n3 at ", left["README.txt"], StringComparison.Ordinal);
        Assert.Contains("leaked ***", left["nodes/n1/state.json"], StringComparison.Ordinal);
        AssertHidden(left, secrets);
    }

    /// <summary>The log is random, so that compression does not help.</summary>
    [Fact]
    public async Task Report_OlderNodeAndHugeLog_NamesBothAndKeepsTheNewestLines()
    {
        var text = _cluster.Text([1, 2, 3]);
        _cluster.Start(1, text);
        _cluster.Start(2, text, await releases.DaemonAsync(EarlierReleases.Second));
        await _cluster.UntilAsync(2, "it listens", s => !s.Nodes.IsEmpty, Test);
        await _cluster.UntilAsync(1, "it listens", s => !s.Nodes.IsEmpty, Test);
        await using (var log = File.Create(In(1, "log/service_resource.log")))
        {
            log.Position = 1L << 30;
            var lines = Convert.ToBase64String(
                RandomNumberGenerator.GetBytes(1 << 20),
                Base64FormattingOptions.InsertLineBreaks
            );
            await log.WriteAsync(Encoding.ASCII.GetBytes($"\n{lines}\nthe newest line\n"), Test);
        }

        var (index, files) = await ReportAsync("mixed.tar.gz");

        Assert.Equal(
            [ReportNode.Complete, ReportNode.OlderRelease, ReportNode.NoAnswer],
            index.Nodes.Select(n => n.Result)
        );
        Assert.Matches("n2: ONLY ITS STATUS: it runs an older release, drcm 2", files["README.txt"]);
        Assert.Contains("nodes/n2/status.json", files.Keys);
        Assert.Contains(
            "left out: logs/service_resource.log: all but the newest 1.3 MB",
            files["README.txt"],
            StringComparison.Ordinal
        );
        Assert.EndsWith("\nthe newest line\n", files["nodes/n1/logs/service_resource.log"], StringComparison.Ordinal);

        var cut = _files["cut.tar.gz"];
        await File.WriteAllBytesAsync(cut, (await File.ReadAllBytesAsync(index.File, Test))[..1500], Test);
        var damaged = await RunCommand.ToEndAsync(["audit", "--db", cut], Test);
        Assert.Equal(1, damaged.Exit);
        Assert.Contains($"{cut} cannot be read: it is incomplete", damaged.Errors, StringComparison.Ordinal);
    }

    private static void AssertHidden(Dictionary<string, string> files, string[] secrets) =>
        Assert.Empty(
            from file in files
            from secret in secrets
            where file.Value.Contains(secret, StringComparison.Ordinal)
            select $"{file.Key} has {secret}"
        );

    private static bool Has(string path, string text) =>
        File.ReadAllText(path).Contains(text, StringComparison.Ordinal);

    private static async Task<ProgramResult> DrcmAsync(params string[] words)
    {
        var result = await RunCommand.ToEndAsync(words, Test);
        Assert.True(result.Exit == 0, result.Errors);
        return result;
    }

    private bool HistoryReaches(int node, long index)
    {
        if (!File.Exists(In(node, "spool/audit.db-wal")))
            return false;
        using var history = AuditQueries.Open(In(node, "spool/audit.db"));
        return history.Applied >= index;
    }

    private string In(int node, string name) => Path.Combine(Path.GetDirectoryName(_cluster.ConfigOf(node))!, name);

    /// <summary>The webhook has an address of this cluster's own on which nothing listens.</summary>
    private string Text(string password)
    {
        var leak = $"echo leaked $(cat {_files["secrets"]}); exit 127";
        var start = _files.Write("start", $"#!/bin/sh\n[ $DRCM_NODE != n1 ] || {{ {leak}; }}\n", isProgram: true);
        var row = $"leaky, {Me.User}:{Me.Group}, {start} --password={Parameter}, true, true";
        var agent = _files.Write("fence", "#!/bin/sh\nexit 1\n", isProgram: true);
        return _cluster
                .Text([1, 2, 3], node => node == 3 ? $"fence = {agent}, ip=board, password={password}\n" : "")
                .Replace("[CM_APPLICATIONS]\n", $"[CM_APPLICATIONS]\n{row}\n", StringComparison.Ordinal)
                .Replace("node_applications = app1\n", "node_applications = app1, leaky\n", StringComparison.Ordinal)
                .Replace(
                    "n1:app1, n3:app3",
                    "n1:app1, n1:leaky\nnode_backup_groups = n3:pair",
                    StringComparison.Ordinal
                )
                .Replace("n2:app2, n3:app3", "n2:app2", StringComparison.Ordinal)
                .Replace("node_applications = app3", "node_groups = pair", StringComparison.Ordinal)
            + "[CM_GROUPS]\npair, application:app3\n"
            + $"[CM_ALERTS]\nwebhook, url=http://{_cluster.EndPoint(9)}/hook/{Token}, "
            + $"secret_file={_files.Write("signing", $"{Signing}\n")}\n";
    }

    /// <summary>Makes a report on n1.</summary>
    /// <returns>Also each file, byte by byte; the state is decoded.</returns>
    private async Task<(ReportIndex Index, Dictionary<string, string> Files)> ReportAsync(string name)
    {
        var result = await DrcmAsync(
            "report",
            _files[name],
            "--json",
            "--config",
            _cluster.ConfigOf(1),
            "--node",
            "n1",
            "--log-dir",
            In(1, "log"),
            "--spool-dir",
            _cluster.SpoolOf(1)
        );
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        await using var tar = new TarReader(new GZipStream(File.OpenRead(_files[name]), CompressionMode.Decompress));
        while (await tar.GetNextEntryAsync(cancellationToken: Test) is { } entry)
        {
            if (entry.DataStream is not { } data)
                continue;
            var content = new byte[entry.Length];
            await data.ReadExactlyAsync(content, Test);
            if (entry.Name.EndsWith("state.json", StringComparison.Ordinal))
                content = JsonSerializer.Deserialize(content, ControlJson.Default.StateFile)!.State.ToArray();
            files[entry.Name.Split('/', 2)[1]] = Encoding.Latin1.GetString(content);
        }
        return (JsonSerializer.Deserialize(result.Output, ReportJson.Default.ReportIndex)!, files);
    }
}
