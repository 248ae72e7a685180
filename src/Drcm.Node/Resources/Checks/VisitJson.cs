using System.Text.Json.Serialization;

namespace Drcm.Node.Resources.Checks;

internal enum VisitStep
{
    /// <summary>Probes with the token will follow.</summary>
    Announce,

    /// <summary>Asks which of them have arrived.</summary>
    Count,

    /// <summary>Asks for the digests of scripts and templates. This answer may be large, so it comes last.</summary>
    Files,
}

internal sealed record VisitQuestion(VisitStep Step, Guid Token = default);

/// <param name="Clock">Wall clock of the node that answers.</param>
/// <param name="Largest">As <see cref="Peers.Datagrams.PathProbes.Largest"/>.</param>
internal sealed record VisitAnswer(DateTimeOffset Clock, int? Largest)
{
    public Dictionary<string, string>? Files { get; init; }
}

/// <summary>Asks a node to look now. The question is repeated with the same id until the look has ended.</summary>
/// <param name="File">A cm.cfg that may be applied; null: the node looks at everything, with its own file.</param>
internal sealed record LookQuestion(Guid Id, string? File);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(VisitQuestion))]
[JsonSerializable(typeof(VisitAnswer))]
[JsonSerializable(typeof(LookQuestion))]
internal sealed partial class VisitJson : JsonSerializerContext;
