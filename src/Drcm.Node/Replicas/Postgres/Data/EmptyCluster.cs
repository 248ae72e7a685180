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
    /// <exception cref="DatabaseException">PostgreSQL is not installed, or its disk is not mounted.</exception>
    public static async Task<EmptyCluster?> OfAsync(
        string cluster,
        CancellationToken cancellationToken,
        string debian = DatabaseSearch.Debian,
        string programs = ""
    )
    {
        var missing = await FindAsync(cluster, new DatabaseSearch(debian, programs), debian, cancellationToken);
        if (missing is null)
            return null;
        var data = missing.Data.Length > 0 ? missing.Data : DebianData + cluster;
        ContainerNeeds.Require(data);
        // That disk may have the database.
        return Tablespace.UnmountedAbove(data, Tablespace.MountsAtBoot) is { } point
            ? throw new DatabaseException($"{point} of {Tablespace.MountsAtBoot} is not mounted; mount it")
            : missing;
    }

    private static async Task<EmptyCluster?> FindAsync(
        string cluster,
        DatabaseSearch search,
        string debian,
        CancellationToken cancellationToken
    )
    {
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

    /// <summary>Creates a cluster that the first base backup will replace.</summary>
    /// <exception cref="DatabaseException">It cannot be created.</exception>
    public async Task CreateAsync(CancellationToken cancellationToken)
    {
        if (await InitAsync(Data.Length == 0 ? [] : ["-A", "peer"], cancellationToken) is { } files)
            files.Owner.Store(files.Untouched, "");
    }

    /// <summary>Creates a cluster for the first primary. Its locale sorts alike in all images and distributions.
    /// </summary>
    /// <exception cref="DatabaseException">It cannot be created.</exception>
    public Task CreateFirstAsync(CancellationToken cancellationToken) =>
        InitAsync(
            [
                "--encoding=UTF8",
                "--locale=C.UTF-8",
                "--data-checksums",
                "--auth-local=peer",
                "--auth-host=scram-sha-256",
            ],
            cancellationToken
        );

    /// <param name="options">For <c>initdb</c>, which refuses a folder that is not empty.</param>
    /// <returns>Null: Debian has chosen the folder.</returns>
    private async Task<DatabaseFiles?> InitAsync(string[] options, CancellationToken cancellationToken)
    {
        var owner = DatabaseSearch.DefaultOwner();
        if (Data.Length == 0)
        {
            await DatabasePrograms.RunHereAsync(
                ["pg_createcluster", "--start-conf=manual", .. Cluster.Split('/'), "--", .. options],
                Timeout,
                cancellationToken
            );
            return null;
        }
        if (new FileInfo(Data).LinkTarget is { } target && !Directory.Exists(Data))
            throw new DatabaseException(
                $"{Data} is a link to {target}, which does not exist; mount its disk, or create that directory"
            );
        _ = BestEffort.Do(() => MakeFolder(owner), why => throw new DatabaseException(why));
        var files = new DatabaseFiles(Data, "", Search.ProgramsOf(Version), Version, owner, "");
        _ = await new DatabasePrograms(files).RunAsync("initdb", ["-D", Data, .. options], Timeout, cancellationToken);
        return files;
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
