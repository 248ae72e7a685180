using Drcm.Node.History.LogTool;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Node.History.AuditTool;

internal enum AuditFormat
{
    Table,
    Json,
    Csv,
}

/// <summary>The arguments of <c>drcm audit</c>.</summary>
internal sealed record AuditArguments
{
    /// <summary>Default of <c>--since</c>.</summary>
    private static readonly TimeSpan DefaultSince = TimeSpan.FromHours(24);

    private static readonly string[] Verbs = ["verify", "rebuild"];

    /// <summary><c>verify</c>, <c>rebuild</c>, or empty for a report.</summary>
    public string Verb { get; private init; } = "";

    public bool WantsHelp { get; private init; }

    public required DateTimeOffset Now { get; init; }

    public DateTimeOffset Since { get; private init; }

    /// <summary>Null: up to now.</summary>
    public DateTimeOffset? Until { get; private init; }

    /// <summary>Time for which the owners are shown; null: another report.</summary>
    public DateTimeOffset? At { get; private init; }

    public bool Outages { get; private init; }

    public bool Owners { get; private init; }

    public string? Resource { get; private init; }

    /// <summary>Members of the group that <see cref="Resource"/> names, each as <c>kind:nickname</c>.</summary>
    public ImmutableArray<string> Members { get; init; } = [];

    public string? Node { get; private init; }

    public AuditFormat Format { get; private init; }

    /// <summary>Columns at which text for people is wrapped; 0: it is not.</summary>
    public int Width { get; private init; }

    /// <summary>A person reads it at a terminal, and has not asked for all details.</summary>
    public bool IsBrief => Width > 0 && !IsVerbose && Format == AuditFormat.Table;

    private bool IsVerbose { get; init; }

    public string? Spool { get; private init; }

    /// <summary>An audit.db, or an archive of <c>drcm report</c>; null: the history of this node.</summary>
    public string? Db { get; private init; }

    public string? Config { get; private init; }

    public string? RunDir { get; private init; }

    /// <summary>Whether an option selects the location of the history.</summary>
    public bool HasPlace => Spool is not null || Db is not null || Config is not null || RunDir is not null;

    /// <summary>The arguments without the location of the history, for a daemon that knows its own.</summary>
    public string[] Question =>
        [
            $"--since={Since:yyyy-MM-ddTHH:mm:ssK}",
            .. Until is { } until ? (string[])[$"--until={until:yyyy-MM-ddTHH:mm:ssK}"] : [],
            .. At is { } at ? (string[])[$"--at={at:yyyy-MM-ddTHH:mm:ssK}"] : [],
            .. Outages ? (string[])["--outages"] : [],
            .. Owners ? (string[])["--owners"] : [],
            .. Resource is { } resource ? (string[])["--resource", resource] : [],
            .. Node is { } node ? (string[])["--node", node] : [],
            .. IsBrief ? (string[])[$"--width={Width}"] : [],
            $"--format={Format.ToString().ToLowerInvariant()}",
        ];

    /// <param name="isNowKnown">True: <paramref name="now"/> is the end of the history that <c>--db</c> names.</param>
    /// <exception cref="UsageException">An unknown word, or an option without its value.</exception>
    public static AuditArguments Parse(string[] words, DateTimeOffset now, bool isNowKnown = false)
    {
        var arguments = new AuditArguments { Now = now, Since = now - DefaultSince };
        if (words.Any(w => w is "--help" or "-h" or "-?"))
            return arguments with { WantsHelp = true };
        var options = new OptionWords(words, message => new UsageException(message));
        while (options.Next())
        {
            DateTimeOffset Time(TimeRange range = TimeRange.Past) =>
                options.Value() is var text && TimeReader.Read(text, now, range, out var at) is { } fault
                    ? throw new UsageException($"{options.Name} {text} {fault.What}; {fault.Remedy}")
                    : at;
            arguments = options.Name switch
            {
                "verify" or "rebuild" when options.IsFirst => arguments with { Verb = options.Name },
                "--since" => arguments with { Since = Time() },
                "--until" => arguments with { Until = Time(TimeRange.Any) },
                "--at" => arguments with { At = Time() },
                "--outages" => arguments with { Outages = true },
                "--owners" => arguments with { Owners = true },
                "--resource" => arguments with { Resource = options.Value() },
                "--node" => arguments with { Node = options.Value() },
                "--format" => arguments with { Format = FormatOf(options.Value()) },
                "--width" => arguments with { Width = WidthOf(options.Value()) },
                "--verbose" => arguments with { IsVerbose = true },
                "--json" => arguments with { Format = AuditFormat.Json },
                "--spool" or "--spool-dir" => arguments with { Spool = Path.GetFullPath(options.Value()) },
                "--db" => arguments with { Db = options.Value() },
                "--config" or "--config-file" or "-c" => arguments with { Config = Path.GetFullPath(options.Value()) },
                "--run-dir" => arguments with { RunDir = Path.GetFullPath(options.Value()) },
                _ => throw new UsageException(Unknown(options.Word, options.IsFirst)),
            };
        }
        // The default of --since counts from the time of an archive, which is not known yet.
        if (arguments.Until < arguments.Since && (arguments.Db is null || isNowKnown))
            throw new UsageException("--until is before --since (24 h ago unless given)");
        if (((bool[])[arguments.At is not null, arguments.Outages, arguments.Owners]).Count(asked => asked) > 1)
            throw new UsageException("--at, --outages and --owners exclude each other");
        return arguments;
    }

    private static string Unknown(string word, bool isFirst) =>
        word.StartsWith('-')
            ? $"unknown option {word}; {Nearest.Remedy(word, [.. ToolOption.Audit.Select(o => o.Name)])}"
        : isFirst ? $"'{word}' is neither verify nor rebuild; {Nearest.Remedy(word, Verbs)}"
        : $"unexpected word '{word}'";

    private static int WidthOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var width)
            ? width
            : throw new UsageException($"--width {text} is not a number of columns");

    private static AuditFormat FormatOf(string text) =>
        text switch
        {
            "table" => AuditFormat.Table,
            "json" => AuditFormat.Json,
            "csv" => AuditFormat.Csv,
            _ => throw new UsageException($"--format {text} is none of table, json, csv"),
        };
}
