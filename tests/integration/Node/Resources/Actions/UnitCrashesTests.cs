using Drcm.Node.Resources.Actions;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

public sealed class UnitCrashesTests
{
    private const string Crash = $"{UnitCrashes.Failed} {UnitCrashes.Restarted}";

    private static readonly ResourceId Web = new(ResourceKind.Service, "web");

    [Theory]
    [InlineData(Crash, Crash, 1)]
    [InlineData("", Crash, 1)]
    [InlineData(UnitCrashes.Restarted, UnitCrashes.Restarted, 0)]
    [InlineData(UnitCrashes.Failed, UnitCrashes.Failed, 0)]
    public async Task HasCrashed_RunHasEnded_OnlyARestartAfterAFailureCountsOnce(string first, string later, int count)
    {
        var journal = new Queue<string>([first, later]);
        var crashes = new UnitCrashes(
            (words, _) =>
            {
                Assert.Contains("INVOCATION_ID=old", words, StringComparer.Ordinal);
                return Task.FromResult(journal.Dequeue());
            }
        );
        crashes.Follow(Web, ["old"]);
        crashes.Follow(Web, ["new"]);

        var found = 0;
        for (var monitor = 0; monitor < 4; monitor++)
            found += await crashes.HasCrashedAsync(Web, TestContext.Current.CancellationToken) ? 1 : 0;

        Assert.Equal(count, found);
    }

    /// <summary>The lines are those of systemd 252, without times and cursors.</summary>
    [Theory]
    [InlineData("timeout", 143, false)]
    [InlineData("exit-code", 16, false)]
    [InlineData("exit-code", 1, true)]
    [InlineData("exit-code", 160, true)]
    [InlineData("signal", 16, true)]
    [InlineData("watchdog", 6, true)]
    [InlineData("oom-kill", 9, true)]
    public async Task HasCrashed_SystemdCallsTheEndAFailure_APlannedOneIsNoCrash(
        string result,
        int status,
        bool isCrash
    )
    {
        var journal = $$"""
            {"EXIT_STATUS":"{{status}}","MESSAGE_ID":"{{UnitCrashes.Exited}}"}
            {"UNIT_RESULT":"{{result}}","MESSAGE_ID":"{{UnitCrashes.Failed}}"}
            {"MESSAGE_ID":"{{UnitCrashes.Restarted}}"}
            """;
        var crashes = new UnitCrashes((_, _) => Task.FromResult(journal));
        crashes.Follow(Web, ["old"]);
        crashes.Follow(Web, ["new"], restartCodes: ["16", "75", "PIPE"]);

        Assert.Equal(isCrash, await crashes.HasCrashedAsync(Web, TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData(UnitCrashes.Failed, true)]
    [InlineData("", false)]
    public async Task HasCrashed_JournalStoresOnlyWarnings_TheUnitShowsTheRestart(string journal, bool hasCrashed)
    {
        var crashes = new UnitCrashes((_, _) => Task.FromResult(journal));
        crashes.Follow(Web, ["old"]);
        crashes.Follow(Web, ["new"], isRestarted: true);

        Assert.Equal(hasCrashed, await crashes.HasCrashedAsync(Web, TestContext.Current.CancellationToken));
    }
}
