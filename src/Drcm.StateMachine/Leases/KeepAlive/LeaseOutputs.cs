namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Requests of one step of <see cref="LeaseCore"/>. The caller carries them out, calls <see cref="Clear"/>,
/// and can use the object again. Messages may be sent at once, before or after the writes: the core itself waits for
/// <see cref="LeaseCore.PromiseStored"/>.</summary>
public sealed class LeaseOutputs
{
    private readonly List<Message> _messages = [];
    private readonly List<PromiseWrite> _writes = [];
    private readonly List<string> _notes = [];

    public IReadOnlyList<Message> Messages => _messages;

    /// <summary>Writes of the promise file, at most one at a time. Each replaces the whole file.</summary>
    public IReadOnlyList<PromiseWrite> Writes => _writes;

    /// <summary>Sentences for the log.</summary>
    public IReadOnlyList<string> Notes => _notes;

    public void Clear()
    {
        _messages.Clear();
        _writes.Clear();
        _notes.Clear();
    }

    internal void Send(Message message) => _messages.Add(message);

    internal void Write(long writeId, PromiseTable table) => _writes.Add(new PromiseWrite(writeId, table));

    internal void Note(string sentence) => _notes.Add(sentence);
}

/// <param name="WriteId">Pass it to <see cref="LeaseCore.PromiseStored"/> or <see cref="LeaseCore.PromiseFailed"/> when
/// the write has ended.</param>
/// <param name="Table">The content to write and flush.</param>
public readonly record struct PromiseWrite(long WriteId, PromiseTable Table);
