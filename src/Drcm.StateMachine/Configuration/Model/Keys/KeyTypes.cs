namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <returns>The value that was read; <paramref name="otherwise"/> for an absent key, and after a finding for a bad
/// value.</returns>
internal delegate T ReadValue<T>(KeyValues values, string key, T otherwise, bool isFatal);

/// <summary>How the values of a key are read, written and described.</summary>
/// <param name="Name">Name of the type, with the unit.</param>
/// <param name="Limits">Allowed values; empty if the name is enough.</param>
/// <param name="Read">Reads what people write.</param>
/// <param name="Write">An empty text is left out of a configuration.</param>
/// <param name="ReadStored">The inverse of <paramref name="Write"/>, in every release: what was written once never gets
/// another meaning.</param>
internal sealed record KeyType<T>(
    string Name,
    string Limits,
    ReadValue<T> Read,
    Func<T, string> Write,
    Func<StoredPairs, string, T> ReadStored
);

internal static class KeyTypes
{
    public static KeyType<TimeSpan> Seconds { get; } =
        new("seconds", "above 0", TypedValues.Seconds, DurationText.Seconds, (stored, key) => stored.Seconds(key));

    public static KeyType<TimeSpan> SecondsOrZero { get; } =
        Seconds with
        {
            Limits = "0 or more",
            Read = TypedValues.SecondsOrZero,
        };

    public static KeyType<TimeSpan> Milliseconds { get; } =
        new("milliseconds", "above 0", TypedValues.Milliseconds, DurationText.Milliseconds, (stored, key) =>
            stored.Milliseconds(key)
        );

    public static KeyType<string> Text { get; } =
        new(
            "text",
            "",
            (values, key, otherwise, _) => values.Text(key, otherwise),
            value => value,
            (stored, key) => stored.Optional(key) ?? ""
        );

    public static KeyType<string> Directory { get; } =
        Text with
        {
            Name = "absolute path",
            Read = (values, key, otherwise, _) => values.Directory(key, otherwise),
        };

    public static KeyType<bool> Flag { get; } = Bool("1", "0");

    /// <summary>For the keys of rows.</summary>
    public static KeyType<bool> YesNo { get; } = Bool("yes", "no");

    public static KeyType<FailbackPolicy> Failback { get; } =
        new(
            "auto, manual or delay=SECONDS",
            "",
            (values, _, otherwise, isFatal) => values.Failback(otherwise, isFatal),
            policy =>
                policy.Kind switch
                {
                    FailbackKind.Auto => "auto",
                    FailbackKind.Manual => "manual",
                    FailbackKind.Delayed => $"delay={DurationText.Seconds(policy.Delay)}",
                },
            (stored, key) => stored.Failback(key)
        );

    public static KeyType<int> Port { get; } = Number("port", 1, ushort.MaxValue);

    public static KeyType<int> Number(string unit, int min, int max) =>
        new(
            unit,
            $"{min} to {max}",
            (values, key, otherwise, isFatal) => values.Number(key, otherwise, min, max, isFatal),
            value => value.ToString(CultureInfo.InvariantCulture),
            (stored, key) => stored.Number<int>(key)
        );

    public static KeyType<long> Size(long min, long max) =>
        new(
            "bytes",
            $"{min} to {max}",
            (values, key, otherwise, isFatal) => values.Number(key, otherwise, min, max, isFatal),
            value => value.ToString(CultureInfo.InvariantCulture),
            (stored, key) => stored.Number<long>(key)
        );

    /// <summary>A time limit that is left out if no option sets it.</summary>
    /// <param name="open">What all nodes then assume. It is not in the stored text, so it never changes.</param>
    public static KeyType<TimeLimit> Limit(TimeLimit open) =>
        new(
            Seconds.Name,
            Seconds.Limits,
            (values, key, otherwise, isFatal) =>
                values.Has(key) ? values.Seconds(key, otherwise.Time, isFatal) : otherwise,
            limit => limit.IsOpen ? "" : DurationText.Seconds(limit.Time),
            (stored, key) => stored.Has(key) ? stored.Seconds(key) : open
        );

    /// <summary>One word from a list. Each word stands for a value.</summary>
    public static KeyType<T> Word<T>(params (string Word, T Value)[] words)
    {
        var all = $"{string.Join(", ", words.SkipLast(1).Select(w => w.Word))} or {words[^1].Word}";
        return new KeyType<T>(
            all,
            "",
            (values, key, otherwise, isFatal) => values.Word(key, otherwise, words, all, isFatal),
            value => words.First(w => EqualityComparer<T>.Default.Equals(w.Value, value)).Word,
            (stored, key) => stored.Word(key, words)
        );
    }

    private static KeyType<bool> Bool(string yes, string no) =>
        new(
            $"{yes} or {no}",
            "",
            (values, key, otherwise, _) => values.Bool(key, otherwise),
            value => value ? yes : no,
            (stored, key) => stored.Word(key, (yes, true), (no, false))
        );
}
