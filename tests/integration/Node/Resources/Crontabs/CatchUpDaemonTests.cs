using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Startup;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Crontabs;

/// <summary>A real daemon releases its crontab in one minute and takes it again in another. The test waits for the real
/// clock, at worst for most of a minute.</summary>
[Calm]
public sealed class CatchUpDaemonTests : IDisposable
{
    private readonly StartupDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task MissedMinute_RunsOnce_AndNotAgainWhenTheDaemonIsKilled()
    {
        var ran = _directory["ran"];
        Directory.CreateDirectory(_directory["cron.d"]);
        await File.WriteAllTextAsync(_directory["apps"], $"* * * * * {Me.User} echo x >> {ran}\n", Test);
        _directory.Write(
            $"""
            {_directory.Nodes(1)}node_crontabs = apps
            [CM_CRONTABS]
            apps, {_directory["apps"]}, {_directory["cron.d"]}, {ResourceScripts.PathOf("crontab.sh")}
            [CM_OPTIONS]
            cron:apps, catch_up=once
            """
        );
        using (var former = _directory.Start())
        {
            await former.UntilSaidAsync("resource.started", Test);
            Assert.Equal(0, await former.TerminateAsync(Test));
        }
        Assert.False(File.Exists(ran));
        var minute = TimeSpan.FromMinutes(1);
        await Task.Delay(minute - new TimeSpan(DateTimeOffset.UtcNow.Ticks % minute.Ticks), Test);

        using (var killed = _directory.Start())
        {
            await killed.UntilSaidAsync(
                "caught up on missed runs of cron:apps@node-a, 1 line once: line 1: exit 0",
                Test
            );
        }
        using var last = _directory.Start();
        // When the daemon prints this, it has applied the event of its previous incarnation.
        await last.UntilSaidAsync("node.started", Test);
        Assert.Equal(0, await last.TerminateAsync(Test));

        Assert.DoesNotContain("caught up on", last.Text, StringComparison.Ordinal);
        Assert.Equal("x\n", await File.ReadAllTextAsync(ran, Test));
    }
}
