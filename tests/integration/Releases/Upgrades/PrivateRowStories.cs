using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Upgrades;

/// <summary>What an ordinary user can read in the run directory, while the daemon is replaced.</summary>
[Calm]
public sealed class PrivateRowStories(EarlierReleases releases) : IDisposable
{
    private const string Password = "Horse-Battery-7";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly LoopbackCluster _cluster = new();
    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string Run => Path.Combine(Path.GetDirectoryName(_cluster.ConfigOf(1))!, "run");

    public void Dispose()
    {
        _cluster.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task UpgradeAndDowngrade_RowHasAPassword_OnlyTheRowsBecomePrivateAndJobsOfUsersRun()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root to run a program as another user");
        var old = await releases.DaemonAsync("1fe58019");
        // A line with a job would have the path of the daemon, which differs between the releases only in this test.
        var (template, actions) = (_files.Write("apps", "MAILTO=ops\n"), _files["actions"]);
        var text =
            _cluster
                .Text([1, 2, 3], node => node == 1 ? "node_crontabs = apps\n" : "")
                .Replace(
                    "app1.$DRCM_NODE, ",
                    $"app1.$DRCM_NODE; echo $DRCM_ACTION --password={Password} >>{actions}, ",
                    StringComparison.Ordinal
                )
            + $"[CM_CRONTABS]\napps, {template}, {_files.Make("cron.d")}, {ResourceScripts.PathOf("crontab.sh")}\n";
        File.SetUnixFileMode(template, OwnerOnly);
        foreach (var node in new[] { 1, 2, 3 })
            _cluster.Start(node, text, old);
        var before = await _cluster.UntilAtHomeAsync(1, [1, 2, 3], Test);
        var token = before.Slots.Single(slot => slot.Kind == "cron").Token;
        File.SetUnixFileMode(Path.GetDirectoryName(Run)!, (UnixFileMode)0b111_001_001);
        var program = CopyPrograms();
        Assert.Contains(Password, PublicText(), StringComparison.Ordinal);
        await RunJobAsync(program, token);

        await ReplaceAsync(text, null, before);
        await RunJobAsync(program, token);
        Assert.DoesNotContain(Password, PublicText(), StringComparison.Ordinal);
        await Wait.UntilAsync(() => File.GetUnixFileMode(_files["cron.d/apps"]) == OwnerOnly, Test);

        await ReplaceAsync(text, old, before);
        await RunJobAsync(program, token);
        Assert.Equal([$"start --password={Password}"], await File.ReadAllLinesAsync(actions, Test));
    }

    /// <summary>Other users may be unable to enter this clone.</summary>
    private string CopyPrograms()
    {
        File.SetUnixFileMode(_files.Root, (UnixFileMode)0b111_001_001);
        var folder = Path.GetDirectoryName(TestPrograms.Daemon)!;
        var copy = _files.Make("programs");
        foreach (var file in Directory.GetFiles(folder))
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        return Path.Combine(copy, "drcmd");
    }

    /// <summary>Replaces the daemon of n1 without a handover, and waits until the new one has adopted the application.
    /// </summary>
    private async Task ReplaceAsync(string text, string? program, ClusterStatus before)
    {
        var former = (await _cluster.UntilAsync(1, "n1 answers", _ => true, Test)).Nodes[0].Incarnation;
        _cluster.Kill(1);
        _cluster.Start(1, text, program);
        var after = await _cluster.UntilAsync(
            1,
            "all run under the new daemon",
            s =>
                s.Nodes[0].Incarnation > former
                && s.Slots.All(slot => slot.IsRunning)
                && s.Cluster.LeaseRemainingMs > 0,
            Test
        );
        Assert.Equal(before.Slots.Select(slot => slot.Token), after.Slots.Select(slot => slot.Token));
    }

    /// <summary>With <c>--missed</c>, a job also runs in the minute of its installation, and prints why it may not run.
    /// </summary>
    private async Task RunJobAsync(string program, long token)
    {
        string[] account = ["--reuid=65534", "--regid=65534", "--clear-groups", "env", "-u", "TMPDIR", "SHELL=/bin/sh"];
        string[] job = [program, "cron-exec", "--missed", Run, "cron:apps", "--", "echo $DRCM_TOKEN"];
        var result = await RunProgram.ToEndAsync("setpriv", [.. account, .. job], Test);
        Assert.Equal($"{token}\n", result.Output + result.Errors);
    }

    /// <summary>The words of all files in the run directory that others may read, with base64 decoded.</summary>
    private string PublicText() =>
        string.Join(
            ' ',
            from file in new DirectoryInfo(Run).GetFiles("*", SearchOption.AllDirectories)
            where file.Length > 0 && file.UnixFileMode.HasFlag(UnixFileMode.OtherRead)
            from word in BestEffort.Read(() => File.ReadAllText(file.FullName), "").Split(' ', '\n')
            select System.Buffers.Text.Base64.IsValid(word)
                ? word + Encoding.UTF8.GetString(Convert.FromBase64String(word))
                : word
        );
}
