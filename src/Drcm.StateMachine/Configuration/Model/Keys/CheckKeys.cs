namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>The keys that may follow the columns of a row of <c>[CM_CHECKS]</c>, in the order of the canonical
/// text.</summary>
internal static class CheckKeys
{
    private const int CountMax = 100;

    /// <summary>Looks that follow each other faster would cost more than they tell.</summary>
    private static readonly TimeSpan IntervalMin = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan IntervalMax = TimeSpan.FromHours(1);

    public static ImmutableArray<ConfigKey<CheckDefinition>> All { get; } =
    [
        new ConfigKey<CheckDefinition, bool>("expect", FeatureLevel.Sixth)
        {
            Type = KeyTypes.Word(("all", false), ("one", true)),
            Default = false,
            LeftOut = "all",
            Get = c => c.IsRole,
            Set = (c, value) => c with { IsRole = value },
            Meaning =
                "On how many nodes the check is meant to pass. With one, it finds a role that another program elects, "
                + "and the resource runs only on the node that has it.",
            Example = "expect=all",
            Change = KeyChange.AtOnce,
        },
        Key(
            "check_interval",
            Between,
            TimeSpan.FromSeconds(1),
            c => c.Interval,
            (c, value) => c with { Interval = value },
            "Time between two runs of the check. A run fails if it takes longer than this time, but it always "
                + "gets at least one second."
        ),
        Key(
            "fall",
            KeyTypes.Number("runs", 1, CountMax),
            2,
            c => c.Fall,
            (c, value) => c with { Fall = value },
            "Number of consecutive failures that make the check bad. If the checked unit or process ends, the "
                + "check is bad at once."
        ),
        Key(
            "rise",
            KeyTypes.Number("runs", 1, CountMax),
            new KeyDefault<CheckDefinition, int>(c => c.IsRole ? 1 : 2, "2; 1 with expect=one"),
            c => c.Rise,
            (c, value) => c with { Rise = value },
            "Number of consecutive successes that make the check good again."
        ),
        Key(
            "weight",
            KeyTypes.Number("checks", 1, CountMax),
            1,
            c => c.Weight,
            (c, value) => c with { Weight = value },
            "How much this check counts. drcm adds up the weights of the good checks on each node, and prefers "
                + "the node with the highest sum."
        ),
    ];

    private static KeyType<TimeSpan> Between =>
        KeyTypes.Seconds with
        {
            Limits = $"{DurationText.Seconds(IntervalMin)} to {DurationText.Seconds(IntervalMax)}",
            Read = (values, key, otherwise, isFatal) =>
            {
                var interval = KeyTypes.Seconds.Read(values, key, otherwise, isFatal);
                if (interval >= IntervalMin && interval <= IntervalMax)
                    return interval;
                values.Bag.Error(
                    values.PositionOf(key),
                    $"{key} is {DurationText.Seconds(interval)}, out of range",
                    $"write a number of seconds from {DurationText.Seconds(IntervalMin)} to "
                        + $"{DurationText.Seconds(IntervalMax)}"
                );
                return otherwise;
            },
        };

    private static ConfigKey<CheckDefinition, T> Key<T>(
        string name,
        KeyType<T> type,
        KeyDefault<CheckDefinition, T> otherwise,
        Func<CheckDefinition, T> get,
        Func<CheckDefinition, T, CheckDefinition> set,
        string meaning
    ) =>
        new(name, FeatureLevel.First)
        {
            Type = type,
            Default = otherwise,
            Get = get,
            Set = set,
            Meaning = meaning,
            Example = $"{name}={type.Write(otherwise.Of(new() { Nickname = "", Target = "" }))}",
            Change = KeyChange.AtOnce,
        };
}
