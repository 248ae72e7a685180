using System.Text.Json;
using System.Text.Json.Serialization;
using Drcm.StateMachine.Commands;

namespace Drcm.StateMachine.Views.Protocol.Requests;

/// <summary>The translation between the record of a request and its JSON, which all releases share.</summary>
public static partial class RequestCodec
{
    /// <summary>Reads a request as that of a certain command, whichever command it names.</summary>
    /// <remarks>For calls between nodes whose kind already says what is asked.</remarks>
    public static T ReadAs<T>(ControlRequest request, string command)
        where T : ControlRequest => request as T ?? (T)Decode(Encode(request) with { Command = command });

    /// <summary>The reason that a request was sent with, even if its command has no use for one.</summary>
    public static string? ReasonIn(ControlRequest request) => Encode(request).Reason;
}

/// <summary>The JSON converter of all requests.</summary>
internal sealed class RequestConverter : JsonConverter<ControlRequest>
{
    public override ControlRequest Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        RequestCodec.Decode(JsonSerializer.Deserialize(ref reader, ControlJson.Default.WireRequest)!);

    public override void Write(Utf8JsonWriter writer, ControlRequest value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, RequestCodec.Encode(value), ControlJson.Default.WireRequest);
}
