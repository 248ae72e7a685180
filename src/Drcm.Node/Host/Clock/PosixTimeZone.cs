using System.Buffers.Binary;
using System.Text.RegularExpressions;

namespace Drcm.Node.Host.Clock;

/// <summary>Makes <c>TZ=CET-1CEST</c> work as it does for <c>date</c>. Without this, .NET accepts only the name of a
/// file in TZ. Compiled into both programs.</summary>
internal static partial class PosixTimeZone
{
    private const string Variable = "TZ";

    /// <summary>Rule that the C library uses for a time zone without one.</summary>
    private const string DefaultRule = ",M3.2.0,M11.1.0";

    /// <summary>Reads the time zone of the host again. Call before the first use of a local time.</summary>
    public static void Use()
    {
        TimeZoneInfo.ClearCachedData();
        if (
            Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 } zone
            || zone[0] is ':' or '/'
            || File.Exists($"/usr/share/zoneinfo/{zone}")
            || FileOf(zone) is not { } file
        )
            return;
        var path = Path.GetTempFileName();
        try
        {
            File.WriteAllBytes(path, file);
            Environment.SetEnvironmentVariable(Variable, path);
            // Another thread may have read the zone in the meantime.
            TimeZoneInfo.ClearCachedData();
            _ = TimeZoneInfo.Local;
        }
        finally
        {
            // Programs that are started from here read the variable themselves.
            Environment.SetEnvironmentVariable(Variable, zone);
            File.Delete(path);
        }
    }

    /// <summary>A file in the format of tzfile(5), with the text as its rule; null: the text is not a time
    /// zone.</summary>
    private static byte[]? FileOf(string zone)
    {
        var parts = Pattern().Match(zone);
        if (!parts.Success)
            return null;
        var offset =
            TimeSpan.FromHours(Number("hours"))
            + TimeSpan.FromMinutes(Number("minutes"))
            + TimeSpan.FromSeconds(Number("seconds"));
        var name = Encoding.ASCII.GetBytes(parts.Groups["name"].Value.Trim('<', '>') + "\0");
        var rule = parts.Groups["summer"].Length > 0 && parts.Groups["rule"].Length == 0 ? DefaultRule : "";
        byte[] place = [.. new byte[8], 0, .. new byte[4], 0, 0];
        BinaryPrimitives.WriteInt64BigEndian(place, int.MinValue);
        BinaryPrimitives.WriteInt32BigEndian(
            place.AsSpan(9),
            (int)(parts.Groups["sign"].Value == "-" ? offset : -offset).TotalSeconds
        );
        return
        [
            .. Header(0, 0, 0),
            .. Header(1, 1, name.Length),
            .. place,
            .. name,
            .. Encoding.ASCII.GetBytes($"\n{zone}{rule}\n"),
        ];

        int Number(string group) =>
            int.TryParse(parts.Groups[group].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                ? number
                : 0;
    }

    private static byte[] Header(int transitions, int types, int characters)
    {
        var header = new byte[44];
        "TZif2"u8.CopyTo(header);
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(32), transitions);
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(36), types);
        BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(40), characters);
        return header;
    }

    [GeneratedRegex(
        @"^(?<name>[A-Za-z]{3,}|"
            + @"<[A-Za-z0-9+-]{3,}>)(?<sign>[+-]?)(?<hours>\d{1,2})(:(?<minutes>\d\d)(:(?<seconds>\d\d))?)?"
            + @"((?<summer>[A-Za-z]{3,}|"
            + @"<[A-Za-z0-9+-]{3,}>)[^,\s]*(?<rule>,\S+)?)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Pattern();
}
