using System.Buffers;
using System.Text.Json;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>Writes and reads the lines of the control protocol, for all clients of a daemon.</summary>
public static class ControlLines
{
    private const byte LineEnd = (byte)'\n';

    public static byte[] Of(ControlRequest request) => [.. JsonSerializer.SerializeToUtf8Bytes(request, ControlJson.Default.ControlRequest), LineEnd];

    /// <summary>Removes the first complete line from the received bytes, and reads it.</summary>
    /// <returns>Null if no complete line has arrived.</returns>
    /// <exception cref="JsonException">The line is no answer of this protocol, or is longer than any answer.</exception>
    public static ControlAnswer? Take(ref ReadOnlySequence<byte> arrived)
    {
        if (arrived.PositionOf(LineEnd) is not { } end) return arrived.Length <= ControlProtocol.AnswerBytesMax ? null : throw new JsonException("the answer has no end");
        var line = new Utf8JsonReader(arrived.Slice(0, end));
        arrived = arrived.Slice(arrived.GetPosition(1, end));
        return JsonSerializer.Deserialize(ref line, ControlJson.Default.ControlAnswer) ?? throw new JsonException("the answer is empty");
    }
}
