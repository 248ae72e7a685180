namespace Drcm.Node.Host.Logging;

/// <summary>Writes the log files on a thread of its own, so that a disk that hangs costs no lease and delays no
/// resource. Thread-safe.</summary>
internal sealed class LogWriter : IDisposable
{
    /// <summary>Limit for all texts that wait. A takeover of a thousand resources logs a quarter of it.</summary>
    internal const int CharsMax = 2 * 1024 * 1024;

    /// <summary>How long a daemon that ends waits for the disk.</summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(2);

    private readonly Queue<(Action<string> Append, string Text)> _waiting = new();

    /// <summary>For each log: how many texts were dropped and not reported yet.</summary>
    private readonly Dictionary<Action<string>, int> _dropped = [];

    private readonly Thread _thread;
    private int _chars;
    private bool _isEnding;

    public LogWriter()
    {
        _thread = new Thread(Run) { IsBackground = true, Name = "log files" };
        _thread.Start();
    }

    /// <summary>Never waits. If too much waits already, the text is dropped, and the log says so later.</summary>
    /// <param name="append">Appends to one log, and does not throw.</param>
    public void Write(Action<string> append, string text)
    {
        lock (_waiting)
        {
            if (_chars + text.Length > CharsMax)
            {
                _dropped[append] = _dropped.GetValueOrDefault(append) + 1;
                return;
            }
            if (_dropped.Remove(append, out var count))
                Add(append, $"({count} entries are missing: the disk was too slow)\n");
            Add(append, text);
        }
    }

    public void Dispose()
    {
        lock (_waiting)
        {
            _isEnding = true;
            Monitor.Pulse(_waiting);
        }
        _thread.Join(EndTimeout);
    }

    private void Add(Action<string> append, string text)
    {
        _chars += text.Length;
        _waiting.Enqueue((append, text));
        Monitor.Pulse(_waiting);
    }

    private void Run()
    {
        while (Next() is var (append, text))
            append(text);
    }

    /// <returns>Null: everything is written, and the daemon ends.</returns>
    private (Action<string>, string)? Next()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0 && !_isEnding)
                Monitor.Wait(_waiting);
            if (!_waiting.TryDequeue(out var next))
                return null;
            _chars -= next.Text.Length;
            return next;
        }
    }
}
