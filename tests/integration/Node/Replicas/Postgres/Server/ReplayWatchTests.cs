using System.Diagnostics;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Drcm.TestHosts;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

/// <summary>A recovery that gets hardly any processor time. A shell stands in for the server, and time is virtual.
/// </summary>
public sealed class ReplayWatchTests : IDisposable
{
    private const int SegmentBytes = 1 << 20;
    private const string Second = "000000010000000000000002";

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("drcm-replay-");
    private readonly SemaphoreSlim _waits = new(0);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private DatabaseFiles Files => new(_data.FullName, "", "", 15, FileOwner.Of(_data.FullName), "");

    public void Dispose()
    {
        _data.Delete(recursive: true);
        _waits.Dispose();
    }

    [Fact]
    public void From_SomeSegmentsWaitToBeUsedAgain_CountsOnlyThoseWithWal()
    {
        WriteSegments(1, 2, 3, 4, 1, 0);

        Assert.Equal(3 * SegmentBytes, new RemainingWal(Files).From(Second));
    }

    [Theory]
    [InlineData(0, 0, SegmentBytes)]
    [InlineData(100, 200, SegmentBytes)]
    [InlineData(100, 100, 0)]
    public async Task See_StartupProcessReads_CountsUnlessItsPositionStands(long before, long after, long left)
    {
        WriteSegments(1, 2);
        var clock = new FakeTimeProvider();
        using var server = StartServer($"exec 3<pg_wal/{Second}");
        _ = await server.StandardOutput.ReadLineAsync(Test);
        var remaining = new RemainingWal(Files with { Time = clock });

        foreach (var replayed in (long[])[before, before, after])
        {
            await server.StandardInput.WriteLineAsync();
            _ = await server.StandardOutput.ReadLineAsync(Test);
            remaining.See(mayRecover: true, replayed);
            clock.Advance(TimeSpan.FromSeconds(1));
        }
        server.Kill();

        Assert.Equal(left, remaining.Bytes);
    }

    [Theory]
    [InlineData($"exec 3<pg_wal/{Second}", false)]
    [InlineData("exec 3</dev/null", true)]
    public async Task RunAsync_StartupProcessReads_HangsOnlyWithoutAnOpenSegment(string opening, bool hangs)
    {
        const int polls = 10;
        WriteSegments(1, 2);
        var clock = new WatchedClock(_waits);
        using var server = StartServer(opening);
        _ = await server.StandardOutput.ReadLineAsync(Test);
        var state = new ReplicaStateFile($"{Files.Data}/state", new NodeId("n1"));
        var context = new ReplicaContext("shop", Files with { Time = clock }, state, _ => null!, default, _ => { })
        {
            HungAfter = () => TimeSpan.FromSeconds(polls + 1),
        };
        var (watch, work) = (new HangWatch(context, new MaintenanceHold()), new TaskCompletionSource());
        var watched = watch.RunAsync(_ => work.Task, Test);
        Assert.True(await _waits.WaitAsync(Wait.Limit, Test));

        var seemedHung = false;
        for (var poll = 0; poll < polls; poll++)
        {
            await server.StandardInput.WriteLineAsync();
            _ = await server.StandardOutput.ReadLineAsync(Test);
            clock.Advance(TimeSpan.FromSeconds(1));
            Assert.True(await _waits.WaitAsync(Wait.Limit, Test));
            seemedHung |= watch.Problem is not null;
        }
        work.SetResult();
        server.Kill();

        Assert.Null(await watched);
        Assert.Equal(hangs, seemedHung);
    }

    private Process StartServer(string opening)
    {
        var script = $"""
            printf postgres >/proc/$$/comm
            printf '%s\n' $$ . 0 5432 /none '' '' ready >postmaster.pid
            {opening}
            while echo; read -r; do :; done
            """;
        return Process.Start(
            new ProcessStartInfo("bash", ["-c", script, "postgres: startup", $"config_file={Files.OwnSettings}"])
            {
                UseShellExecute = false,
                WorkingDirectory = Files.Data,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            }
        )!;
    }

    /// <param name="contents">For each file, the number of the segment whose WAL it has.</param>
    private void WriteSegments(params long[] contents)
    {
        Directory.CreateDirectory(Files.Wal);
        foreach (var (index, content) in contents.Index())
        {
            var bytes = new byte[SegmentBytes];
            BitConverter.GetBytes(content * SegmentBytes).CopyTo(bytes, 8);
            File.WriteAllBytes($"{Files.Wal}/{Second[..^1]}{index + 1}", bytes);
        }
    }

    private sealed class WatchedClock(SemaphoreSlim waits) : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            waits.Release();
            return timer;
        }
    }
}
