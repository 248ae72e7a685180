using Drcm.StateMachine.Views.Text;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>An option of <c>drcm audit</c> or <c>drcm log</c>. drcmd reads it; drcm uses it for completion and in its
/// manual page.</summary>
/// <param name="Value">Name of the option's value; empty if it has no value.</param>
public sealed record ToolOption(string Name, string Value, string Meaning)
{
    private static readonly ToolOption Spool = new(
        "--spool",
        "DIR",
        "the spool directory (default: spool_dir of cm.cfg)"
    );
    private static readonly ToolOption RunDir = new(
        "--run-dir",
        "DIR",
        "the daemon's run directory (default: run_dir of cm.cfg)"
    );
    private static readonly ToolOption Config = new(
        "--config",
        "FILE",
        "the cluster configuration (default /etc/drcm/cm.cfg)"
    );
    private static readonly ToolOption Json = new("--json", "", "one JSON object");

    /// <summary>Options of <c>drcm audit verify</c> and <c>rebuild</c>.</summary>
    public static ImmutableArray<ToolOption> AuditPlace { get; } = [Spool, RunDir, Config, Json];

    public static ImmutableArray<ToolOption> Audit { get; } =
    [
        new("--since", "TIME", $"{TimeText.Help} (default 24h)"),
        new("--until", "TIME", "default: now"),
        new("--at", "TIME", "who owned what at that moment"),
        new("--outages", "", "only the outages, longest first"),
        new("--owners", "", "who ran what from when to when, the newest first"),
        new("--resource", "R", "kind:nickname, nickname, kind:nickname@home, or group:nickname"),
        new("--node", "N", "only what is about this node"),
        new("--format", "F", "table, json (one object) or csv"),
        new("--width", "N", "wrap tables at N columns; 0: never (default: the terminal's)"),
        new("--verbose", "", "at a terminal too: full names, and every event with its log index"),
        new("--db", "FILE", "an archive of drcm report, or an audit.db, instead of this node's history"),
        .. AuditPlace,
    ];

    public static ImmutableArray<ToolOption> LogVerify { get; } =
    [
        Spool,
        Config,
        new("--log", "NAME", "a log that is set aside, by its directory in the spool; inspect lists them"),
        Json,
    ];

    public static ImmutableArray<ToolOption> LogInspect { get; } =
    [
        .. LogVerify,
        new("--from", "N", "first entry"),
        new("--to", "N", "last entry"),
        new("--last", "N", "the newest N entries (default 20 when neither --from nor --to is given)"),
    ];

    /// <summary>The options as lines of a help text.</summary>
    public static string Lines(ImmutableArray<ToolOption> options) =>
        string.Join('\n', options.Select(o => $"  {$"{o.Name} {o.Value}", -15}{o.Meaning}"));
}
