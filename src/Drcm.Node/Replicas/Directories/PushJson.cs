using System.Text.Json.Serialization;

namespace Drcm.Node.Replicas.Directories;

/// <summary>Messages between the two nodes before and after a push, over the TLS connections of the log.</summary>
/// <param name="Name">Name of the row or list.</param>
/// <param name="Token">Token under which the asking node writes.</param>
/// <param name="Lineage">Lineage of the asking node's copy.</param>
/// <param name="IsDone">True: reports a complete push. False: asks whether a push may begin.</param>
/// <param name="Primary">For a list: the primary node in <c>my_cluster_info.sh</c>; empty for a row.</param>
/// <param name="IsOverwriting">An operator has given up changes that only the other node has.</param>
internal sealed record PeerQuestion(string Name, long Token, string Lineage, bool IsDone, string Primary, string Backup, bool IsOverwriting = false);

/// <param name="WhyNot">The reason for a refusal, one sentence; empty: the push may begin, or its end was recorded.</param>
/// <param name="Lock">Lock file that the receiving rsync has to hold.</param>
internal sealed record PeerAnswer(string WhyNot, string Lock);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(PeerQuestion))]
[JsonSerializable(typeof(PeerAnswer))]
internal sealed partial class PushJson : JsonSerializerContext;
