using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Crontabs;

/// <summary>The stop of a crontab whose disk does not let its file go.</summary>
public sealed class CrontabRemovalTests : IDisposable
{
    private readonly CronHost _host = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _host.Dispose();

    /// <summary>Not even root can delete a directory as a file.</summary>
    [Fact]
    public async Task Stop_RemovalFails_SucceedsAndTriesAgain()
    {
        var (crontab, place) = (_host.Crontab("0 * * * * root a\n"), _host.Place());
        place.Start(crontab, CronHost.Token);
        Directory.CreateDirectory(crontab.HiddenFile);

        Assert.Equal(WorkStep.Done, await place.WithdrawAsync(crontab));

        Assert.True(place.Removals.IsPending(crontab.Id));
        Assert.Equal(ProbeState.Absent, place.Probe(crontab).State);
        Directory.Delete(crontab.HiddenFile);
        await Wait.UntilAsync(() => !place.Removals.IsPending(crontab.Id), Test);
    }

    [Fact]
    public async Task Start_RemovalHangs_WaitsForIt()
    {
        var (removals, id) = (new CrontabRemovals(), new ResourceId(ResourceKind.Cron, "jobs"));
        using var disk = new ManualResetEventSlim();

        Assert.False(await removals.RemoveAsync(id, () => disk.Wait(Timeout.Infinite, Test)));

        var start = removals.EndAsync(id, Test);
        Assert.False(start.IsCompleted);
        disk.Set();
        Assert.True(await start);
    }
}
