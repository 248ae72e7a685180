using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>One row of a resource section together with its <c>[CM_OPTIONS]</c> row. The differences between the kinds
/// are members here, which each kind implements.</summary>
public abstract record ResourceDefinition
{
    /// <summary>The default of <c>start_timeout</c>.</summary>
    public const int StartSecondsDefault = 60;

    private protected ResourceDefinition() { }

    public required ResourceId Id { get; init; }

    /// <summary>True if at most one node may run the resource at any moment.</summary>
    public bool IsExclusive { get; init; }

    public TimeLimit StartTimeout { get; init; }

    public TimeLimit StopTimeout { get; init; }

    public TimeLimit MonitorTimeout { get; init; }

    /// <summary>Number of failed starts or monitors on a node after which the slot moves to another node. Default
    /// 3.</summary>
    public int MigrationThreshold { get; init; }

    public FailbackPolicy Failback { get; init; }

    /// <summary>The default of <see cref="Failback"/>.</summary>
    /// <param name="cluster">That of [CM_SERVER].</param>
    internal virtual FailbackPolicy FailbackBy(FailbackPolicy cluster) => cluster;

    /// <summary><c>with</c>: file systems that the resource needs, as <c>filesystem:a filesystem:b</c>; <c>none</c> if
    /// it needs none. If empty, they are derived from its row and its nodes
    /// (<see cref="Uses.FilesystemUses"/>).</summary>
    public string With { get; init; } = "";

    /// <summary>The checks that <c>with</c> names, as nicknames separated by blanks; empty if there are none.</summary>
    public string Checks { get; init; } = "";

    /// <summary>The value of <c>with</c>: <see cref="With"/>, then <see cref="Checks"/>.</summary>
    internal string Company => string.Join(' ', [.. Words(With), .. Words(Checks).Select(CheckDefinition.NameOf)]);

    /// <summary><c>needs</c>: resources that have to run somewhere in the cluster before this one starts, written like
    /// <see cref="With"/>; empty if there are none.</summary>
    public string Needs { get; init; } = "";

    /// <summary><c>apart</c>: resources with which this one shares a node only if no other node can run it, written
    /// like <see cref="With"/>; empty if there are none.</summary>
    public string Apart { get; init; } = "";

    /// <summary>How an <c>ip</c> or <c>cron</c> resource is monitored. Other kinds use their script's
    /// <c>watch</c>.</summary>
    public ProbeKind Probe { get; init; }

    /// <summary><c>answers</c>: the URL or port at which a service or application has to answer, as it is written
    /// (<see cref="CheckTarget.OfAnswers"/>); empty if there is none.</summary>
    public string Answers { get; init; } = "";

    /// <summary>What happens to a copy that was started without drcm. Only services and applications that answer
    /// <c>status</c> are checked for copies.</summary>
    public ForeignPolicy Foreign { get; init; }

    /// <summary>Identifies what the resource controls, whatever its nickname. If two resources had the same identity
    /// and one of them were exclusive, the same thing would have two owners (O14).</summary>
    public abstract string Identity { get; }

    /// <summary>The <see cref="Identity"/> as it is in the log of a cluster with that feature level.</summary>
    internal virtual string IdentityAt(int level) => Identity;

    /// <summary>Identities that no second row may have, if one of the rows is exclusive.</summary>
    internal virtual ImmutableArray<string> Claims => [Identity];

    /// <summary>The command that stops the resource by hand.</summary>
    public virtual string StopCommand => $"stop {Id}";

    /// <summary>The description that <c>drcm status</c> shows beside the name.</summary>
    public abstract string Summary { get; }

    /// <summary>The columns of its row in canonical text. Stored rows are decoded by position, so a column never
    /// moves.</summary>
    internal abstract ImmutableArray<string> Columns { get; }

    /// <summary>The columns that name paths or programs. A path below a mount point makes the resource a user of that
    /// file system.</summary>
    internal abstract ImmutableArray<string> Paths { get; }

    /// <summary>True if an owner that holds the identity <paramref name="held"/> exclusively may run this row. An empty
    /// identity means that it holds nothing exclusively.</summary>
    public bool IsCoveredBy(string held) => held.Length == 0 ? !IsExclusive : held == Identity || WasBefore(held);

    /// <summary>True if this is the resource's identity at an earlier feature level.</summary>
    internal bool WasBefore(string identity) =>
        identity == IdentityAt(FeatureLevel.First) || identity == IdentityAt(FeatureLevel.Second);

    /// <summary>This resource with that value of <c>with</c>.</summary>
    internal ResourceDefinition InCompany(string with)
    {
        var words = Words(with).ToLookup(w => CheckDefinition.NicknameIn(w) is not null);
        return this with
        {
            With = string.Join(' ', words[false]),
            Checks = string.Join(' ', words[true].Select(CheckDefinition.NicknameIn)),
        };
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The script and arguments for <paramref name="action"/>; null if this kind, or this row, has
    /// none.</summary>
    public abstract ScriptLine? ScriptFor(ScriptAction action);

    /// <summary>True if a script reports whether the resource runs. Otherwise, only its processes show it.</summary>
    public bool AnswersStatus => ScriptFor(ScriptAction.Status) is not null;

    /// <summary>The addresses that the guard itself removes from the interfaces of the host.</summary>
    public virtual ImmutableArray<string> HeldAddresses => [];

    /// <summary>The interfaces from which the guard removes <see cref="HeldAddresses"/>; empty for all
    /// interfaces.</summary>
    public virtual ImmutableArray<string> HeldOn => [];

    /// <summary>Files that the guard itself deletes.</summary>
    public virtual ImmutableArray<string> HeldFiles => [];

    /// <summary>True if a changed row of the same kind describes another resource, so that the running one has to be
    /// stopped first.</summary>
    public abstract bool IsAnotherThan(ResourceDefinition row);

    /// <summary>This row with those columns of <paramref name="row"/> that take effect at once, while the resource
    /// runs.</summary>
    internal virtual ResourceDefinition Updated(ResourceDefinition row) => this;

    /// <summary>Checks the files that the resource needs on a host.</summary>
    internal abstract IEnumerable<Diagnostic> Check(SourceMap sources, IHostFacts host);

    /// <summary>Lines on a host, outside of cm.cfg, that may name paths that the resource needs, each with the place
    /// where it was found.</summary>
    internal virtual IEnumerable<(string Text, string Why)> HostLines(IHostFacts host) => [];
}

/// <summary>A resource that a <c>resource_script</c> starts and stops.</summary>
public abstract record ScriptedDefinition : ResourceDefinition
{
    /// <summary>Script and its own arguments, not yet split.</summary>
    public required string Script { get; init; }

    /// <summary>The OCF agent that is used instead of a script; null if a script is used.</summary>
    public OcfAgent? Agent => OcfAgent.Of(Script);

    /// <summary>Columns that are passed to an OCF agent as parameters.</summary>
    internal virtual ImmutableArray<(string Name, string Value)> AgentParameters => [];

    internal override ImmutableArray<string> Paths => [Script];

    public sealed override ScriptLine? ScriptFor(ScriptAction action) =>
        Agent is { } agent ? OcfCall.Of(agent, this, action) : OwnScriptFor(action);

    private protected abstract ScriptLine? OwnScriptFor(ScriptAction action);

    internal override IEnumerable<Diagnostic> Check(SourceMap sources, IHostFacts host) =>
        Agent is { } agent ? OcfCheck.Of(agent, this, sources, host) : ResourceCheck.Script(this, sources, host);
}

public enum ProbeKind
{
    /// <summary>The daemon itself checks whether the address is on the interface, or the crontab is in its
    /// place.</summary>
    BuiltIn,

    /// <summary>The resource script is called with <c>status</c>: exit 0 active, 3 not active.</summary>
    Script,
}

/// <summary>How long an action on a resource may take.</summary>
/// <param name="Time">The limit that all nodes assume.</param>
/// <param name="IsOpen">True if no option sets the limit. Each node then uses the metadata of the OCF agent, or
/// <paramref name="Time"/> if the metadata has no limit.</param>
public readonly record struct TimeLimit(TimeSpan Time, bool IsOpen = false)
{
    public static implicit operator TimeLimit(TimeSpan time) => new(time);

    public static implicit operator TimeSpan(TimeLimit limit) => limit.Time;
}
