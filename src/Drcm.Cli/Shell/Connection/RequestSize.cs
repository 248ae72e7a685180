using System.Text.Json;

namespace Drcm.Cli.Shell.Connection;

/// <summary>The limit of a cm.cfg that is sent to a daemon.</summary>
internal static class RequestSize
{
    public const string Remedy = "remove comments, or rows that are not used";

    /// <summary>Room for the other fields of any request with a file.</summary>
    private const int SpareBytes = 256;

    /// <returns>Null: the file fits into a request.</returns>
    public static string? WhyTooLarge(string file)
    {
        var request = new ConfigApplyRequest(file);
        var bytes = JsonSerializer.SerializeToUtf8Bytes(request, ControlJson.Default.ControlRequest).Length;
        return bytes + SpareBytes <= ControlProtocol.RequestBytesMax
            ? null
            : $"the file is too large for drcm config apply: it needs {bytes + SpareBytes} bytes in a request, "
                + $"and the limit is {ControlProtocol.RequestBytesMax}";
    }
}
