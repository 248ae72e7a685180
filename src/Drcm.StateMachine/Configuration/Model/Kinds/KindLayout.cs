using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>What all resources of one kind have in common: their spelling in cm.cfg, and their treatment. The spelling
/// is also that of the stored text, so it never changes.</summary>
public sealed class KindLayout
{
    /// <summary>In the order of the canonical text.</summary>
    public static ImmutableArray<KindLayout> All { get; } =
    [.. Enum.GetValues<ResourceKind>().Select(ResourceKinds.Describe)];

    public required ResourceKind Kind { get; init; }

    /// <summary>The first feature level whose releases know the kind. <see cref="FeatureTable"/> keeps the kind out of
    /// the log of clusters below that level.</summary>
    public required int Level { get; init; }

    /// <summary>True if the DataReel Cluster Manager has the kind as well.</summary>
    public bool IsOriginal => Level == FeatureLevel.First;

    /// <summary>The word for the kind in identifiers, logs and metrics: <c>WORD:nickname</c>.</summary>
    public required string Word { get; init; }

    /// <summary>File in <c>log_dir</c> for the output of its scripts.</summary>
    public required string LogFile { get; init; }

    /// <summary>Start order on one node: kinds with lower numbers start first and stop last.</summary>
    public required int StartOrder { get; init; }

    public required string Section { get; init; }

    public required string HomeKey { get; init; }

    public required string BackupKey { get; init; }

    public required string CheckKey { get; init; }

    /// <summary>Default of <see cref="CheckKey"/>. For kinds that are not <see cref="IsOriginal"/>, it never changes,
    /// because the stored text leaves it out.</summary>
    public required TimeSpan CheckInterval { get; init; }

    /// <summary>Columns of a row, the nickname first.</summary>
    public required ImmutableArray<string> Fields { get; init; }

    /// <summary>What a row stands for, and what its columns contain: for cm.cfg(5) and the configuration
    /// page.</summary>
    public required string Remark { get; init; }

    /// <summary>True if the last column may be missing.</summary>
    public bool IsLastOptional { get; init; }

    public int FieldsMin => IsLastOptional ? Fields.Length - 1 : Fields.Length;

    /// <summary>Number of columns at the end of a row that contain a program and its arguments.</summary>
    public int Programs { get; init; } = 1;

    /// <summary>True if two owners at the same time are never right. The daemon itself monitors such a resource, and
    /// the guard removes it within the stop budget.</summary>
    public bool IsAlwaysExclusive { get; init; }

    /// <summary>True if a node can see without a script whether the resource is there. For other kinds, a second start
    /// could create a second copy.</summary>
    public bool CanBeSeen { get; init; }

    /// <summary>True if the node keeps resources of this kind when its daemon is shut down, unless they are
    /// exclusive.</summary>
    public Func<NodeDefinition, bool> IsKeptBy { get; init; } = _ => false;

    /// <summary>Returns what is wrong with the values of a row; null if nothing is.</summary>
    public Func<ImmutableArray<string>, (string What, string Remedy)?> Fault { get; init; } = _ => null;

    /// <summary>The inverse of <see cref="ResourceDefinition.Columns"/>: creates a definition from one value for each
    /// field. A missing value is empty. Stored rows are read in the same way, so its result for a row never changes.
    /// Null if a value has not the parts that it needs.</summary>
    public required Func<ResourceId, ImmutableArray<string>, ResourceDefinition?> Read { get; init; }

    /// <summary>Rows for <c>drcm config template</c>. Those that begin with <c>##</c> are commented out.</summary>
    public required string Example { get; init; }

    /// <summary>The columns of a stand-in for <c>drcm demo</c>, without the nickname. No value refers to anything
    /// outside of its directory.</summary>
    public required Func<StandIn, ImmutableArray<string>> StandIn { get; init; }

    /// <summary><c>drcm demo</c> has a script that plays resources of this kind. It leaves out the others.</summary>
    public bool CanBePlayed { get; init; } = true;

    /// <summary>For a <see cref="DatabaseDefinition"/>: the name of its server in sentences. Otherwise null.</summary>
    public string? Server { get; init; }

    /// <summary>For a <see cref="DatabaseDefinition"/>: the sections with lines for its servers.</summary>
    public ImmutableArray<ServerSection> ServerSections { get; init; } = [];

    public static KindLayout Of(ResourceKind kind) => All[(int)kind];

    /// <summary>Reads a row, in which the last value may be missing; null if it is no row of this kind.</summary>
    internal ResourceDefinition? OfRow(ResourceId id, ImmutableArray<string> values) =>
        values.Length < FieldsMin || values.Length > Fields.Length
            ? null
            : Read(id, values.Length == Fields.Length ? values : values.Add(""));
}
