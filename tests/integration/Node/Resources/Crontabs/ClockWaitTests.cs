using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Crontabs;
using Drcm.StateMachine.Configuration.Model;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Crontabs;

/// <summary>A host has just booted, and its clock is not synchronised.</summary>
public sealed class ClockWaitTests : IDisposable
{
    private readonly CronHost _host = new();
    private readonly BootedHost _clock = new();
    private readonly CrontabDefinition _crontab;

    public ClockWaitTests() => _crontab = _host.Crontab("0 * * * * root a\n");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _host.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_TimeDaemonRuns_WaitsForTheClockOrTheLimit(bool isAnswered)
    {
        var start = ActAsync(ScriptAction.Start, Test);
        Assert.False(start.IsCompleted || File.Exists(_crontab.InstalledFile));

        if (isAnswered)
            _clock.IsSet = true;
        else
            _clock.SinceBoot = ClockWait.UptimeMax;

        Assert.Equal(WorkStep.Done, await start);
        Assert.True(File.Exists(_crontab.InstalledFile));
    }

    [Fact]
    public void Start_NoTimeDaemon_DoesNotWait()
    {
        _clock.HasDaemon = false;

        Assert.True(ActAsync(ScriptAction.Start, Test).IsCompleted && File.Exists(_crontab.InstalledFile));
    }

    [Fact]
    public async Task Start_EndedWhileItWaits_InstallsNothingAndTheStopDoesNotWait()
    {
        using var killed = new CancellationTokenSource();
        var start = ActAsync(ScriptAction.Start, killed.Token);

        await killed.CancelAsync();

        Assert.NotNull((await start).Problem);
        Assert.False(File.Exists(_crontab.InstalledFile));
        Assert.True(ActAsync(ScriptAction.Stop, Test).IsCompleted);
    }

    private Task<WorkStep> ActAsync(ScriptAction action, CancellationToken cancellationToken) =>
        new CrontabWork(_crontab, _host.Place(), _clock).ActAsync(action, CronHost.Token, cancellationToken);

    private sealed class BootedHost : ClockWait
    {
        public TimeSpan SinceBoot { get; set; }

        public bool IsSet { get; set; }

        public bool HasDaemon { get; set; } = true;

        protected override TimeSpan Uptime => SinceBoot;

        protected override bool IsSynchronised => IsSet;

        protected override bool HasTimeDaemon => HasDaemon;
    }
}
