using Drcm.Node.Host.Native;

namespace Drcm.Node.Loop;

/// <summary>A bounded queue with one reader. The reader waits for a descriptor, so it can wait for its sockets at the
/// same time: on an idle host, the cost of a daemon is how often its threads wake. Any thread may add.</summary>
internal sealed unsafe class InputQueue(int most) : IDisposable
{
    private readonly object _lock = new();
    private readonly Queue<Action<TimeSpan>> _inputs = new();
    private readonly Queue<Action<TimeSpan>> _messages = new();
    private bool _isClosed;
    private bool _isAwaited;

    /// <summary>After <see cref="Await"/>, becomes readable when an input is added or the queue is closed.</summary>
    public Descriptor Descriptor { get; } = Posix.EventFd(0, Posix.CloseOnExec | Posix.NonBlocking);

    /// <summary>Adds a message of another node, which overtakes all other inputs.</summary>
    /// <returns>False when full or closed.</returns>
    public bool TryAddMessage(Action<TimeSpan> input)
    {
        lock (_lock)
        {
            if (_isClosed || _messages.Count >= most)
                return false;
            Enqueue(_messages, input);
            return true;
        }
    }

    /// <summary>Waits for room; false when closed.</summary>
    public bool Add(Action<TimeSpan> input)
    {
        lock (_lock)
        {
            while (!_isClosed && _inputs.Count >= most)
                Monitor.Wait(_lock);
            if (_isClosed)
                return false;
            Enqueue(_inputs, input);
            return true;
        }
    }

    /// <summary>Requests a signal for the next addition.</summary>
    /// <returns>False: an input is already waiting, or the queue is closed.</returns>
    public bool Await()
    {
        lock (_lock)
            return _isAwaited = _inputs.Count + _messages.Count == 0 && !_isClosed;
    }

    /// <summary>Clears the signal.</summary>
    public void Silence()
    {
        ulong rung;
        _ = Posix.Read(Descriptor, (byte*)&rung, sizeof(ulong));
    }

    /// <summary>Takes all messages that wait now. Then takes the other inputs that wait now: at least one, and more
    /// while <paramref name="hasTime"/>.</summary>
    public void TakeTurn(Action<Action<TimeSpan>> step, Func<bool> hasTime)
    {
        int messages,
            inputs;
        lock (_lock)
            (messages, inputs) = (_messages.Count, _inputs.Count);
        for (var i = 0; i < messages; i++)
            step(Take(_messages));
        for (var i = 0; i < inputs && (i == 0 || hasTime()); i++)
            step(Take(_inputs));
    }

    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            Monitor.PulseAll(_lock);
            Ring();
        }
    }

    /// <summary>Only after the reader has ended.</summary>
    public void Dispose()
    {
        Close();
        Descriptor.Dispose();
    }

    private Action<TimeSpan> Take(Queue<Action<TimeSpan>> queue)
    {
        lock (_lock)
        {
            if (queue.Count == most)
                Monitor.PulseAll(_lock);
            return queue.Dequeue();
        }
    }

    private void Enqueue(Queue<Action<TimeSpan>> queue, Action<TimeSpan> input)
    {
        queue.Enqueue(input);
        Ring();
    }

    private void Ring()
    {
        if (!_isAwaited)
            return;
        _isAwaited = false;
        Descriptor.Ring();
    }
}
