using System.Text.RegularExpressions;
using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Upgrades;

/// <summary>The paths of the new PostgreSQL cluster in a major upgrade. Nothing of the former version is moved. <c>drcm
/// postgres upgrade</c> derives them from the former paths, so <c>17/main</c> becomes <c>18/main</c>.</summary>
/// <param name="Former">The files that are in use.</param>
/// <param name="FormerCluster">The former cluster as cm.cfg names it.</param>
/// <param name="Version">The new major version.</param>
internal sealed record UpgradePlaces(DatabaseFiles Former, string FormerCluster, int Version)
{
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The new cluster as cm.cfg will name it.</summary>
    public string Cluster => Renamed(FormerCluster);

    /// <summary>cm.cfg names the cluster as Debian does (<c>17/main</c>), not by a path. Its configuration is then
    /// outside the data directory.</summary>
    public bool IsOfDebian => !Path.IsPathRooted(FormerCluster);

    public string Data => IsOfDebian ? Renamed(Former.Data) : Cluster;

    /// <summary>The folder of <c>postgresql.conf</c>.</summary>
    public string Settings => IsOfDebian ? Path.Combine(DatabaseSearch.Debian, Cluster) : Data;

    /// <summary>The option <c>programs</c> as cm.cfg will have it: its last number that is the former version becomes
    /// the new one. Empty: the option is not set.</summary>
    /// <exception cref="DatabaseException">The path has no such number.</exception>
    public string Programs
    {
        get
        {
            var (former, number) = (Former.Choice?.Named ?? "", $@"(?<![\d.]){Former.Version}(?![\d.])");
            var match = Regex.Match(former, number, RegexOptions.RightToLeft, MatchTimeout);
            return former.Length == 0 ? ""
                : match.Success ? $"{former[..match.Index]}{Version}{former[(match.Index + match.Length)..]}"
                : throw new DatabaseException(
                    $"drcm cannot tell from programs={former} where PostgreSQL {Version} is; use a path with the "
                        + $"major version, such as a link /opt/postgres/{Former.Version}/bin"
                );
        }
    }

    /// <summary>Runs the programs of the new version.</summary>
    /// <exception cref="DatabaseException">They are not installed.</exception>
    public DatabasePrograms NewPrograms() =>
        new(Former with { Choice = null, Programs = new DatabaseSearch(programs: Programs).ProgramsOf(Version) });

    /// <summary>The folder for the sockets and the logs of <c>pg_upgrade</c>.</summary>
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

    /// <summary>The path for the new version. The last folder that is named after the former version gets the new
    /// number. Without such a folder, the path ends with <c>-VERSION</c>.</summary>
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
