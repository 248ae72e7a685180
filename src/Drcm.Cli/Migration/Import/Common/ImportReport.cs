using System.Text.Json.Serialization;

namespace Drcm.Cli.Migration.Import.Common;

/// <summary>What <c>drcm import heartbeat|keepalived --json</c> prints.</summary>
/// <param name="Output">Path of the written file; null: none was written.</param>
/// <param name="Config">Text of the new cm.cfg.</param>
/// <param name="Left">What a person still has to do.</param>
/// <param name="Findings">Findings of the check of the new cm.cfg.</param>
/// <param name="LvsConfig">Text of the new lvs.conf; null: the cluster needs none.</param>
internal sealed record ImportReport(
    string? Output,
    string Config,
    ImmutableArray<string> Carried,
    ImmutableArray<string> Left,
    ImmutableArray<string> Findings,
    string? LvsConfig
);

/// <summary>What <c>drcm import drcm --json</c> prints.</summary>
/// <param name="Keeps">What has the same meaning as before.</param>
/// <param name="Changes">What has another meaning now.</param>
/// <param name="Findings">Errors and warnings, with line and remedy.</param>
internal sealed record ExistingReport(
    string Directory,
    bool Ok,
    ImmutableArray<string> Keeps,
    ImmutableArray<string> Changes,
    ImmutableArray<string> Findings
);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, WriteIndented = true)]
[JsonSerializable(typeof(ImportReport))]
[JsonSerializable(typeof(ExistingReport))]
internal sealed partial class ImportJson : JsonSerializerContext;
