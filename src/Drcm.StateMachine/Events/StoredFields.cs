using System.Runtime.CompilerServices;
using MessagePack;
using SerializerFoundation.CodeAnalysis;

namespace Drcm.StateMachine.Events;

/// <summary>Writes or reads the fields of a stored value.</summary>
/// <param name="value">The value to write; none: the fields are read.</param>
internal delegate T FieldsOf<T>(ref StoredFields fields, T? value);

/// <summary>Writes or reads the fields of an event or a state in stored order. Each method returns its field, so that
/// one expression (<see cref="EventTable"/>) works in both directions. While fields are written, the returned values
/// have no meaning.</summary>
[NonCopyable]
internal ref struct StoredFields : IDisposable
{
    private readonly Direction _direction;
    private MessagePackWriter _writer;
    private MessagePackReader _reader;

    /// <summary>Number of fields of the present array that were processed, and number of all its fields.</summary>
    private int _at;
    private int _count;
    private bool _isSet = true;

    private StoredFields(Direction direction) => _direction = direction;

    public delegate void Writing<in T>(ref MessagePackWriter writer, T value);

    public delegate T Reading<out T>(ref MessagePackReader reader);

    private enum Direction
    {
        Count,
        Write,
        Read,
    }

    public static byte[] Encode<T>(T value, FieldsOf<T> fields)
    {
        var all = new StoredFields(Direction.Write) { _writer = new(), _count = 1 };
        try
        {
            all.Part(value, fields);
            return all._writer.ToArray();
        }
        finally
        {
            all.Dispose();
        }
    }

    /// <exception cref="CorruptEventException">Damaged, or out of bounds.</exception>
    public static T Decode<T>(ReadOnlySpan<byte> stored, FieldsOf<T> fields)
    {
        var all = new StoredFields(Direction.Read) { _reader = new(stored), _count = 1 };
        try
        {
            var value = all.Part(default, fields);
            return all._reader.End ? value : throw new CorruptEventException("bytes follow its end");
        }
        catch (MessagePackSerializationException e)
        {
            throw new CorruptEventException("not well-formed", e);
        }
        finally
        {
            all.Dispose();
        }
    }

    public void Dispose()
    {
        _writer.Dispose();
        _reader.Dispose();
    }

    /// <summary>Call this before a field that earlier releases lack. The field is left out as long as it and all fields
    /// after it are empty.</summary>
    public bool HasMore(bool isSet)
    {
        if (_direction != Direction.Count)
            return _at < _count;
        _isSet = isSet;
        return true;
    }

    /// <summary>The same for a field that is written as nil if only fields after it are set.</summary>
    public bool HasValue(bool isSet)
    {
        if (!HasMore(isSet))
            return false;
        if (_direction == Direction.Read ? !_reader.TryReadNil() : isSet)
            return true;
        if (IsHere() && _direction == Direction.Write)
            _writer.WriteNil();
        return false;
    }

    /// <summary>An array with fields of its own. Fields that a later release has added to it are skipped.</summary>
    public T Part<T>(T? value, FieldsOf<T> fields)
    {
        if (!IsHere())
            return value!;
        var (at, count) = (_at, _count);
        _at = 0;
        if (_direction == Direction.Write)
        {
            var counted = new StoredFields(Direction.Count);
            fields(ref counted, value);
            _count = counted._count;
            _writer.WriteArrayHeader(_count);
        }
        else
        {
            _count = _reader.ReadArrayHeader();
        }
        value = fields(ref this, value);
        for (; _direction == Direction.Read && _at < _count; _at++)
            _reader.Skip();
        (_at, _count) = (at, count);
        return value;
    }

    public ImmutableArray<T> List<T>(IReadOnlyCollection<T>? items, int max, FieldsOf<T> item) =>
        Items(items ?? [], max, isMap: false, item);

    public ImmutableArray<T> Parts<T>(ImmutableArray<T>? parts, int max, FieldsOf<T> fields) =>
        List<T>(parts, max, (ref f, p) => f.Part(p, fields));

    /// <summary>A map of keys and values.</summary>
    /// <param name="map">The map to write; an empty one when entries are read.</param>
    public ImmutableSortedDictionary<TKey, TValue> Map<TKey, TValue>(
        ImmutableSortedDictionary<TKey, TValue> map,
        FieldsOf<KeyValuePair<TKey, TValue>> entry
    )
        where TKey : notnull => map.SetItems(Items(map, int.MaxValue, isMap: true, entry));

    /// <summary>A list of rows, each with a key and a value.</summary>
    /// <param name="rows">The rows to write; an empty list when rows are read.</param>
    public ImmutableSortedDictionary<TKey, TValue> Rows<TKey, TValue>(
        ImmutableSortedDictionary<TKey, TValue> rows,
        FieldsOf<KeyValuePair<TKey, TValue>> row
    )
        where TKey : notnull => rows.SetItems(Items(rows, int.MaxValue, isMap: false, (ref f, r) => f.Part(r, row)));

    /// <summary>The same for values that contain their key.</summary>
    public ImmutableSortedDictionary<TKey, TValue> Rows<TKey, TValue>(
        ImmutableSortedDictionary<TKey, TValue> rows,
        Func<TValue, TKey> key,
        FieldsOf<TValue> row
    )
        where TKey : notnull => Rows(rows, (ref f, r) =>
        {
            var value = row(ref f, r.Value);
            return new(key(value), value);
        });

    /// <summary>One field, written and read by the given functions.</summary>
    public T Pass<T>(T value, Writing<T> write, Reading<T> read)
    {
        if (!IsHere())
            return value;
        if (_direction == Direction.Read)
            return read(ref _reader);
        write(ref _writer, value);
        return value;
    }

    public NodeId Node(NodeId? node) => new(Name(node?.Value));

    public NodeId? NodeOrNone(NodeId? node) =>
        Pass(
            node?.Value,
            static (ref w, n) => w.WriteString(n),
            static (ref r) => r.TryReadNil() ? null : TextReading.Name(ref r)
        )
            is { } name
            ? new NodeId(name)
            : null;

    public ImmutableArray<NodeId> Nodes(IReadOnlyCollection<NodeId>? nodes) =>
        List(nodes, Limits.NodesMax, static (ref f, n) => f.Node(n));

    /// <summary>Labels of rows of [CM_ALERTS].</summary>
    public ImmutableArray<string> Labels(IReadOnlyCollection<string>? labels) =>
        List(labels, AlertRow.RowsMax * 2, static (ref f, l) => f.Name(l));

    public SlotId Slot(SlotId? slot) => Part(slot.GetValueOrDefault(), static (ref f, s) => f.SlotInPlace(s));

    /// <summary>A slot whose parts are stored as fields of the surrounding array, not as an array of their
    /// own.</summary>
    public SlotId SlotInPlace(SlotId slot) =>
        new(new ResourceId(Kind(slot.Resource.Kind), Name(slot.Resource.Nickname)), Node(slot.Home));

    public LogIndex Index(LogIndex? index) => new(Long(index?.Value));

    public Incarnation Run(Incarnation? run) => new(Long(run?.Value));

    public TimeSpan Span(TimeSpan? span) => new(Natural(span?.Ticks));

    public long Long(long? number) =>
        Pass(number.GetValueOrDefault(), static (ref w, n) => w.WriteInt64(n), static (ref r) => r.ReadInt64());

    /// <summary>A number that is not below zero.</summary>
    public long Natural(long? number, long max = long.MaxValue)
    {
        var passed = Long(number);
        return _direction != Direction.Read || (passed >= 0 && passed <= max)
            ? passed
            : throw new CorruptEventException($"{passed} is out of range");
    }

    public int Number(int? number) =>
        Pass(number.GetValueOrDefault(), static (ref w, n) => w.WriteInt32(n), static (ref r) => r.ReadInt32());

    public bool Flag(bool? flag) =>
        Pass(flag.GetValueOrDefault(), static (ref w, f) => w.WriteBoolean(f), static (ref r) => r.ReadBoolean());

    public DateTimeOffset Time(DateTimeOffset? time) =>
        Pass(
            time.GetValueOrDefault(),
            static (ref w, t) => w.WriteInt64(t.UtcTicks),
            static (ref r) =>
            {
                var ticks = r.ReadInt64();
                return ticks >= DateTimeOffset.MinValue.Ticks && ticks <= DateTimeOffset.MaxValue.Ticks
                    ? new DateTimeOffset(ticks, TimeSpan.Zero)
                    : throw new CorruptEventException("a time is out of range");
            }
        );

    /// <summary>A name of at most <see cref="EventLimits.NameBytesMax"/>.</summary>
    public string Name(string? name) =>
        Pass(name!, static (ref w, n) => Write(ref w, n, EventLimits.NameBytesMax), TextReading.Name);

    /// <summary>A text of at most <see cref="EventLimits.TextBytesMax"/>.</summary>
    public string Text(string? text) =>
        Pass(
            text!,
            static (ref w, t) => Write(ref w, t, EventLimits.TextBytesMax),
            static (ref r) => TextReading.Text(ref r, EventLimits.TextBytesMax)
        );

    /// <summary>A text of at most <see cref="EventLimits.DefinitionBytesMax"/>.</summary>
    public string LongText(string? text) =>
        Pass(
            text!,
            static (ref w, t) => Write(ref w, t, EventLimits.DefinitionBytesMax),
            static (ref r) => TextReading.Text(ref r, EventLimits.DefinitionBytesMax)
        );

    public string File(string? text) => Pass(text!, DefinitionPacking.Write, DefinitionPacking.Read);

    public string Definition(string? text) =>
        Pass(text!, DefinitionPacking.Write, static (ref r) =>
            DefinitionText.WithoutUnknown(DefinitionPacking.Read(ref r))
        );

    public ResourceKind Kind(ResourceKind kind) =>
        Pass(
            kind,
            static (ref w, k) => w.WriteString(k.Word()),
            static (ref r) =>
                TextReading.Name(ref r) is var word && ResourceKinds.TryParse(word, out var kind)
                    ? kind
                    : throw new CorruptEventException($"a resource of unknown kind \"{word}\"")
        );

    /// <summary>A member of an enum, stored as its number.</summary>
    public T Member<T>(T? member)
        where T : struct, Enum =>
        Pass(
            member.GetValueOrDefault(),
            static (ref w, m) => w.WriteInt32(Unsafe.BitCast<T, int>(m)),
            static (ref r) =>
            {
                var number = r.ReadInt32();
                return Unsafe.BitCast<int, T>(number) is var member && Enum.IsDefined(member)
                    ? member
                    : throw new CorruptEventException($"{number} is no {typeof(T).Name}");
            }
        );

    /// <exception cref="UnknownEventException">A feature level of a later release.</exception>
    public int Level(int? level) =>
        Pass(
            level.GetValueOrDefault(),
            static (ref w, l) => w.WriteInt32(l),
            static (ref r) =>
            {
                var level = r.ReadInt32();
                if (level <= FeatureLevel.First)
                    throw new CorruptEventException($"features of level {level}");
                return level <= FeatureLevel.Newest ? level : throw new UnknownEventException(level);
            }
        );

    private static void Write(ref MessagePackWriter writer, string text, int bytesMax)
    {
        if (Encoding.UTF8.GetByteCount(text) > bytesMax)
            throw new ArgumentException(
                $"a text of {text.Length} characters; the bound is {bytesMax} bytes",
                nameof(text)
            );
        writer.WriteString(text);
    }

    /// <returns>The items that were read; none while fields are written.</returns>
    private ImmutableArray<T> Items<T>(IReadOnlyCollection<T> items, int max, bool isMap, FieldsOf<T> item)
    {
        if (!IsHere())
            return [];
        var (at, count) = (_at, _count);
        (_at, _count) = (0, int.MaxValue);
        ImmutableArray<T> read = [];
        if (_direction == Direction.Write)
        {
            if (items.Count > max)
                throw new ArgumentException($"a list of {items.Count}; the bound is {max}", nameof(items));
            if (isMap)
                _writer.WriteMapHeader(items.Count);
            else
                _writer.WriteArrayHeader(items.Count);
            foreach (var one in items)
                item(ref this, one);
        }
        else
        {
            var length = isMap ? _reader.ReadMapHeader() : _reader.ReadArrayHeader();
            if (length > max)
                throw new CorruptEventException($"a list of {length}; the bound is {max}");
            var builder = ImmutableArray.CreateBuilder<T>(length);
            for (var i = 0; i < length; i++)
                builder.Add(item(ref this, default));
            read = builder.MoveToImmutable();
        }
        (_at, _count) = (at, count);
        return read;
    }

    /// <summary>Moves to the next field.</summary>
    /// <returns>False: the fields are only counted.</returns>
    private bool IsHere()
    {
        _at++;
        if (_direction != Direction.Count)
            return _at <= _count ? true : throw new CorruptEventException($"{_count} fields are too few");
        if (_isSet)
            _count = _at;
        return false;
    }
}
