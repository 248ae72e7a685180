using System.Text.Json;
using System.Text.Json.Serialization;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Rotation;

/// <summary>A request between nodes, over the mutual TLS channel.</summary>
/// <param name="Verb"><c>rotate</c>: start, or report the progress; to the leader. <c>progress</c>: report it.
/// <c>take</c>: accept <paramref name="Key"/>. <c>confirm</c>: has the node reached <paramref name="Step"/>?
/// <c>give</c>: send the key with this fingerprint.</param>
internal sealed record KeyRequest(string Verb, string Fingerprint = "", KeyStep Step = KeyStep.None, byte[]? Key = null)
{
    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, KeyJson.Default.KeyRequest);

    public static KeyRequest Read(ReadOnlyMemory<byte> bytes) =>
        JsonSerializer.Deserialize(bytes.Span, KeyJson.Default.KeyRequest)
        ?? throw new JsonException("an empty request");
}

/// <param name="IsDone">The key was accepted, or the step confirmed.</param>
/// <param name="Why">The reason for a refusal.</param>
internal sealed record KeyAnswer(bool IsDone, string Why = "", byte[]? Key = null, KeyProgress? Progress = null)
{
    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, KeyJson.Default.KeyAnswer);

    public static KeyAnswer Read(ReadOnlyMemory<byte> bytes) =>
        JsonSerializer.Deserialize(bytes.Span, KeyJson.Default.KeyAnswer) ?? throw new JsonException("an empty answer");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(KeyRequest))]
[JsonSerializable(typeof(KeyAnswer))]
internal sealed partial class KeyJson : JsonSerializerContext;
