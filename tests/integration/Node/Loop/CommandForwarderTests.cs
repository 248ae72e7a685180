using System.Text.Json;
using Drcm.Consensus;
using Drcm.Consensus.Transport;
using Drcm.Node.Loop;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>A command on a follower, in virtual time. The leader answers before the follower has the entry.</summary>
public sealed class CommandForwarderTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task RunAsync_EntryArrivesLateOrNever_AnswersWhenItIsAppliedOrTimeIsUp(bool isLogCut)
    {
        await using var cluster = new VirtualCluster();
        cluster.Start();
        cluster.IsLogCut = isLogCut;
        var world = new World(cluster);
        await using var log = new RefusingLog { Leadership = new Leadership(1, VirtualCluster.Leader.Value, false) };
        var forwarder = new CommandForwarder(VirtualCluster.Self.Value, log, world, cluster.Loop) { Time = world };

        var command = forwarder.RunAsync(
            "user:test",
            new MaintenanceOnRequest(),
            TestContext.Current.CancellationToken
        );
        world.Pass(VirtualCluster.Timing.KeepAliveInterval);

        Assert.Equal(CommandOutcome.Committed, (await command)?.Outcome);
        Assert.Equal(!isLogCut, cluster.Loop.State.InMaintenance);
    }

    /// <summary>The leader's end of the request, and a clock whose timers let the cluster run.</summary>
    private sealed class World(VirtualCluster cluster) : TimeProvider, IPeerRequests
    {
        private static readonly TimeSpan EntryDelay = TimeSpan.FromMilliseconds(100);

        private readonly Lock _lock = new();

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => cluster.Time.Now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Pass(dueTime);
            return System.CreateTimer(callback, state, TimeSpan.Zero, period);
        }

        public void Pass(TimeSpan time)
        {
            lock (_lock)
                cluster.Run(time);
        }

        public ValueTask<ReadOnlyMemory<byte>> AskAsync(
            string member,
            byte kind,
            ReadOnlyMemory<byte> request,
            CancellationToken cancellationToken
        )
        {
            lock (_lock)
            {
                var entry = new EventBatch(cluster.Time.Wall, "user:test", [new(new MaintenanceEntered(), "asked")]);
                cluster.Time.After(EntryDelay, () => cluster.Append(entry));
                var answer = new CommandAnswer(CommandOutcome.Committed, cluster.State.Version.Value + 1, []);
                return new(JsonSerializer.SerializeToUtf8Bytes(answer, ControlJson.Default.CommandAnswer));
            }
        }

        public void Serve(byte kind, Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler) { }
    }
}
