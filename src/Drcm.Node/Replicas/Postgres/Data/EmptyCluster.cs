using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>An empty PostgreSQL cluster to create on a node without data, so that the node has the files that its
/// distribution expects. The first base backup replaces the data, and the settings if they are in the data
/// directory.</summary>
/// <param name="Cluster">The PostgreSQL cluster, as cm.cfg names it.</param>
/// <param name="Version">Major version of PostgreSQL.</param>
/// <param name="Data">Its data directory; empty: Debian chooses one.</param>
internal sealed record EmptyCluster(string Cluster, int Version, string Data)
{
    /// <summary>Debian's default folder for the data of its clusters.</summary>
    private const string DebianData = "/var/lib/postgresql/";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    /// <summary>The path is not Debian's default, and is from a file that the account of PostgreSQL can write. So root
    /// does not create that folder or give it to the account, which could have named any path.</summary>
    private bool IsChosenByAccount { get; init; }

    /// <summary>Finds the programs.</summary>
    public DatabaseSearch Search { get; private init; } = new();

    /// <summary>What is missing, for messages.</summary>
    public string Name => Data.Length > 0 ? Data : $"the PostgreSQL cluster {Cluster}";

    /// <summary>The words that follow <see cref="Name"/> in a message.</summary>
    public string State => Data.Length > 0 ? "is empty" : "does not exist";

    /// <param name="debian">Settings of the clusters of Debian.</param>
    /// <param name="programs">The option of that name.</param>
    /// <returns>Null: the cluster has data.</returns>
    /// <exception cref="DatabaseException">PostgreSQL is not installed.</exception>
    public static async Task<EmptyCluster?> OfAsync(
        string cluster,
        CancellationToken cancellationToken,
        string debian = DatabaseSearch.Debian,
        string programs = ""
    )
    {
        var search = new DatabaseSearch(debian, programs);
        if (Path.IsPathRooted(cluster))
            return IsEmpty(cluster)
                ? new EmptyCluster(cluster, await search.VersionForAsync(cluster, cancellationToken), cluster)
                {
                    Search = search,
                }
                : null;
        var version = int.TryParse(cluster.Split('/')[0], out var major) ? major : 0;
        var settings = Path.Combine(debian, cluster, "postgresql.conf");
        if (!File.Exists(settings))
            return new EmptyCluster(cluster, version, "") { Search = search };
        var data = await DatabasePrograms.ReadSettingAsync(
            search.ProgramsOf(version),
            settings,
            "data_directory",
            cancellationToken
        );
        var isChosen = FileFacts.Of(settings)?.User != 0 && data != DebianData + cluster;
        return IsEmpty(data)
            ? new EmptyCluster(cluster, version, data) { Search = search, IsChosenByAccount = isChosen }
            : null;
    }

    /// <exception cref="DatabaseException">It cannot be created.</exception>
    public async Task CreateAsync(CancellationToken cancellationToken)
    {
        var owner = DatabaseSearch.DefaultOwner();
        if (Data.Length == 0)
        {
            await DatabasePrograms.RunHereAsync(
                ["pg_createcluster", "--start-conf=manual", .. Cluster.Split('/')],
                Timeout,
                cancellationToken
            );
            return;
        }
        if (new FileInfo(Data).LinkTarget is { } target && !Directory.Exists(Data))
            throw new DatabaseException(
                $"{Data} is a link to {target}, which does not exist; mount its disk, or create that directory"
            );
        _ = BestEffort.Do(() => MakeFolder(owner), why => throw new DatabaseException(why));
        var files = new DatabaseFiles(Data, "", Search.ProgramsOf(Version), Version, owner, "");
        _ = await new DatabasePrograms(files).RunAsync(
            "initdb",
            ["-D", Data, "-A", "peer"],
            Timeout,
            cancellationToken
        );
        owner.Store(files.Untouched, "");
    }

    private void MakeFolder(Account owner)
    {
        const UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        _ = BestEffort.Do(() => owner.Do(() => Directory.CreateDirectory(Data, mode)));
        if (FileFacts.Of(Data)?.User == owner.User)
            return;
        if (IsChosenByAccount)
            throw new IOException($"{Data} is no folder of {owner.Name}; make it, and give it to that account");
        RootWork.At(Data, open =>
        {
            Directory.CreateDirectory(open, mode);
            FileOwner.Give(open, owner);
        });
    }

    private static bool IsEmpty(string directory) =>
        !Directory.Exists(directory) || !Directory.EnumerateFileSystemEntries(directory).Any();
}
