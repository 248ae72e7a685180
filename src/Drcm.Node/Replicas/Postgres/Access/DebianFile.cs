using System.Text.RegularExpressions;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Parses a file that Debian's <c>pg_ctlcluster</c> reads beside <c>postgresql.conf</c>, with the syntax of
/// <c>read_conf_file</c> in PgCommon.pm. drcm starts PostgreSQL without that tool, so <c>ServerEnvironment</c> reads
/// <c>environment</c> and <c>pg_ctl.conf</c> through this class.</summary>
internal sealed partial class DebianFile
{
    /// <summary>The directory with the default file for clusters that lack their own.</summary>
    private const string Common = "/etc/postgresql-common";

    /// <summary>PostgreSQL's limit for nested includes.</summary>
    private const int DepthMax = 10;

    private readonly DatabaseFiles _files;

    /// <summary>Reads the file as the owner of the data.</summary>
    public DebianFile(DatabaseFiles files, string name)
    {
        _files = files;
        var directory = Path.GetDirectoryName(files.Settings)!;
        if (directory == files.Data)
            return;
        Place = Path.Combine(directory, name);
        Read(File.Exists(Place) ? Place : Path.Combine(Common, name), 0);
    }

    /// <summary>The path of the cluster's own file; null: the cluster does not have Debian's layout.</summary>
    public string? Place { get; }

    public Dictionary<string, string> Values { get; } = new(StringComparer.Ordinal);

    /// <summary>The lines that cannot be parsed, each as <c>FILE:LINE</c>.</summary>
    public List<string> InvalidLines { get; } = [];

    /// <summary>The value that the text between the quotes of a setting stands for.</summary>
    public static string Unescaped(string text) =>
        Escape().Replace(text, "${sign}").Replace("''", "'", StringComparison.Ordinal);

    private void Read(string path, int depth)
    {
        if (depth > DepthMax)
            return;
        foreach (
            var (index, line) in _files
                .Owner.TextOf(path)
                .Split('\n')
                .Index()
                .Where(l => l.Item.Trim() is [not '#', ..])
        )
        {
            if (Setting().Match(line) is not { Success: true } match)
            {
                InvalidLines.Add($"{path}:{index + 1}");
                continue;
            }
            var (name, value) = (match.Groups["name"].Value, Unescaped(match.Groups["value"].Value));
            if (Included(name, Path.Combine(Path.GetDirectoryName(path)!, value)) is not { } included)
                Values[name] = value;
            else
                foreach (var file in included)
                    Read(file, depth + 1);
        }
    }

    /// <returns>Null: the line is no include.</returns>
    private string[]? Included(string name, string path) =>
        name.ToUpperInvariant() switch
        {
            "INCLUDE" or "INCLUDE_IF_EXISTS" => [path],
            "INCLUDE_DIR" =>
            [
                .. BestEffort
                    .Read(() => _files.Owner.Read(() => Directory.GetFiles(path, "*.conf")), [])
                    .Where(f => Path.GetFileName(f)[0] != '.')
                    .Order(StringComparer.Ordinal),
            ],
            _ => null,
        };

    [GeneratedRegex(
        @"^\s*(?<name>[a-zA-Z0-9_.-]+)\s*(=|\s)\s*('(?<value>([^']|''|(?<=\\)')*)'|"
            + @"(?<value>-?[a-zA-Z0-9][a-zA-Z0-9._:/+-]*))\s*(#.*)?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex Setting();

    [GeneratedRegex(@"\\(?<sign>.)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Escape();
}
