using Drcm.Integration.Tests.Releases.Upgrades;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;
using static Drcm.Integration.Tests.Stories.Contract.Operation;

namespace Drcm.Integration.Tests.Stories.Contract;

/// <summary>Each kind of resource obeys each operation, as <see cref="ContractTable"/> says. A story is one
/// cluster.</summary>
public sealed class ContractStories(EarlierReleases releases)
{
    private static readonly Operation[] Commands =
    [
        Restart,
        Stop,
        Start,
        Move,
        CancelMove,
        Standby,
        Activate,
        Maintenance,
        EndMaintenance,
    ];
    private static readonly Operation[] Changes =
    [
        ChangeRow,
        Rollback,
        StopDaemon,
        StartDaemon,
        Shutdown,
        StartDaemon,
        RemoveNode,
        RemoveRow,
    ];
    private static readonly Operation[] Upgrading = [Upgrade, Stop, Start];
    private static readonly Operation[] Recovering = [Recover];
    private static readonly Operation[] OfPair = [Stop, Start, TwoNodes];

    internal static IEnumerable<Operation> Covered => [.. Commands, .. Changes, .. Upgrading, .. Recovering, .. OfPair];

    [Calm]
    [Fact]
    public Task Commands_OnEachKind_HostsShowWhatTheTableSays() =>
        ContractCluster.RunAsync(Commands, ClusterTiming.Calm);

    [Calm]
    [Fact]
    public Task ChangesOfRowsAndNodes_OnEachKind_HostsShowWhatTheTableSays() =>
        ContractCluster.RunAsync(Changes, ClusterTiming.Calm);

    [Calm]
    [Full]
    [Theory]
    [InlineData(EarlierReleases.Third)]
    [InlineData(EarlierReleases.Fourth)]
    [InlineData(EarlierReleases.Fifth)]
    public async Task Upgrade_FromAnEarlierRelease_HostsShowWhatTheTableSays(string release) =>
        await ContractCluster.RunAsync(Upgrading, ClusterTiming.Calm, program: await releases.DaemonAsync(release));

    [Timed]
    [Full]
    [Fact]
    public Task Recovery_TwoOfThreeHostsAreLost_HostsShowWhatTheTableSays() =>
        ContractCluster.RunAsync(Recovering, ClusterTiming.Story);

    [Timed]
    [Full]
    [Fact]
    public Task TwoNodes_HomeLosesItsPower_HostsShowWhatTheTableSays() =>
        ContractCluster.RunAsync(OfPair, ClusterTiming.Story, nodes: 2);
}
