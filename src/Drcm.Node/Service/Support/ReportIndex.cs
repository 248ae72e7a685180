using System.Text.Json.Serialization;

namespace Drcm.Node.Service.Support;

/// <summary>What a report contains: <c>report.json</c> in the archive, and the output of <c>drcm report
/// --json</c>.</summary>
/// <param name="File">Path of the archive.</param>
/// <param name="Release">Of the program that made it.</param>
/// <param name="Health">As <c>drcm status</c> prints it; empty: no daemon answered.</param>
internal sealed record ReportIndex(
    string File,
    DateTimeOffset At,
    string Release,
    ImmutableArray<string> Health,
    ImmutableArray<ReportNode> Nodes
);

/// <param name="Result">One of the constants.</param>
/// <param name="Release">Null: unknown.</param>
/// <param name="Why">Why the result is not <see cref="Complete"/>.</param>
/// <param name="Files">Paths in the folder of the node.</param>
/// <param name="LeftOut">Files that are missing or shortened, with the reason.</param>
internal sealed record ReportNode(
    string Node,
    string Result,
    string? Release,
    string Why,
    ImmutableArray<string> Files,
    ImmutableArray<string> LeftOut
)
{
    public const string Complete = "complete";

    /// <summary>The node did not send all of its files in time.</summary>
    public const string Incomplete = "incomplete";

    /// <summary>The daemon of this host does not answer, so the command has read its files.</summary>
    public const string FromFiles = "from_files";

    /// <summary>The release of the node can only send its status.</summary>
    public const string OlderRelease = "older_release";

    public const string NoAnswer = "no_answer";

    public override string ToString() =>
        $"{Node}: "
        + Result switch
        {
            Complete => $"{Files.Length} files, drcm {Release}",
            FromFiles => $"{Files.Length} files, read from its disk, because its daemon sent none: {Why}",
            OlderRelease => $"ONLY ITS STATUS: it runs an older release, drcm {Release}. Copy its logs by hand",
            Incomplete => $"INCOMPLETE: {Why}",
            _ => $"NO ANSWER: {Why}. If the host is up, run drcm report there too",
        };
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(ReportIndex))]
internal sealed partial class ReportJson : JsonSerializerContext;
