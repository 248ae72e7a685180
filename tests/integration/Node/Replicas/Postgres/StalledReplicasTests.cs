using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

public sealed class StalledReplicasTests
{
    private const long End = 1000;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(7);
    private static readonly SyncList List = SyncList.Of(["b"], 1);

    private readonly StalledReplicas _replicas = new();

    [Fact]
    public void After_StandbyIsSlowOrHasAll_IsNotStalled() =>
        Assert.All((long[])[1, 2, 3, End, End, End], flushed => Assert.Empty(Look(List, flushed)));

    /// <summary>Otherwise it would join the list again, because it takes itself for streaming.</summary>
    [Fact]
    public void After_StalledStandbyLeavesTheListAndLosesItsConnection_StaysStalledUntilItConfirms()
    {
        _ = Look(List, 1);

        Assert.Equal(["b"], Look(List, 1));
        Assert.Equal(["b"], Look(SyncList.Nobody, 1));
        Assert.Equal(["b"], Look(SyncList.Nobody, null));
        Assert.Empty(Look(SyncList.Nobody, 2));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(null, true)]
    [InlineData(2, false)]
    public void After_CopyWasMissingFromTheListAtTheFirstLook_IsStalledUntilItConfirms(int? next, bool isStalled)
    {
        _replicas.Doubt([new("b", 1), new("c", End)]);

        Assert.Equal(["b"], After(1));
        Assert.Equal(isStalled ? ["b"] : [], After(next));

        string[] After(long? position)
        {
            var flushed = new Dictionary<string, long> { ["c"] = End };
            if (position is { } connected)
                flushed["b"] = connected;
            return [.. _replicas.After(TimeSpan.Zero, Limit, SyncList.Nobody, End, flushed)];
        }
    }

    [Theory]
    [InlineData(1, 6400, false)]
    [InlineData(1, 6500, true)]
    [InlineData(End, 6900, false)]
    [InlineData(End, 7000, true)]
    public void After_ReplicaStopsBetweenTwoPolls_CountsFromTheMiddleUnlessItHadAll(long at, int ms, bool isStalled)
    {
        var flushed = new Dictionary<string, long> { ["b"] = at };
        _ = _replicas.After(TimeSpan.FromSeconds(1), Limit, List, End, flushed);

        var stalled = _replicas.After(TimeSpan.FromMilliseconds(ms), Limit, List, End + 1, flushed);

        Assert.Equal(isStalled, !stalled.IsEmpty);
    }

    [Fact]
    public void After_StalledCopyNeverReturns_IsForgotten()
    {
        Assert.Equal(["b"], Look(List, null));

        Assert.Contains(Enumerable.Range(0, 100), _ => Look(SyncList.Nobody, null).Length == 0);
    }

    /// <summary>WAL may have been written just before a look. A replica that is late again and again stays
    /// so.</summary>
    [Fact]
    public void Late_LookEverySecond_NamesAStandbyThatHasWaitedOverTwoSeconds()
    {
        var late = string.Concat(
            "1122233334444567899".Select(position =>
            {
                _ = _replicas.After(
                    TimeSpan.FromSeconds(1),
                    Limit,
                    List,
                    End,
                    new Dictionary<string, long> { ["b"] = position }
                );
                return _replicas.Late.IsEmpty ? '-' : 'b';
            })
        );

        Assert.Equal("--------bbbbbbbbb--", late);
    }

    private string[] Look(SyncList list, long? flushed) =>
        [
            .. _replicas.After(
                Limit,
                Limit,
                list,
                End,
                flushed is { } position ? new Dictionary<string, long> { ["b"] = position } : []
            ),
        ];
}
