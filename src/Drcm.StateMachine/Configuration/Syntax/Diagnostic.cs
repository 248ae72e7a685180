namespace Drcm.StateMachine.Configuration.Syntax;

public enum Severity
{
    Warning,
    Error,
}

/// <summary>One finding in cm.cfg, printed as <c>file:line:col: error: what; remedy</c>.</summary>
/// <param name="Severity">Errors make the check exit 1, warnings alone 2.</param>
/// <param name="Line">From 1; 0 when the finding belongs to the file as a whole.</param>
/// <param name="Column">From 1; 0 with line 0.</param>
/// <param name="What">What is wrong, one clause, without a full stop.</param>
/// <param name="Remedy">What to do about it.</param>
public sealed record Diagnostic(Severity Severity, int Line, int Column, string What, string Remedy)
{
    /// <summary>A resource that this host could not start because of that; null: the finding prevents no
    /// start.</summary>
    public ResourceId? Prevents { get; init; }

    /// <summary>The file whose absence is the finding; empty if it is about something else.</summary>
    public string Missing { get; init; } = "";

    /// <summary>The daemon notices that by itself at once, and reports it in other words.</summary>
    public bool IsWatched { get; init; }

    /// <summary>The name under which the status shows a finding that is about no resource; null: it does not show
    /// it.</summary>
    public HostFault? Fault { get; init; }

    /// <summary>An unknown key or section. Its values are missing, which may cause other findings.</summary>
    public bool IsUnknownName { get; init; }

    /// <summary>An error that an earlier release has accepted. Nothing is left out for it, and the file can be edited
    /// as the configuration in force.</summary>
    public bool MayBeInForce { get; init; }

    /// <summary>The replicated directory whose <c>exclude</c> this is about; null: none.</summary>
    public string? ExcludeOf { get; init; }

    /// <summary>Causes before their effects: unknown names, then errors, then warnings, each by position.</summary>
    public static IEnumerable<Diagnostic> InOrder(IEnumerable<Diagnostic> findings) =>
        findings
            .OrderBy(d => !d.IsUnknownName)
            .ThenByDescending(d => d.Severity)
            .ThenBy(d => d.Line)
            .ThenBy(d => d.Column);

    public static Diagnostic Error(SourcePosition at, string what, string remedy) =>
        new(Severity.Error, at.Line, at.Column, what, remedy);

    public static Diagnostic Warning(SourcePosition at, string what, string remedy) =>
        new(Severity.Warning, at.Line, at.Column, what, remedy);

    public string Render(string file) =>
        Line == 0 ? $"{file}: {Word}: {What}; {Remedy}" : $"{file}:{Line}:{Column}: {Word}: {What}; {Remedy}";

    /// <summary>A text as messages show it. Secrets are hidden, and long texts are cut.</summary>
    public static string Shown(string text)
    {
        const int max = 60;
        text = Secrets.Shown(text);
        return text.Length <= max ? $"\"{text}\"" : $"\"{text[..max]}...\"";
    }

    private string Word => Severity == Severity.Error ? "error" : "warning";
}

/// <summary>A place in cm.cfg, both numbers from 1; the default value means "the file as a whole".</summary>
public readonly record struct SourcePosition(int Line, int Column);

/// <summary>Where each value of a cm.cfg was read, so that checks made later can point at it.</summary>
/// <remarks>Paths: <c>run_dir</c> for a <c>[CM_SERVER]</c> key, <c>node:NODENAME</c> for a section,
/// <c>node:NODENAME/hostname</c> for a key in it, <c>cron:apps/template_file</c> for a value of a resource
/// row.</remarks>
public sealed class SourceMap
{
    private readonly ImmutableSortedDictionary<string, SourcePosition> _positions;

    internal SourceMap(IEnumerable<KeyValuePair<string, SourcePosition>> positions)
    {
        var builder = ImmutableSortedDictionary.CreateBuilder<string, SourcePosition>(StringComparer.Ordinal);
        foreach (var (path, at) in positions)
            builder[path] = at;
        _positions = builder.ToImmutable();
    }

    public SourcePosition Of(string path) => _positions.GetValueOrDefault(path);

    public SourcePosition Of(ResourceId resource, string field) => Of($"{resource}/{field}");

    public SourcePosition Of(NodeId node, string key) => Of($"node:{node}/{key}");
}
