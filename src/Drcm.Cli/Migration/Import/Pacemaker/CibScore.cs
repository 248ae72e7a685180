namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Pacemaker's scores. They add up, and infinity stays infinite.</summary>
internal static class CibScore
{
    /// <summary>Pacemaker's <c>INFINITY</c>.</summary>
    public const long Infinity = 1_000_000;

    /// <summary>A score such as <c>100</c>, <c>-INFINITY</c> or <c>+INFINITY</c>; null if the text has another
    /// form.</summary>
    public static long? Of(string text) =>
        text.TrimStart('+') switch
        {
            "INFINITY" => Infinity,
            "-INFINITY" => -Infinity,
            var number => long.TryParse(
                number,
                NumberStyles.AllowLeadingSign,
                CultureInfo.InvariantCulture,
                out var score
            )
                ? Math.Clamp(score, -Infinity, Infinity)
                : null,
        };

    /// <summary>A prohibition outweighs every preference.</summary>
    public static long Sum(IEnumerable<long> scores) =>
        scores.Aggregate(0L, (sum, score) =>
            sum == -Infinity || score == -Infinity ? -Infinity : Math.Clamp(sum + score, -Infinity, Infinity)
        );
}
