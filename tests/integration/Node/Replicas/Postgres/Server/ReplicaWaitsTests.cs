using System.Threading.Channels;
using Drcm.Node.Replicas.Databases;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

/// <summary>The waits of a replica, and the problems that they end in. Time is virtual, and no server runs.</summary>
public sealed class ReplicaWaitsTests : IDisposable
{
    private static readonly NodeId Self = new("n2");

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("drcm-waits-");
    private readonly WatchedClock _clock = new();

    public void Dispose() => _root.Delete(recursive: true);

    [Theory]
    [InlineData(false, new[] { 0.5, 0.5, 0.5 })]
    [InlineData(true, new[] { 1.0, 2, 4, 8, 16, 32, 64, 120, 120 })]
    public async Task Take_OrderKeepsFailing_BacksOffOnlyAfterCostlyErrors(bool isCostly, double[] pauses)
    {
        var data = _root.CreateSubdirectory("data").FullName;
        var files = new DatabaseFiles(data, "", "", 15, FileOwner.Of(data), "") { Time = _clock };
        await using var driver = new PostgresDriver(
            new ReplicaContext(
                "shop",
                files,
                new ReplicaStateFile(Path.Combine(_root.FullName, "shop"), Self),
                _ => throw new DatabaseException("no primary") { IsCostly = isCostly },
                TimeSpan.FromSeconds(3),
                _ => { }
            )
        );

        driver.Take(new Follow(new LogIndex(1), new NodeId("n1")));

        foreach (var seconds in pauses)
        {
            Assert.Equal(TimeSpan.FromSeconds(seconds), await _clock.NextWaitAsync());
            Assert.Equal(new ReplicaProblem(ProblemEffects.HindersOrder, "no primary"), Assert.Single(driver.Problems));
            _clock.Advance(TimeSpan.FromSeconds(seconds));
        }
    }

    [Fact]
    public async Task Problem_ServerIsNotFound_IsShownOnlyAfterItHasLasted()
    {
        var row = new PostgresDefinition { Id = new ResourceId(ResourceKind.Postgres, "shop"), Cluster = "15/main" };
        var servers = new PostgresServers((_, _) => throw new DatabaseException("no cluster"));
        await using var replica = new LocalReplica(
            Self,
            row,
            null,
            isMaintained: false,
            servers,
            () => { },
            _ => { },
            new SwitchoverHooks(Self, _clock, _ => { }),
            time: _clock
        );

        var wait = await _clock.NextWaitAsync();
        while (_clock.GetUtcNow() - _clock.Start < LastingProblem.Timeout)
        {
            Assert.Null(replica.Problem);
            _clock.Advance(wait);
            wait = await _clock.NextWaitAsync();
        }

        Assert.Equal(("no cluster", TimeSpan.FromSeconds(1)), (replica.Problem, wait));
    }

    /// <summary>A virtual clock that tells the test when the code has begun to wait, and for how long.</summary>
    private sealed class WatchedClock : FakeTimeProvider
    {
        private readonly Channel<TimeSpan> _waits = Channel.CreateUnbounded<TimeSpan>();

        public Task<TimeSpan> NextWaitAsync() =>
            _waits
                .Reader.ReadAsync(TestContext.Current.CancellationToken)
                .AsTask()
                .WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            _ = _waits.Writer.TryWrite(dueTime);
            return timer;
        }
    }
}
