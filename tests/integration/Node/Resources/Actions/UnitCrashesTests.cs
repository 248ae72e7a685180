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
