using System.Buffers.Binary;
using System.Net.Sockets;
using System.Numerics;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>One row of a host's main routing table for IPv4 (<see cref="DefaultGateway.RoutesV4Path"/>). Addresses are
/// the numbers that their bytes form in memory.</summary>
internal readonly record struct HostRoute(string Device, uint Target, uint Gateway, int Flags, long Metric, uint Mask)
{
    /// <summary>Columns: Iface Destination Gateway Flags RefCnt Use Metric Mask … Invalid lines are ignored.</summary>
    public static IEnumerable<HostRoute> Read(string? table)
    {
        foreach (var line in (table ?? "").Split('\n'))
        {
            var words = line.Split('\t', StringSplitOptions.TrimEntries);
            if (
                words.Length >= 8
                && IsNumber(words[1], out var target)
                && IsNumber(words[2], out var gateway)
                && IsNumber(words[3], out var flags)
                && long.TryParse(words[6], CultureInfo.InvariantCulture, out var metric)
                && IsNumber(words[7], out var mask)
            )
                yield return new HostRoute(words[0], target, gateway, (int)flags, metric, mask);
        }
    }

    private static bool IsNumber(string text, out uint value) =>
        uint.TryParse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out value);
}

/// <summary>Finds the interface by which a host reaches an IPv4 address.</summary>
public static class HostRoutes
{
    private const int Up = 1;

    /// <summary>The interface; empty if there is none, or if the table does not show it.</summary>
    public static string DeviceTo(string address, string? routesV4)
    {
        if (!IPAddress.TryParse(address, out var parsed) || parsed.AddressFamily != AddressFamily.InterNetwork)
            return "";
        var asked = BinaryPrimitives.ReadUInt32LittleEndian(parsed.GetAddressBytes());
        return HostRoute
            .Read(routesV4)
            .Where(r => (r.Flags & Up) != 0 && (asked & r.Mask) == r.Target)
            .OrderByDescending(r => BitOperations.PopCount(r.Mask))
            .ThenBy(r => r.Metric)
            .Select(r => r.Device)
            .FirstOrDefault()
            ?? "";
    }
}
