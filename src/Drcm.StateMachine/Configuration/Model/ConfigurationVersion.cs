namespace Drcm.StateMachine.Configuration.Model;

/// <summary>A configuration that the cluster has used. Each node keeps the newest ones as files in its spool.</summary>
/// <param name="Index">Log index since which it was in force. It is the number of the version.</param>
/// <param name="At">Null: the node joined the cluster later.</param>
/// <param name="By">Who applied it, and on which node; empty: nobody knows.</param>
/// <param name="Text">The applied cm.cfg, with its secrets.</param>
public sealed record ConfigurationVersion(LogIndex Index, DateTimeOffset? At, string By, string Text)
{
    /// <summary>Directory of the files in the spool.</summary>
    public const string Folder = "configurations";

    /// <summary>Older files are removed.</summary>
    public const int CountMax = 100;

    private const string Format = "drcm-configuration 1";

    /// <summary>Sorted like the versions.</summary>
    public string FileName => string.Create(CultureInfo.InvariantCulture, $"{Index.Value:D12}.cfg");

    /// <returns>Null: not written by <see cref="Render"/>, or by a later release.</returns>
    public static ConfigurationVersion? Parse(string fileName, string content) =>
        fileName.EndsWith(".cfg", StringComparison.Ordinal)
        && long.TryParse(fileName[..^4], NumberStyles.None, CultureInfo.InvariantCulture, out var index)
        && content.Split('\n', 4) is [Format, var at, var by, var text]
            ? new ConfigurationVersion(
                new LogIndex(index),
                DateTimeOffset.TryParse(at, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
                    ? time
                    : null,
                by,
                text
            )
            : null;

    public string Render() => string.Create(CultureInfo.InvariantCulture, $"{Format}\n{At:O}\n{By}\n{Text}");
}
