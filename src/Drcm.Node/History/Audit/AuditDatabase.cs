using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.Audit;

/// <summary>audit.db, opened by its only writer. Each transaction contains rows and the index up to which they reach,
/// so that a crash neither loses nor repeats an entry. Commits are not flushed one by one: after a loss of power the
/// newest transactions may be missing, and their entries are read from the log again.</summary>
internal sealed class AuditDatabase : IDisposable
{
    /// <summary>Tables that a file of an earlier release lacks.</summary>
    private const string AddedTables = StoredNeeds.Table + StoredBadChecks.Table;

    public const string FileName = "audit.db";

    /// <summary>Suffix of a damaged file that was set aside. An older one is replaced, so only one is kept.</summary>
    public const string SetAsideSuffix = ".damaged";

    /// <summary>The owner may write, the group of the directory may read.</summary>
    private const UnixFileMode FileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;

    /// <summary>How long to wait for another program's transaction on the file.</summary>
    private const int BusyMilliseconds = 5000;

    /// <summary>Room for the pages that a full transaction changes, so that none is written twice. SQLite allocates it
    /// only when it is needed.</summary>
    private const int CacheKibibytes = 8192;

    /// <summary>The write-ahead log is cut to this size after a reader has let it grow.</summary>
    private const int WalBytesKept = 16 * 1024 * 1024;

    /// <summary>Rows come in order and are read in ranges. With this size, there are half as many pages to write and to
    /// find as with SQLite's default.</summary>
    private const int PageBytes = 8192;

    /// <summary>Pages in the write-ahead log before they are copied into the file: as many as the log may keep.
    /// SQLite's default is a quarter of this, and flushes each page more often.</summary>
    private const int CheckpointPages = WalBytesKept / PageBytes;

    private readonly Statement _setMeta;

    /// <summary>Each connection has one user at a time, so SQLite need not lock every call. This can be set only before
    /// the first use of SQLite.</summary>
    static AuditDatabase()
    {
        SQLitePCL.Batteries_V2.Init();
        _ = SQLitePCL.raw.sqlite3_config(SQLitePCL.raw.SQLITE_CONFIG_MULTITHREAD);
        _ = SQLitePCL.raw.sqlite3_config(SQLitePCL.raw.SQLITE_CONFIG_MEMSTATUS, 0);
    }

    private AuditDatabase(SqliteConnection connection)
    {
        Connection = connection;
        _setMeta = new Statement(connection, "insert or replace into meta (key, value) values (?1, ?2)");
    }

    public SqliteConnection Connection { get; }

    /// <summary>Opens the file, or creates it.</summary>
    /// <exception cref="AuditDamagedException">The file is not an audit.db, or belongs to another release.</exception>
    /// <exception cref="SqliteException">The file is damaged, or the disk refuses.</exception>
    /// <exception cref="IOException">The file cannot be created in its directory.</exception>
    public static AuditDatabase Open(string path)
    {
        if (!File.Exists(path))
        {
            using var made = new FileStream(
                path,
                new FileStreamOptions
                {
                    Mode = System.IO.FileMode.CreateNew,
                    Access = FileAccess.Write,
                    UnixCreateMode = FileMode,
                }
            );
        }
        var connection = new SqliteConnection(
            new SqliteConnectionStringBuilder
            {
                DataSource = path,
                Mode = SqliteOpenMode.ReadWrite,
                Pooling = false,
                DefaultTimeout = BusyMilliseconds / 1000,
            }.ToString()
        );
        try
        {
            connection.Open();
            connection.Execute(
                $"pragma busy_timeout = {BusyMilliseconds}; pragma page_size = {PageBytes}; pragma journal_mode = wal; "
                    + "pragma synchronous = normal; "
                    + $"pragma journal_size_limit = {WalBytesKept}; pragma cache_size = -{CacheKibibytes}; "
                    + $"pragma wal_autocheckpoint = {CheckpointPages}; pragma trusted_schema = off"
            );
            Prepare(connection, path);
            return new AuditDatabase(connection);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>A database with the same tables, for a comparison. It is gone when its connection closes.</summary>
    public static AuditDatabase InMemory()
    {
        // Opened by a URI, so that attached files can be given by a URI as well.
        var connection = new SqliteConnection("Data Source=file::memory:;Pooling=False");
        connection.Open();
        Prepare(connection, ":memory:");
        return new AuditDatabase(connection);
    }

    /// <summary>Moves an unusable file out of the way, with its write-ahead log.</summary>
    /// <returns>The new path of the file.</returns>
    public static string SetAside(string path, string asideSuffix = SetAsideSuffix)
    {
        foreach (var suffix in (ReadOnlySpan<string>)["", "-wal", "-shm"])
        {
            if (File.Exists(path + suffix))
                File.Move(path + suffix, path + asideSuffix + suffix, overwrite: true);
            else
                File.Delete(path + asideSuffix + suffix);
        }
        return path + asideSuffix;
    }

    public void Begin() => Connection.Execute("begin immediate");

    public void Commit() => Connection.Execute("commit");

    /// <summary>The kernel's cache has the same pages.</summary>
    public void FreeCache() => Connection.Execute("pragma shrink_memory");

    /// <summary>A number from the table <c>meta</c>; 0: the key is not there.</summary>
    public long Number(string key) => Connection.Number("select value from meta where key = $1", key) ?? 0;

    public void Set(string key, long value) => _setMeta.With(1, key).With(2, value).Run();

    public void Execute(string text) => Connection.Execute(text);

    /// <summary>Attaches another audit.db for reading, as <c>kept</c>.</summary>
    public void Attach(string path) =>
        Connection.Execute(
            "attach database $1 as kept",
            $"file:{Uri.EscapeDataString(path).Replace("%2F", "/")}?mode=ro"
        );

    public void Dispose()
    {
        _setMeta.Dispose();
        Connection.Dispose();
    }

    /// <summary>Creates the tables that are missing.</summary>
    private static void Prepare(SqliteConnection connection, string path)
    {
        var version = connection.Number("pragma user_version");
        if (version == AuditSchema.Version && connection.Number("pragma application_id") == AuditSchema.ApplicationId)
        {
            connection.Execute(AddedTables);
            return;
        }
        if (version != 0 || connection.Number("select count(*) from sqlite_master") != 0)
            throw new AuditDamagedException(
                $"{path} has tables of version {version}; this release reads {AuditSchema.Version}"
            );
        connection.Execute(
            $"begin; {AuditSchema.Text} {AddedTables} "
                + $"pragma application_id = {AuditSchema.ApplicationId}; "
                + $"pragma user_version = {AuditSchema.Version}; commit"
        );
    }
}

/// <summary>The stored history is unusable. The file is set aside and rebuilt.</summary>
internal sealed class AuditDamagedException(string message) : Exception(message);
