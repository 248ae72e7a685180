namespace Drcm.Cli.Migration.Import.Common;

/// <summary>Times as Pacemaker writes them.</summary>
internal static class Duration
{
    /// <summary>A time such as <c>60s</c>, <c>60</c>, <c>2min</c> or <c>500ms</c>, in seconds, at least 1; null: none,
    /// or another format.</summary>
    public static int? Seconds(string text)
    {
        var digits = text.TakeWhile(char.IsAsciiDigit).Count();
        _ = int.TryParse(text.AsSpan(0, digits), NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        return text[digits..].Trim() switch
        {
            _ when number == 0 => null,
            "" or "s" or "sec" => number,
            "ms" or "msec" => Math.Max(1, number / 1000),
            "m" or "min" => number * 60,
            "h" or "hr" => number * 3600,
            _ => null,
        };
    }
}
