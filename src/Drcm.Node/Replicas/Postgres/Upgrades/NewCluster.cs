using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Upgrades;

/// <summary>Creates the target of <c>pg_upgrade</c>: an empty PostgreSQL cluster of the new version, with the
/// administrator's configuration files.</summary>
internal sealed class NewCluster(ReplicaContext context, UpgradePlaces places, OwnFolders folders)
{
    /// <summary>From this version on, <c>initdb</c> switches checksums on.</summary>
    private const int FirstWithChecksums = 18;

    /// <summary>Reads the options of <c>initdb</c> that have to be the same in both clusters.</summary>
    private const string InitOptionsQuery = """
        select pg_get_userbyid(10), pg_encoding_to_char(encoding), datcollate, datctype,
          pg_size_bytes(current_setting('wal_segment_size')) >> 20, current_setting('data_checksums')
        from pg_database where datname = 'template0'
        """;

    private static readonly TimeSpan InitdbTimeout = TimeSpan.FromMinutes(5);

    private readonly DatabaseFiles _former = context.Files;

    /// <summary>Runs <c>initdb</c> with the options of the running cluster, and copies the configuration.</summary>
    /// <returns>Its files, with drcm's settings; and the role that has created both clusters.</returns>
    /// <exception cref="DatabaseException">It cannot be made, or would not start.</exception>
    /// <exception cref="IOException">The disk refuses.</exception>
    public async Task<(DatabaseFiles Files, string Role)> MakeAsync(CancellationToken cancellationToken)
    {
        await using var local = new LocalSession(_former);
        var row = (await (await local.GetAsync(cancellationToken)).AskAsync(InitOptionsQuery, cancellationToken))[0];
        var (superuser, encoding, collation, ctype) = (row[0]!, row[1]!, row[2], row[3]);
        var (segmentMegabytes, hasChecksums) = (row[4], row[5] == "on");
        CreateFolderLike(places.Data, _former.Data);
        _ = folders.Make(places.Work);
        string[] arguments =
        [
            "-D",
            places.Data,
            "-A",
            "peer",
            "-U",
            superuser,
            "-E",
            encoding,
            "--locale=C",
            $"--lc-collate={collation}",
            $"--lc-ctype={ctype}",
            $"--wal-segsize={segmentMegabytes}",
            .. hasChecksums ? ["-k"]
            : places.Version < FirstWithChecksums ? []
            : (string[])["--no-data-checksums"],
            .. File.GetUnixFileMode(_former.Data).HasFlag(UnixFileMode.GroupRead) ? ["-g"] : (string[])[],
        ];
        _ = await places.NewPrograms().RunAsync("initdb", arguments, InitdbTimeout, cancellationToken);
        if (places.IsOfDebian)
            CreateFolderLike(places.Settings, places.FormerSettings);
        _former.Owner.Do(CopyConfiguration);
        return (await FindAndVerifyAsync(cancellationToken), superuser);
    }

    /// <summary>Entries of the data directory that the new cluster does not get, such as many logs.</summary>
    public string[] LeftOut()
    {
        var entries = new UserFiles(_former);
        return _former.Owner.Read<string[]>(() => [.. entries.All.Where(e => !entries.IsSmall(e)).Select(e => e.Name)]);
    }

    /// <summary>Stores drcm's settings for a server that receives nothing.</summary>
    public static void WriteSettings(ReplicaContext context, DatabaseFiles files) =>
        new DatabaseSettings(files, context.Nodes, context.Settings, context.Tls).Write("", SyncList.Closed);

    private void CreateFolderLike(string folder, string model)
    {
        MakeWithParents(Path.GetDirectoryName(folder)!);
        _ = folders.Make(folder);
        _former.Owner.Do(() => File.SetUnixFileMode(folder, File.GetUnixFileMode(model)));
    }

    /// <summary>Creates a folder and its missing parents. Everybody may enter them, as with Debian's own.</summary>
    private void MakeWithParents(string folder)
    {
        const UnixFileMode enter =
            UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;
        if (Directory.Exists(folder))
            return;
        MakeWithParents(Path.GetDirectoryName(folder)!);
        _former.Owner.MakeFolder(folder);
        _former.Owner.Do(() => File.SetUnixFileMode(folder, File.GetUnixFileMode(folder) | enter));
    }

    private void CopyConfiguration()
    {
        var entries = new UserFiles(_former);
        // Debian has these elsewhere.
        foreach (var name in (string[])["postgresql.conf", "pg_hba.conf", "pg_ident.conf"])
            File.Delete(Path.Combine(places.Data, name));
        CopyAndAdapt(entries.All.Where(entries.IsSmall), places.Data);
        if (!places.IsOfDebian)
            return;
        CopyAndAdapt(new DirectoryInfo(places.FormerSettings).GetFileSystemInfos(), places.Settings);
        RewriteKeepingMode(Path.Combine(places.Settings, "start.conf"), "manual\n");
    }

    private void CopyAndAdapt(IEnumerable<FileSystemInfo> entries, string folder)
    {
        foreach (var entry in entries)
        {
            var path = Path.Combine(folder, entry.Name);
            File.Delete(path);
            UserFiles.Copy(entry, path);
            RestrictKeys(entry, path);
        }
        // Do not rewrite files through symbolic links: their targets are the administrator's originals.
        var withoutLinks = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.ReparsePoint,
        };
        foreach (var path in Directory.GetFiles(folder, "*.conf", withoutLinks))
            RewriteKeepingMode(path, places.Adapted(File.ReadAllText(path, Encoding.Latin1)));
    }

    /// <summary>Removes the group's access from copied private files that had another owner. PostgreSQL accepts a key
    /// of root that the group may read, but not such a key of its own.</summary>
    private void RestrictKeys(FileSystemInfo original, string copy)
    {
        const UnixFileMode ofGroup = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;
        if (original.LinkTarget is not null)
            return;
        if (original is DirectoryInfo folder)
        {
            foreach (var inner in folder.GetFileSystemInfos())
                RestrictKeys(inner, Path.Combine(copy, inner.Name));
        }
        else if (
            FileFacts.Of(original.FullName)?.User != _former.Owner.User
            && !original.UnixFileMode.HasFlag(UnixFileMode.OtherRead)
        )
            File.SetUnixFileMode(copy, original.UnixFileMode & ~ofGroup);
    }

    private static void RewriteKeepingMode(string path, string text)
    {
        var mode =
            File.GetUnixFileMode(File.Exists(path) ? path : Path.GetDirectoryName(path)!)
            & ~(UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute);
        DurableFile.Replace(path, Encoding.Latin1.GetBytes(text), made => File.SetUnixFileMode(made, mode));
    }

    /// <summary>Finds the new cluster as the node will when cm.cfg names it. Checks that the new version accepts the
    /// settings, and that they lead to the new data.</summary>
    private async Task<DatabaseFiles> FindAndVerifyAsync(CancellationToken cancellationToken)
    {
        var files = await new DatabaseSearch(programs: places.Programs).FindAsync(places.Cluster, cancellationToken);
        var data = files.Data;
        if (data == FileFacts.RealPath(places.Data))
        {
            WriteSettings(context, files);
            try
            {
                data = await new DatabasePrograms(files).ReadOwnSettingAsync("data_directory", cancellationToken);
            }
            catch (DatabaseException e)
            {
                throw new DatabaseException(
                    $"PostgreSQL {places.Version} refuses the settings: {e.Message}; correct that in "
                        + $"{places.FormerSettings} or in cm.cfg, from where they are copied",
                    e
                );
            }
        }
        return FileFacts.RealPath(data) == FileFacts.RealPath(places.Data)
            ? files
            : throw new DatabaseException(
                $"the settings would lead the new version to {data}; set data_directory only in {_former.Settings}"
            );
    }
}
