using System.Text.RegularExpressions;
using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Patroni;

/// <summary>The settings in the file of one node, by their paths. It remembers which of them the import has used.
/// <see cref="ReplicaRest"/> lists all others.</summary>
internal sealed partial class ManagerSettings(IReadOnlyDictionary<string, string> values)
{
    private readonly HashSet<string> _used = [];

    /// <summary>The name of the node.</summary>
    public string Node { get; set; } = "";

    public IEnumerable<KeyValuePair<string, string>> Unused => values.Where(v => !_used.Contains(v.Key));

    /// <summary>The unused settings below a path, in file order, each with the rest of its path.</summary>
    public IEnumerable<(string Key, string Value)> Below(string path) =>
        Unused
            .Where(v => v.Key.StartsWith($"{path}.", StringComparison.Ordinal))
            .Select(v => (v.Key[(path.Length + 1)..], v.Value));

    /// <summary>Null: it is not set. This does not count as using it.</summary>
    public string? Peek(string path) => values.GetValueOrDefault(path);

    /// <summary>The value of the first of these paths that is set; null: none is.</summary>
    public string? Take(params string[] paths)
    {
        if (Array.Find(paths, values.ContainsKey) is not { } path)
            return null;
        _used.Add(path);
        return values[path];
    }

    /// <summary>Null: it is not set, or is no switch and so stays unused.</summary>
    public bool? Switch(string path)
    {
        bool? isOn = Peek(path)?.ToUpperInvariant() switch
        {
            "TRUE" or "ON" or "YES" or "1" or "QUORUM" => true,
            "FALSE" or "OFF" or "NO" or "0" => false,
            _ => null,
        };
        if (isOn is not null)
            _used.Add(path);
        return isOn;
    }

    /// <summary>Null: it is not set, or is no number and so stays unused.</summary>
    public int? Number(string path)
    {
        if (!int.TryParse(Peek(path), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
            return null;
        _used.Add(path);
        return number;
    }

    /// <summary>Reads the files of repmgr (<c>key = 'value'</c>, also without the equals sign) and of pg_auto_failover
    /// (the same in sections).</summary>
    /// <exception cref="FormatException">A line is no setting, or a limit is exceeded.</exception>
    public static IReadOnlyDictionary<string, string> OfLines(string text)
    {
        var (found, section) = (new Dictionary<string, string>(StringComparer.Ordinal), "");
        foreach (
            var (index, line) in text.Split('\n')
                .Select(l => l.Trim())
                .Index()
                .Where(l => l.Item is not ("" or ['#' or ';', ..]))
        )
        {
            if (line[0] == '[' && line.IndexOf(']', StringComparison.Ordinal) is > 0 and var end)
            {
                section = line[1..end];
                continue;
            }
            if (SettingPattern().Match(line) is not { Success: true } match)
                throw new FormatException($"line {index + 1}: it is no setting");
            var path = SourceLimits.Below(section, match.Groups["key"].Value);
            SourceLimits.Check(index + 1, 0, path.Length, found.Count);
            var value = match.Groups["single"].Success
                ? EscapePattern().Replace(match.Groups["single"].Value, "'")
                : match.Groups["value"].Value.Trim();
            if (value.Length > 0)
                found[path] = value;
            else
                found.Remove(path);
        }
        return found;
    }

    [GeneratedRegex(
        @"^(?<key>[\w.-]+)\s*=?\s*('(?<single>(''|\\'|[^'])*)'|""(?<value>[^""]*)""|(?<value>[^#]*))",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex SettingPattern();

    [GeneratedRegex(@"''|\\'", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex EscapePattern();
}
