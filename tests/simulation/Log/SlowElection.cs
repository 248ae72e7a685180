using System.Diagnostics;
using Drcm.Consensus;
using Drcm.Consensus.Engines.DotNext;

namespace Drcm.Simulation.Log;

/// <summary>One <see cref="SlowStory"/> with the default times of a daemon. It demands a leader that commits in time,
/// and then stays.</summary>
internal sealed class SlowElection(int seed, LogPlan plan) : ILogRun
{
    /// <summary>An election and the first append need five flushes in a row. Twice as many are allowed.</summary>
    private const int FlushesMax = 10;
    private const int Appends = 4;

    /// <summary>Enough for two rounds of an election.</summary>
    private static readonly TimeSpan ElectionMax = TimeSpan.FromSeconds(2.2);
    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(10);

    /// <summary>A longer pause of the process can merge the turns of two members, so a correct log is late.</summary>
    private static readonly TimeSpan ProcessPauseMax = TimeSpan.FromMilliseconds(60);

    private readonly SlowStory _story = SlowStory.Of(seed);
    private readonly Random _random = new(seed);
    private readonly List<SimMember> _members = [];
    private SimNetwork _network = null!;
    private volatile bool _hasPaused;
    private int _number;

    public History History { get; } = new();

    public bool IsInconclusive { get; private set; }

    public int MemberChanges => 0;

    private TimeSpan Limit => ElectionMax + (_story.Flush * FlushesMax);

    public async Task RunAsync()
    {
        var root = Directory.CreateTempSubdirectory("drcm-simulation-");
        var names = Enumerable.Range(0, _story.Members).Select(i => ((char)('a' + i)).ToString()).ToArray();
        _network = new(_random.Next(), names);
        _members.AddRange(
            names.Select(n => new SimMember(
                n,
                _network,
                new(new Random(_random.Next())),
                Path.Combine(root.FullName, n),
                History,
                plan.Wrap
            )
            {
                Adjust = Adjust,
            })
        );
        using var ended = new CancellationTokenSource();
        try
        {
            await Task.WhenAll(_members.Select(m => m.StartAsync()));
            var leader = await CommitAsync("at the start", LongPause);
            await WithinAsync("all read the first entry", LongPause, ReadEverywhereAsync);
            _ = WatchPausesAsync(ended.Token);
            await TellAsync(leader);
        }
        catch (TimeoutException e)
        {
            IsInconclusive = _hasPaused;
            if (!IsInconclusive)
            {
                var states = _members.Select(m => $"{m.Name}: {m.Log?.Leadership.ToString() ?? "down"}");
                History.Violate($"{_story}: {e.Message}; {string.Join("; ", states)}");
            }
        }
        finally
        {
            await ended.CancelAsync();
            _members.ForEach(m => m.End(losesPower: false));
            await Task.WhenAll(_members.Select(m => m.DisposeAsync().AsTask()));
            root.Delete(recursive: true);
        }
    }

    private DotNextLogOptions Adjust(DotNextLogOptions options) =>
        options with
        {
            Times = ElectionTimes.Default,
            Transport = o => new SimTransport(_network, o.Self, o.Times.Connect) { SilenceMemory = o.Times.Connect },
            DiskWaitMax = plan.Break == Breaks.NeverBacksOff ? TimeSpan.Zero : options.DiskWaitMax,
            Witnesses = _story.HasWitness ? new HashSet<string> { "a" } : [],
        };

    private async Task TellAsync(SimMember leader)
    {
        History.Note($"{_story}");
        switch (_story.Event)
        {
            case SlowEvent.AllBecomeSlow:
                _members.ForEach(m => m.Disk.FlushTime = _story.Flush);
                await StayAsync(leader);
                break;
            case SlowEvent.FollowersBecomeSlow:
                foreach (var member in _members.Where(m => m != leader).Take((_members.Count + 1) / 2))
                    member.Disk.FlushTime = _story.Flush;
                await StayAsync(leader);
                break;
            case SlowEvent.LeaderDies:
                await StayAsync(await FailOverAsync(leader, () => _story.Flush));
                break;
            case SlowEvent.LeaderDiesOnUnevenDisks:
                await FailOverAsync(leader, () => _story.Flush * _random.NextDouble());
                break;
            case SlowEvent.DiskOfLeaderHangs:
                leader.Disk.Pause(LongPause);
                _ = AppendAsync(leader, CancellationToken.None);
                await StayAsync(await CommitAsync("after the leader's disk hung", Limit, without: leader));
                break;
            case SlowEvent.AllDisksPause:
                _members.ForEach(m => m.Disk.Pause(LongPause));
                _ = AppendAsync(leader, CancellationToken.None);
                await Task.Delay(LongPause);
                _hasPaused = false;
                leader = await CommitAsync("after the pause", Limit);
                await WithinAsync("all read the entry after the pause", Limit, ReadEverywhereAsync);
                await FailOverAsync(leader, () => TimeSpan.Zero);
                break;
            default:
                throw new UnreachableException();
        }
    }

    /// <returns>The next leader.</returns>
    private async Task<SimMember> FailOverAsync(SimMember leader, Func<TimeSpan> flushTime)
    {
        History.Note($"{leader.Name} loses power");
        foreach (var other in _members.Where(m => m != leader))
        {
            other.Disk.FlushTime = flushTime();
            _network.Between(other.Name, leader.Name).IsCut = true;
            _network.Between(leader.Name, other.Name).IsCut = true;
        }

        // A host without power closes no connection, so the process is only cut off.
        if (_members.Count > 2)
            return await CommitAsync("after the leader's death", Limit, without: leader);
        leader.End(losesPower: true);
        await leader.StopAsync();
        await leader.StartAsync();
        leader.Disk.FlushTime = flushTime();
        _network.Heal();
        return await CommitAsync("after the leader's return", Limit);
    }

    /// <summary>Appends entries that overlap, so that the flushes of the members are out of step.</summary>
    private Task StayAsync(SimMember leader) => WithinAsync($"{leader.Name} commits", Limit, async limit =>
        {
            var before = leader.Log!.Leadership;
            var areCommitted = await Task.WhenAll(
                Enumerable
                    .Range(0, Appends)
                    .Select(async i =>
                    {
                        await Task.Delay(_story.Flush * 0.4 * i, limit);
                        return await AppendAsync(leader, limit);
                    })
            );
            limit.ThrowIfCancellationRequested();
            if (areCommitted.Contains(false) || leader.Log.Leadership != before)
                throw new TimeoutException($"{leader.Name} has lost its leadership of term {before.Term}");
        });

    /// <returns>The leader that has committed an entry.</returns>
    private async Task<SimMember> CommitAsync(string when, TimeSpan time, SimMember? without = null)
    {
        SimMember? leader = null;
        await WithinAsync($"a leader commits {when}", time, async limit =>
        {
            while (
                (leader = _members.Find(m => m != without && m.Log?.Leadership.IsSelf == true)) is null
                || !await AppendAsync(leader, limit)
            )
            {
                await Task.Delay(Look, limit);
            }
        });
        return leader!;
    }

    private async Task ReadEverywhereAsync(CancellationToken cancellationToken)
    {
        while (!_members.TrueForAll(m => m.HasSeen(History.AcknowledgedIndex)))
        {
            await Task.Delay(Look, cancellationToken);
        }
    }

    /// <returns>Whether the entry is known to be committed.</returns>
    private async Task<bool> AppendAsync(SimMember member, CancellationToken cancellationToken)
    {
        var payload = $"{member.Name}-{Interlocked.Increment(ref _number)}";
        History.Ask(payload, LogVersion.Any);
        try
        {
            var outcome = await member.Log!.AppendAsync(
                LogVersion.Any,
                Encoding.UTF8.GetBytes(payload),
                cancellationToken
            );
            History.Answer(payload, outcome);
            return outcome.Status == AppendStatus.Committed;
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }

    private async Task WithinAsync(string what, TimeSpan time, Func<CancellationToken, Task> work)
    {
        using var limit = new CancellationTokenSource(time);
        try
        {
            await work(limit.Token);
            History.Note(what);
        }
        catch (OperationCanceledException e)
        {
            throw new TimeoutException($"not within {time.TotalSeconds} s: {what}", e);
        }
    }

    private async Task WatchPausesAsync(CancellationToken ended)
    {
        while (!ended.IsCancellationRequested)
        {
            var before = Stopwatch.GetTimestamp();
            await Task.Delay(Look, CancellationToken.None);
            if (Stopwatch.GetElapsedTime(before) > ProcessPauseMax)
                _hasPaused = true;
        }
    }
}
