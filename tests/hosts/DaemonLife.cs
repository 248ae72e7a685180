namespace Drcm.TestHosts;

/// <summary>One process of a daemon, and whether the story has caused its end.</summary>
public sealed class DaemonLife
{
    /// <summary>128 + SIGKILL: how a daemon ends that has not run for as long as its lease lasts.</summary>
    internal const int Killed = 137;

    /// <summary>128 + SIGILL, SIGABRT, SIGBUS, SIGFPE or SIGSEGV. An unhandled exception aborts.</summary>
    private static readonly int[] Crashes = [132, 134, 135, 136, 139];

    private readonly Lock _lock = new();
    private readonly Func<string> _printed;
    private Func<int?> _exitCode;
    private bool _isEndExpected;
    private int? _uncausedEnd;

    /// <param name="exitCode">Null while the process runs.</param>
    /// <param name="printed">Its output so far.</param>
    /// <param name="record">Of the test that an uncaused end fails.</param>
    public DaemonLife(string name, Func<int?> exitCode, Func<string> printed, TestRecord? record)
    {
        (Name, _exitCode, _printed) = (name, exitCode, printed);
        record?.Add(this);
    }

    public string Name { get; }

    /// <summary>The exit status, if the daemon has crashed, or has ended although the story did not expect
    /// that.</summary>
    public int? UncausedEnd
    {
        get
        {
            lock (_lock)
                return _uncausedEnd
                    ?? (_exitCode() is { } code && (!_isEndExpected || Crashes.Contains(code)) ? code : null);
        }
    }

    public bool HasCrashed => UncausedEnd is { } code && Crashes.Contains(code);

    /// <summary>Its end in words, with the last lines that it printed: they have the message of a crash.</summary>
    public string Ending =>
        $"the daemon of {Name} ended by itself, with status {UncausedEnd}:\n"
        + $"{string.Join('\n', Printed.Split('\n').TakeLast(30))}";

    internal string Printed => _printed();

    /// <summary>The story is about to do something that ends the daemon. That does not explain an end that has already
    /// happened, or a crash.</summary>
    public void ExpectEnd()
    {
        lock (_lock)
            (_uncausedEnd, _isEndExpected) = (UncausedEnd, true);
    }

    /// <summary>The story checks the exit status itself, as of a daemon that refuses to start. So the end may have
    /// happened already.</summary>
    public void ClaimEnd()
    {
        lock (_lock)
            _isEndExpected = true;
    }

    /// <summary>The story is done with the daemon: what happens to the process from now on does not count.</summary>
    public void Close()
    {
        lock (_lock)
            (_uncausedEnd, _exitCode) = (UncausedEnd, () => null);
    }
}
