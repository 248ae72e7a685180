using System.Text.Json.Serialization;
using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Views.Status;

/// <summary>What one node has found when it was asked to look now (<c>drcmd ready</c>).</summary>
/// <param name="WhyNot">Why there is no result; null if there is one.</param>
public sealed record ReadinessAnswer(string Node, ImmutableArray<UnfitReport> Findings, string? WhyNot);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(ReadinessAnswer))]
public sealed partial class ReadinessJson : JsonSerializerContext;
