namespace Drcm.StateMachine.Configuration.Model.Keys;

/// <summary>When a changed value takes effect.</summary>
public enum KeyChange
{
    /// <summary>With <c>drcm config apply</c>, also for running resources.</summary>
    AtOnce,

    /// <summary>With <c>drcm config apply</c>. Running resources keep the value of their start.</summary>
    NextStart,

    /// <summary>When <c>drcmd</c> is restarted on the node.</summary>
    Restart,

    /// <summary>When <c>drcmd</c> reads its cm.cfg again on the node, or is restarted.</summary>
    Reload,

    /// <summary>A running cluster, or a node in it, keeps the value.</summary>
    NotWhileRunning,

    /// <summary>The key is accepted in old files but has no effect.</summary>
    WithoutEffect,
}

/// <summary>One key of cm.cfg with its description. The manual pages, the template and the checks are generated from
/// these.</summary>
public abstract class ConfigKey(string name)
{
    public string Name { get; } = name;

    /// <summary>Type of the values, with the unit.</summary>
    public abstract string TypeText { get; }

    /// <summary>Allowed values; empty if the type is enough.</summary>
    public abstract string Limits { get; }

    /// <summary>The default for an absent key; empty if there is none.</summary>
    public abstract string DefaultText { get; }

    public required string Meaning { get; init; }

    /// <summary>An example as in cm.cfg.</summary>
    public required string Example { get; init; }

    public required KeyChange Change { get; init; }

    public string ChangeText =>
        Change switch
        {
            KeyChange.AtOnce => "at once",
            KeyChange.NextStart => "with the next start of the resource",
            KeyChange.Restart => "when drcmd is restarted",
            KeyChange.Reload => "when drcmd is reloaded or restarted",
            KeyChange.NotWhileRunning => "not with drcm config apply",
            KeyChange.WithoutEffect => "never: the key has no effect",
        };

    /// <summary>True if the DataReel Cluster Manager has the key as well.</summary>
    public bool IsOriginal { get; init; }

    /// <summary>Other spellings that occur in existing files.</summary>
    public ImmutableArray<string> Spellings { get; init; } = [];

    /// <summary>What to know before one of <see cref="Spellings"/> is corrected.</summary>
    public string SpellingRemark { get; init; } = "";
}
