using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Directories.Sending;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>Lists whose names a daemon finds in the spool of feature level 5.</summary>
public sealed class InheritedListTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("etc/cron.d/sync", true)]
    [InlineData("var/spool/cron/crontabs/USER", true)]
    [InlineData("etc/cron.d/sync.disabled", false)]
    public async Task Learn_CrontabIsInstalledLater_RunsTheJobOnce(string crontab, bool isRun)
    {
        var (spool, ran, user) = (_directory.Make("copies"), _directory["ran"], Environment.UserName);
        foreach (var file in (string[])["list-www", "list-known", "script-known"])
            await File.WriteAllTextAsync(Path.Combine(spool, file), "");
        var logs = new ResourceLogs(ResourceLogsTests.Settings(_directory.Root), TimeProvider.System);
        var tools = new PushTools(new NodeId("a"), () => spool, new(_directory.Root, isSameBoot: false), logs);
        var scripts = new ListScripts(_directory.Root, spool, tools) { Jobs = new(_directory.Root) };
        await scripts.LearnAsync(TimeSpan.FromMinutes(1));

        var (path, column) = (_directory[crontab.Replace("USER", user)], crontab.Contains("USER") ? "" : user);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllLinesAsync(
            path,
            [
                $"# * * * * * {column} echo /sync_www.sh retired >>{ran}",
                $"* * * * * {column} echo /sync_known.sh >>{ran}",
                $"*/5 * * * * {column} echo /sync_www.sh >>{ran}",
            ]
        );
        await scripts.LearnAsync(TimeSpan.FromMinutes(1));
        await scripts.LearnAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(isRun ? ["/sync_www.sh"] : [], File.Exists(ran) ? await File.ReadAllLinesAsync(ran) : []);
    }
}
