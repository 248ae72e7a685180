using System.Collections.Concurrent;

namespace Drcm.TestHosts;

/// <summary>What the harnesses know about one running test: its daemons, their logs, and the pauses of the machine. The
/// record decides what a mishap means. A crash or a second owner fails the test under any load. What depends on time is
/// not judged if the machine itself stood still.</summary>
/// <param name="isQuick">The test is part of <c>dotnet test</c>, which has no root.</param>
/// <param name="isTimed">The test runs among the timed stories.</param>
public sealed class TestRecord(bool isQuick, bool isTimed) : IDisposable
{
    /// <summary>The message of an exception with which xunit skips the test, and the words by which .ci/ knows the
    /// reason.</summary>
    public const string NotJudgedPrefix = "$XunitDynamicSkip$not judged: ";

    /// <summary>A daemon can miss a shorter lease just because other tests run beside it.</summary>
    private static readonly TimeSpan ShortLease = TimeSpan.FromSeconds(10);

    /// <summary>No story waits until a longer lease ends.</summary>
    private static readonly TimeSpan EndlessLease = Wait.Limit;

    private readonly ConcurrentQueue<DaemonLife> _daemons = [];
    private readonly ConcurrentQueue<string> _violations = [];
    private readonly ConcurrentQueue<(string Name, string Text)> _logs = [];
    private readonly Lock _lock = new();
    private PauseWatcher? _watcher;
    private TimeSpan _lease = EndlessLease;
    private string? _doubt;
    private bool _isEndedUnjudged;

    /// <summary>Set by a test program. Benchmarks and long runs of chaos have no records.</summary>
    public static Func<TestRecord?> Find { get; set; } = () => null;

    public static TestRecord? Current => Find();

    public bool IsTimed => isTimed;

    /// <summary>The longest pause of the machine since the first daemon with a timer was started; zero without
    /// one.</summary>
    public TimeSpan LongestPause => _watcher?.Longest() ?? TimeSpan.Zero;

    /// <summary>The output of all daemons, and the files that were kept.</summary>
    public IEnumerable<(string Name, string Text)> Logs =>
        _daemons.Select((d, i) => ($"{i + 1}-{d.Name}.out", d.Printed)).Concat(_logs);

    internal int? WatcherId => _watcher?.ProcessId;

    internal bool HasLostADaemon => _daemons.Any(d => d.UncausedEnd is not null);

    /// <summary>A daemon with this lease is about to start.</summary>
    /// <exception cref="InvalidOperationException">The test is not among those that may depend on such a
    /// lease.</exception>
    public void RunsAgainst(TimeSpan lease)
    {
        if (lease < ShortLease && !isTimed)
            throw new InvalidOperationException(
                $"a lease of {lease.TotalSeconds:0.#} s can end on a busy machine: use the calm timing, "
                    + "or mark a story about time as [Timed]"
            );
        lock (_lock)
        {
            if (lease >= _lease)
                return;
            _lease = lease;
            _watcher ??= new PauseWatcher();
        }
    }

    /// <summary>Something that no load excuses. It fails the test, however that ends.</summary>
    public void Violate(string what) => _violations.Enqueue(what);

    /// <summary>Keeps a log, in case that the test fails.</summary>
    public void Keep(string name, string text) => _logs.Enqueue((name, text));

    /// <summary>A reason why the test proves nothing, even if it finds no fault. Null is no reason.</summary>
    public void Doubt(string? why) => _doubt ??= why;

    /// <summary>Checks something that holds only if the machine keeps running, such as "within D" or "nothing has
    /// moved". Never a rule of safety.</summary>
    /// <exception cref="InvalidOperationException">It does not hold: the test has failed, or is not judged.</exception>
    public static void InTime(bool holds, string otherwise)
    {
        if (holds)
            return;
        if (Current is { } record && record.Excuse() is { } excuse)
        {
            record.Doubt($"{excuse}: {otherwise}");
            record.Judge();
        }
        throw new InvalidOperationException(otherwise);
    }

    /// <summary>Ends the test if something was violated, if a daemon has ended without a cause, or if there is a
    /// doubt.</summary>
    public void Judge()
    {
        var ended = _daemons.Where(d => d.UncausedEnd is not null).ToArray();
        var excuse = ended.Length > 0 && ended.All(d => d.UncausedEnd == DaemonLife.Killed) ? Excuse() : null;
        string[] faults = [.. _violations, .. excuse is null ? ended.Select(d => d.Ending) : []];
        if (faults.Length > 0)
            throw new InvalidOperationException(string.Join('\n', faults));
        if (excuse is not null)
            Doubt($"{excuse}: the daemon of {ended[0].Name} was killed");
        // Once only: xunit counts two such exceptions as a failure.
        if (_doubt is not null && !Interlocked.Exchange(ref _isEndedUnjudged, true))
            throw new InvalidOperationException(NotJudgedPrefix + _doubt);
    }

    public void Dispose() => _watcher?.Dispose();

    internal void Add(DaemonLife daemon) => _daemons.Enqueue(daemon);

    /// <exception cref="InvalidOperationException">The test is part of <c>dotnet test</c>.</exception>
    internal void NeedsHosts()
    {
        if (isQuick)
            throw new InvalidOperationException(
                "hosts need root, and `dotnet test` does not have it: mark the test as [Calm] or [Timed]"
            );
    }

    /// <summary>Why the machine is to blame if something was late; null: it is not.</summary>
    private string? Excuse() =>
        LongestPause is var pause && pause > _lease / 4
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"the machine paused for {pause.TotalMilliseconds:0} ms, with a lease of "
                    + $"{_lease.TotalMilliseconds:0} ms"
            )
            : null;
}
