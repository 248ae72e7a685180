using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>Finds a PostgreSQL cluster by its name in Debian's layout (<c>17/main</c>) or by its data directory. cm.cfg
/// gives only that name; drcm needs the paths, version, owner and port to run the server.</summary>
/// <param name="debian">The directory with the settings of Debian's clusters.</param>
/// <param name="programs">The folder of PostgreSQL's programs, as cm.cfg sets it; empty: the distribution's.</param>
internal sealed class DatabaseSearch(string debian = DatabaseSearch.Debian, string programs = "")
{
    public const string Debian = "/etc/postgresql";

    /// <summary>The oldest supported major version. Older ones need a restart to follow another primary.</summary>
    private const int OldestVersion = 13;

    /// <summary>How many major versions the search tries. PostgreSQL has a new one each year.</summary>
    private const int VersionsMax = 50;

    private static readonly TimeSpan VersionTimeout = TimeSpan.FromSeconds(10);

    /// <param name="cluster">Name or data directory, as in cm.cfg.</param>
    /// <exception cref="DatabaseException">There is no such cluster, or this node cannot run it.</exception>
    public async Task<DatabaseFiles> FindAsync(string cluster, CancellationToken cancellationToken)
    {
        var files = Path.IsPathRooted(cluster)
            ? InspectDataDirectory(
                cluster.TrimEnd('/'),
                Path.Combine(FileFacts.RealPath(cluster), "postgresql.conf"),
                $"{cluster.TrimEnd('/')}.log"
            )
            : await FindDebianClusterAsync(cluster, cancellationToken);
        ContainerNeeds.Require(files.Data);
        _ = await ProgramsForAsync(files, cancellationToken);
        // An interrupted pg_rewind leaves the settings in the data directory empty, or as those of the primary.
        var saved = $"{files.Data}.{DatabaseFiles.SavedEnding}/{DatabaseFiles.SavedName}";
        var savedSettings = Path.Combine(saved, "postgresql.conf");
        var settings = Path.IsPathRooted(cluster) && File.Exists(savedSettings) ? savedSettings : files.Settings;
        var port = int.Parse(await ReadAsync("port"), CultureInfo.InvariantCulture);
        var hbaFile = await ReadAsync("hba_file");
        return files with { Port = port, Access = hbaFile.Replace(saved, files.Data, StringComparison.Ordinal) };

        Task<string> ReadAsync(string name) =>
            DatabasePrograms.ReadSettingAsync(files.Programs, settings, name, cancellationToken, files.Owner);
    }

    /// <summary>The data directory of a cluster, whatever it contains; null: this host has no such cluster.</summary>
    /// <exception cref="DatabaseException">Its settings cannot be read.</exception>
    public async Task<string?> DataOfAsync(string cluster, CancellationToken cancellationToken)
    {
        if (Path.IsPathRooted(cluster))
            return cluster.TrimEnd('/');
        var settings = Path.Combine(debian, cluster, "postgresql.conf");
        return File.Exists(settings) && int.TryParse(cluster.Split('/')[0], out var major)
            ? await DatabasePrograms.ReadSettingAsync(ProgramsOf(major), settings, "data_directory", cancellationToken)
            : null;
    }

    private async Task<DatabaseFiles> FindDebianClusterAsync(string cluster, CancellationToken cancellationToken)
    {
        var settings = Path.Combine(debian, cluster, "postgresql.conf");
        if (cluster.Split('/') is not [var version, { Length: > 0 } name] || !int.TryParse(version, out var major))
            throw new DatabaseException($"{cluster} is no PostgreSQL cluster; write VERSION/NAME or a data directory");
        if (!File.Exists(settings))
            throw new DatabaseException(
                $"there is no PostgreSQL cluster {cluster} here; pg_lsclusters lists those that exist"
            );
        var data = await DatabasePrograms.ReadSettingAsync(
            ProgramsOf(major),
            settings,
            "data_directory",
            cancellationToken
        );
        return InspectDataDirectory(data, settings, $"/var/log/postgresql/postgresql-{version}-{name}.log");
    }

    private DatabaseFiles InspectDataDirectory(string data, string settings, string log)
    {
        var version = FileFacts.Of(Path.Combine(data, "PG_VERSION")) is null
            ? ""
            : FileOwner.Of(data).TextOf(Path.Combine(data, "PG_VERSION")).Trim();
        if (!int.TryParse(version, out var major))
        {
            throw new DatabaseException(
                version.Length > 0
                    ? $"{data} belongs to PostgreSQL {version}; drcm needs {OldestVersion} or newer"
                    : $"{data} has no PostgreSQL database; mount its disk, create one, or correct the row in cm.cfg"
            );
        }
        if (major < OldestVersion)
            throw new DatabaseException($"{data} belongs to PostgreSQL {major}; drcm needs {OldestVersion} or newer");
        if (!File.Exists(settings))
            throw new DatabaseException(
                $"{settings} does not exist; on Debian, write VERSION/NAME instead of the directory"
            );
        // PostgreSQL's programs run as this account, with settings that others may have written.
        var owner = FileOwner.Of(data);
        if (owner.User == 0)
            throw new DatabaseException($"{data} belongs to root; give it to the account of PostgreSQL");
        // Resolve links, so that a base backup goes to the disk that has the data.
        return new DatabaseFiles(FileFacts.RealPath(data), settings, ProgramsOf(major), major, owner, log);
    }

    /// <summary>The version for a data directory that is still empty: that of the programs which cm.cfg names, the one
    /// in its path, as in the packages of PostgreSQL, or the newest one that is installed.</summary>
    /// <exception cref="DatabaseException">PostgreSQL is not installed.</exception>
    public async Task<int> VersionForAsync(string directory, CancellationToken cancellationToken)
    {
        if (programs.Length > 0)
            return await NamedVersionAsync(DefaultOwner(), cancellationToken);
        if (
            directory.Split('/').Select(p => int.TryParse(p, out var v) ? v : 0).FirstOrDefault(v => v >= OldestVersion)
            is > 0
                and var versionInPath
        )
            return versionInPath;
        return NewestInstalled()
            ?? VersionIn(await DatabasePrograms.RunHereAsync(["postgres", "-V"], VersionTimeout, cancellationToken));
    }

    /// <summary>The account that gets new data.</summary>
    /// <exception cref="DatabaseException">It does not exist.</exception>
    public static Account DefaultOwner() =>
        Accounts.TryFindUser("postgres", out var owner)
            ? owner
            : throw new DatabaseException("there is no account postgres; install the server package of PostgreSQL");

    /// <summary>The folder of the programs for these data.</summary>
    /// <exception cref="DatabaseException">They are missing, or have another major version.</exception>
    public async Task<string> ProgramsForAsync(DatabaseFiles files, CancellationToken cancellationToken)
    {
        var version = programs.Length > 0 ? await NamedVersionAsync(files.Owner, cancellationToken) : files.Version;
        return version == files.Version
            ? ProgramsOf(version)
            : throw new DatabaseException(
                $"{files.Data} needs PostgreSQL {files.Version}, and {programs} has PostgreSQL {version}; "
                    + "correct programs in cm.cfg"
            );
    }

    /// <exception cref="DatabaseException">That version is not installed.</exception>
    public string ProgramsOf(int version) =>
        programs.Length > 0
            ? Named()
            : PostgresCheck.ProgramPlaces($"{version}").FirstOrDefault(HasPrograms)
                ?? throw new DatabaseException(
                    NewestInstalled() is { } other
                        ? $"PostgreSQL {version} is needed, and this host has PostgreSQL {other}; "
                            + $"install the server package of {version}"
                        : $"the programs of PostgreSQL {version} are missing; install its server package"
                );

    private string Named() =>
        HasPrograms(programs)
            ? Path.TrimEndingDirectorySeparator(programs)
            : throw new DatabaseException($"{programs} has no PostgreSQL; install it, or correct programs in cm.cfg");

    /// <summary>The version of the programs that cm.cfg names. They run as the owner, who may alter them.</summary>
    private async Task<int> NamedVersionAsync(Account owner, CancellationToken cancellationToken)
    {
        var build = new DatabasePrograms(new DatabaseFiles("", "", Named(), 0, owner, ""));
        return VersionIn(await build.RunAsync("postgres", ["-V"], VersionTimeout, cancellationToken));
    }

    /// <param name="said">Such as <c>postgres (PostgreSQL) 15.18</c> or <c>18beta1</c>, after any warnings.</param>
    private static int VersionIn(string said) =>
        said.TrimEnd()
            .Split('\n')[^1]
            .Split(' ')
            .Select(word => int.TryParse(string.Concat(word.TakeWhile(char.IsAsciiDigit)), out var v) ? v : 0)
            .FirstOrDefault(v => v > 0);

    /// <summary>Skips the last place, <c>/usr/bin</c>, which would match every version.</summary>
    private static int? NewestInstalled() =>
        Enumerable
            .Range(OldestVersion, VersionsMax)
            .Select(v => (int?)v)
            .LastOrDefault(v => PostgresCheck.ProgramPlaces($"{v}").SkipLast(1).Any(HasPrograms));

    private static bool HasPrograms(string place) => File.Exists(Path.Combine(place, "postgres"));
}
