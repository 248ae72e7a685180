using System.Numerics;

namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The keys of a section or of a row. The reader takes each key that it knows. <see cref="End"/> refuses the
/// others, because only a later release can have written them.</summary>
internal sealed class StoredPairs(StoredLine at)
{
    private readonly Dictionary<string, (string Text, StoredLine Line)> _pairs = new(StringComparer.Ordinal);

    public static StoredPairs Of(StoredSection section)
    {
        var pairs = new StoredPairs(section.Header);
        foreach (var line in section.Lines)
            pairs.Add(line, line.Text, " = ");
        return pairs;
    }

    /// <summary>The values of a row after its columns, each as <c>key=value</c>.</summary>
    public static StoredPairs Of(StoredLine row, IEnumerable<string> values)
    {
        var pairs = new StoredPairs(row);
        foreach (var value in values)
            pairs.Add(row, value, "=");
        return pairs;
    }

    private void Add(StoredLine line, string text, string separator)
    {
        var end = text.IndexOf(separator, StringComparison.Ordinal);
        if (end <= 0)
            throw line.Damaged("a line without key and value");
        if (!_pairs.TryAdd(text[..end], (text[(end + separator.Length)..], line)))
            throw line.Damaged($"{text[..end]} is given twice");
    }

    public void AddMissing(string key, string text) => _pairs.TryAdd(key, (text, at));

    public bool Has(string key) => _pairs.ContainsKey(key);

    public string? Optional(string key) => _pairs.Remove(key, out var pair) ? pair.Text : null;

    public string Text(string key) => Optional(key) ?? throw at.Damaged($"{key} is missing");

    public string[] List(string key) => Optional(key) is { } text ? at.Split(text) : [];

    /// <summary>Reads one of the words that a key may have.</summary>
    public T Word<T>(string key, params ReadOnlySpan<(string Text, T Meaning)> words)
    {
        var text = Text(key);
        foreach (var (word, meaning) in words)
        {
            if (word == text)
                return meaning;
        }
        throw at.Unknown($"{key} is \"{text}\"");
    }

    public T Number<T>(string key)
        where T : INumber<T> =>
        T.TryParse(Text(key), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Damaged($"{key} is not a number");

    public TimeSpan Seconds(string key) => StoredSpan.Seconds(Text(key)) ?? throw NoDuration(key);

    /// <summary>Reads a duration above zero.</summary>
    public TimeSpan Milliseconds(string key) =>
        StoredSpan.Milliseconds(Text(key)) is { Ticks: > 0 } span ? span : throw NoDuration(key);

    public FailbackPolicy Failback(string key)
    {
        const string delay = "delay=";
        var text = Text(key);
        return text switch
        {
            "auto" => FailbackPolicy.Auto,
            "manual" => new FailbackPolicy(FailbackKind.Manual, TimeSpan.Zero),
            _ when text.StartsWith(delay, StringComparison.Ordinal) => new FailbackPolicy(
                FailbackKind.Delayed,
                StoredSpan.Seconds(text[delay.Length..]) ?? throw NoDuration(key)
            ),
            _ => throw at.Unknown($"{key} is \"{text}\""),
        };
    }

    public void End()
    {
        if (_pairs.Keys.Min(StringComparer.Ordinal) is { } key)
            throw _pairs[key].Line.Unknown($"unknown key {key}");
    }

    public StoredTextException Damaged(string what) => at.Damaged(what);

    public StoredTextException Unknown(string key) => at.Unknown($"unknown key {key}");

    private StoredTextException NoDuration(string key) => Damaged($"{key} is no duration");
}

/// <summary>Durations as plain decimals, exact to a tick.</summary>
internal static class StoredSpan
{
    public static TimeSpan? Seconds(string text) => Read(text, TimeSpan.TicksPerSecond);

    public static TimeSpan? Milliseconds(string text) => Read(text, TimeSpan.TicksPerMillisecond);

    private static TimeSpan? Read(string text, long unit) =>
        decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value)
        && value <= TimeSpan.MaxValue.Ticks / unit
            ? new TimeSpan((long)(value * unit))
            : null;
}
