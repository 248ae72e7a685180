using System.Buffers;
using System.Net.Sockets;
using System.Numerics;

namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>Literal IP addresses. Names, zones (their numbers differ per host), octal numbers and short forms are
/// refused.</summary>
public static class Addresses
{
    private const int Ipv4Bits = 32;
    private const int Ipv6Bits = 128;

    private static readonly SearchValues<char> Characters = SearchValues.Create("0123456789abcdefABCDEF.:");

    /// <summary>The normal spelling of an address. An IPv4 address that is mapped into IPv6 becomes IPv4.</summary>
    public static bool TryNormalize(string text, out string normalized)
    {
        normalized = "";
        if (!TryParse(text, out var address))
            return false;
        normalized = address.ToString();
        return true;
    }

    /// <summary>True for an IPv6 address of fe80::/10. Such an address means something else on each
    /// interface.</summary>
    public static bool IsLinkLocal(string text) =>
        text.Contains(':') && TryParse(text, out var address) && address.IsIPv6LinkLocal;

    /// <summary>True for a prefix length or, for IPv4, a contiguous dotted mask.</summary>
    public static bool IsNetmask(string text, string address)
    {
        if (!TryParse(address, out var parsed))
            return false;
        var isIpv4 = parsed.AddressFamily == AddressFamily.InterNetwork;
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var bits))
            return bits <= (isIpv4 ? Ipv4Bits : Ipv6Bits);
        if (!isIpv4 || !TryParse(text, out var mask) || mask.AddressFamily != AddressFamily.InterNetwork)
            return false;
        var bytes = mask.GetAddressBytes();
        var inverted = ~((uint)bytes[0] << 24 | (uint)bytes[1] << 16 | (uint)bytes[2] << 8 | bytes[3]);
        return (inverted & (inverted + 1)) == 0;
    }

    /// <summary>True if both mean the same prefix length, for example <c>24</c> and <c>255.255.255.0</c>.</summary>
    public static bool IsSameNetmask(string one, string other) =>
        one == other || PrefixLength(one) == PrefixLength(other);

    /// <summary>Converts a dotted mask to its prefix length. A prefix length is returned unchanged.</summary>
    internal static string PrefixLength(string netmask) =>
        IsDottedQuad(netmask)
            ? $"{IPAddress.Parse(netmask).GetAddressBytes().Sum(b => BitOperations.PopCount(b))}"
            : netmask;

    private static bool TryParse(string text, out IPAddress address)
    {
        address = IPAddress.None;
        if (text.AsSpan().ContainsAnyExcept(Characters))
            return false;
        if (!text.Contains(':') && !IsDottedQuad(text))
            return false;
        if (!IPAddress.TryParse(text, out var parsed))
            return false;
        address = parsed.IsIPv4MappedToIPv6 ? parsed.MapToIPv4() : parsed;
        return true;
    }

    private static bool IsDottedQuad(string text)
    {
        var parts = 0;
        foreach (var range in text.AsSpan().Split('.'))
        {
            var part = text.AsSpan(range);
            if (part is ['0', _, ..] || part.ContainsAnyExceptInRange('0', '9'))
                return false;
            if (!byte.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out _))
                return false;
            parts++;
        }
        return parts == 4;
    }
}
