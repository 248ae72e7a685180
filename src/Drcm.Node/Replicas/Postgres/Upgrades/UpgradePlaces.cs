using System.Text.RegularExpressions;
using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Upgrades;

/// <summary>Where the new version has its files. Nothing of the former version is moved.</summary>
/// <param name="Former">The files that are in use.</param>
/// <param name="FormerCluster">As the row of cm.cfg has them.</param>
/// <param name="Version">The new major version.</param>
internal sealed record UpgradePlaces(DatabaseFiles Former, string FormerCluster, int Version)
{
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The new value for the row.</summary>
    public string Cluster => Renamed(FormerCluster);

    public bool IsOfDebian => !Path.IsPathRooted(FormerCluster);

    public string Data => IsOfDebian ? Renamed(Former.Data) : Cluster;

    /// <summary>The folder of <c>postgresql.conf</c>.</summary>
    public string Settings => IsOfDebian ? Path.Combine(DatabaseSearch.Debian, Cluster) : Data;

    /// <summary>For the sockets and the messages of <c>pg_upgrade</c>.</summary>
    public string Work => WorkOf(Data);

    public string FormerSettings => Path.GetDirectoryName(Former.Settings)!;

    public static string WorkOf(string data) => $"{data}.upgrade";

    /// <summary>The text of a file of settings, with the new places for the former ones.</summary>
    public string Adapted(string text)
    {
        var names = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            [FormerSettings] = Settings,
            [Former.Data] = Data,
            [FormerCluster.TrimEnd('/')] = Cluster,
        };
        // As in the name of the file with the process number.
        if (IsOfDebian)
            names[$"/{FormerCluster.Replace('/', '-')}.pid"] = $"/{Cluster.Replace('/', '-')}.pid";
        string Pattern(string name) =>
            (name.EndsWith(".pid", StringComparison.Ordinal) ? "" : @"(?<![\w./-])")
            + Regex.Escape(name)
            + @"(?![\w.-])";
        var any = string.Join('|', names.Keys.OrderByDescending(name => name.Length).Select(Pattern));
        return Regex.Replace(text, any, match => names[match.Value], RegexOptions.None, MatchTimeout);
    }

    /// <summary>The last folder that has the name of the version gets the new one. Otherwise the path ends with it.
    /// </summary>
    private string Renamed(string path)
    {
        var parts = path.TrimEnd('/').Split('/');
        var (at, ending) = (Array.LastIndexOf(parts, $"{Former.Version}"), $"-{Former.Version}");
        if (at >= 0)
            parts[at] = $"{Version}";
        else if (parts[^1].EndsWith(ending, StringComparison.Ordinal))
            parts[^1] = $"{parts[^1][..^ending.Length]}-{Version}";
        else
            parts[^1] += $"-{Version}";
        return string.Join('/', parts);
    }
}
