namespace Drcm.StateMachine.Events;

/// <summary>The stored form of a batch: MessagePack <c>[1, UTC ticks, actor, [[name, [fields], reason, cause], …]]</c>;
/// a cause is there only if the event has one. A later release may add items at the end of every array; this release
/// skips those that it does not know.</summary>
public static class EventCodec
{
    private const int FormatVersion = 1;

    /// <summary>The stored form; deterministic.</summary>
    /// <exception cref="ArgumentException">Too many events, or a text beyond its bound.</exception>
    public static byte[] Encode(EventBatch batch) => StoredFields.Encode(batch, Batch);

    /// <summary>Reads what <see cref="Encode"/> of this or a later release wrote.</summary>
    /// <exception cref="UnknownEventException">An event of a later release.</exception>
    /// <exception cref="CorruptEventException">Damaged, out of bounds, or not a batch.</exception>
    public static EventBatch Decode(ReadOnlyMemory<byte> stored) => StoredFields.Decode<EventBatch>(stored.Span, Batch);

    private static EventBatch Batch(ref StoredFields f, EventBatch? batch)
    {
        var version = f.Number(FormatVersion);
        if (version != FormatVersion)
            throw new CorruptEventException(
                $"format {version}; this release reads {FormatVersion}: install the release that wrote it"
            );
        return new(f.Time(batch?.At), f.Name(batch?.Actor), f.Parts(batch?.Events, Limits.EventsPerBatchMax, Event));
    }

    private static ReasonedEvent Event(ref StoredFields f, ReasonedEvent? e)
    {
        var name = f.Name(e?.Event.Type.Name);
        var type = e?.Event.Type ?? EventTable.Of(name) ?? throw new UnknownEventException(name);
        return new(f.Part(e?.Event, type.Fields), f.Text(e?.Reason))
        {
            Cause = f.HasValue(e?.Cause is not null) ? f.Part<Cause?>(e?.Cause, Cause) : null,
        };
    }

    /// <returns>Null: the code belongs to a later release. The sentence still explains the event.</returns>
    private static Cause? Cause(ref StoredFields f, Cause? cause)
    {
        var code = (CauseCode)f.Number((int?)cause?.Code);
        cause = new(code, f.Node(cause?.Owner), f.NodeOrNone(cause?.Target), f.Text(cause?.Of), f.Long(cause?.Amount));
        return Enum.IsDefined(code) ? cause : null;
    }
}
