namespace Drcm.Consensus;

/// <summary>Content of the file <see cref="FileName"/> in a log's directory: the format of the log and, if it is above
/// 1, the feature level that its entries need. A release that does not know the format or the level refuses the log
/// before it takes part in the cluster.</summary>
public static class LogFormat
{
    public const string FileName = "format";

    /// <summary>Longest content of the file.</summary>
    internal const int BytesMax = 64;

    /// <summary>Log format 2: <see cref="Storage.EntryStore"/>, entries framed by
    /// <see cref="Entries.EntryFrame"/>.</summary>
    internal const string Plain = "drcm-log 2\n";

    private const string WithFeatures = "drcm-log 2, features ";

    /// <summary>Content of the file.</summary>
    /// <param name="level">The feature level; 1 for a log that needs no features beyond the first release.</param>
    public static string Of(int level) =>
        level <= 1 ? Plain : string.Create(CultureInfo.InvariantCulture, $"{WithFeatures}{level}\n");

    /// <summary>Whether the file is empty, or has only zeros. Releases before feature level 6 did not flush its first
    /// content, which was <see cref="Plain"/>. So a power cut could leave such a file beside a complete log.</summary>
    internal static bool IsUnwritten(string text) => !text.AsSpan().ContainsAnyExcept('\0');

    /// <summary>Returns the feature level; null if the log has another format.</summary>
    public static int? LevelOf(string text)
    {
        if (text == Plain)
            return 1;
        return
            text.StartsWith(WithFeatures, StringComparison.Ordinal)
            && text.EndsWith('\n')
            && int.TryParse(
                text.AsSpan()[WithFeatures.Length..^1],
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var level
            )
            && level > 1
            ? level
            : null;
    }
}
