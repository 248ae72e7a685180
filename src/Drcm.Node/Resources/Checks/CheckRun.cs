using Drcm.Node.Host.Clock;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Resources.Checks;

/// <summary>Makes one check again and again.</summary>
internal sealed class CheckRun : IDisposable
{
    /// <summary>A look may take this long, even if it is made more often.</summary>
    private static readonly TimeSpan TimeoutMin = TimeSpan.FromSeconds(1);

    private readonly CheckRecord _record;
    private readonly Probe _probe;
    private readonly Action _changed;
    private readonly SemaphoreSlim _news = new(0);
    private readonly CancellationTokenSource _end = new();

    /// <param name="changed">Called on any thread when what the record reports has changed.</param>
    public CheckRun(CheckRecord record, Probe probe, Action changed)
    {
        (_record, _probe, _changed) = (record, probe, changed);
        probe.Changed = () => _news.Release();
    }

    /// <summary>A check that waits for news still looks this often, because news can get lost.</summary>
    public TimeSpan SettledInterval { get; init; } = TimeSpan.FromSeconds(30);

    public CheckRecord Record => _record;

    /// <summary>Why the check is not good; null: it is.</summary>
    public UnfitReport? Report => _record.Report;

    public void Start() => _ = Task.Run(RunAsync);

    /// <summary>Does not wait for a look that is under way.</summary>
    public void Dispose()
    {
        _end.Cancel();
        _probe.Dispose();
    }

    private async Task RunAsync()
    {
        var interval = _record.Check.Interval;
        try
        {
            while (true)
            {
                var began = Environment.TickCount64;
                var look = await CheckOnceAsync();
                _end.Token.ThrowIfCancellationRequested();
                var wasWavering = _record.IsWavering;
                if (_record.Take(look, MonotonicClock.Now) || _record.IsWavering != wasWavering)
                    _changed();
                var isSettled = _probe.TellsChanges && _record.IsSettled && interval < SettledInterval;
                var left =
                    (isSettled ? SettledInterval : interval)
                    - TimeSpan.FromMilliseconds(Environment.TickCount64 - began);
                await _news.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, _end.Token);
            }
        }
        catch (OperationCanceledException)
        {
            _end.Dispose();
        }
    }

    private async Task<CheckResult> CheckOnceAsync()
    {
        var timeout = _record.Check.Interval > TimeoutMin ? _record.Check.Interval : TimeoutMin;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
        limit.CancelAfter(timeout);
        try
        {
            return await _probe.CheckAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!_end.IsCancellationRequested)
        {
            return new CheckResult($"no answer within {timeout.TotalSeconds:0.#} s");
        }
    }
}
