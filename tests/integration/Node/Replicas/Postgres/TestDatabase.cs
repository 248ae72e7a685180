using System.Collections.Concurrent;
using System.Diagnostics;
using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>A real PostgreSQL server in a directory of its own, without a TCP port. All its processes end with the
/// test.</summary>
internal sealed class TestDatabase : IAsyncDisposable
{
    private const int Port = 5432;
    private const int SegmentLine = 6;

    private static readonly SemaphoreSlim TemplateLock = new(1, 1);
    private static readonly ConcurrentDictionary<string, bool> TemplateUsers = new(StringComparer.Ordinal);

    private static string? _template;
    private static int _addresses;

    private readonly TemporaryDirectory _directory;

    private TestDatabase(TemporaryDirectory directory, DatabaseFiles files) => (_directory, Files) = (directory, files);

    public DatabaseFiles Files { get; set; }

    public DatabaseServer Server => new(Files);

    public DatabaseSettings Settings => new(Files);

    public PrimaryAddress Address => new(_directory.Root, Port, Files.Owner.Name, "");

    /// <summary>Address of this machine that only this server uses, once <see cref="Listen"/> was called. A run has
    /// more servers than a byte has values, so only those that need an address get one.</summary>
    public string Host =>
        field ??=
            $"127.{(Environment.ProcessId & 0x7f) + 100}.{Environment.ProcessId >> 7 & 0xff}."
            + $"{Interlocked.Increment(ref _addresses) + 1}";

    /// <summary>The server opens a port at its next start.</summary>
    public void Listen() => File.AppendAllText(Files.Settings, $"listen_addresses = '{Host}'\n");

    /// <summary>Starts the server as the distribution does, without drcm's settings.</summary>
    public Task StartPlainAsync() => RunAsync("pg_ctl", "start", "-w", "-D", Files.Data, "-l", Files.Log);

    /// <summary>Folders beside the data whose names go on like this, after the dot.</summary>
    public string[] Siblings(string ending) =>
        Directory.GetDirectories(Path.GetDirectoryName(Files.Data)!, $"data.{ending}*");

    /// <summary>A file outside of the data.</summary>
    public string Beside(string name) => _directory[name];

    /// <summary>Moves a folder onto a disk of its own; needs root.</summary>
    /// <param name="point">Where the disk is mounted. It may be the folder.</param>
    public async Task<SmallDisk> MountAsync(string folder, string point)
    {
        const int mebibytes = 512;
        Directory.Move(folder, Beside("moved"));
        Files.Owner.MakeFolder(point);
        var disk = await SmallDisk.MountAsync(point, mebibytes, CancellationToken.None);
        await CopyFolderAsync(Beside("moved"), point);
        return disk;
    }

    /// <summary>Account of the servers, because PostgreSQL refuses to run as root.</summary>
    private static Account Owner { get; } =
        Accounts.TryFindUser(Posix.EffectiveUser() == 0 ? PostgresProgram.Account : Me.User, out var account)
            ? account
            : throw new InvalidOperationException("there is no account for PostgreSQL");

    /// <summary>A new database; its server does not run yet.</summary>
    public static async Task<TestDatabase> MakeAsync()
    {
        Assert.SkipUnless(PostgresProgram.WhyUnavailable.Length == 0, PostgresProgram.WhyUnavailable);
        var directory = NewDirectory();
        // Each further database of a test needs a system identifier of its own.
        await (
            TestContext.Current.Test is { } test && TemplateUsers.TryAdd(test.UniqueID, true)
                ? CopyFolderAsync(await TemplateAsync(), directory["data"])
                : InitialiseAsync(directory["data"])
        );
        await File.AppendAllTextAsync(
            Path.Combine(directory["data"], "postgresql.conf"),
            $"""
            listen_addresses = ''
            unix_socket_directories = '{directory.Root}'
            port = {Port}
            shared_buffers = 16MB
            dynamic_shared_memory_type = mmap
            log_line_prefix = '%m [%p] %b '

            """
        );
        return await OfAsync(directory);
    }

    /// <summary>A running primary with the empty table <c>t</c>.</summary>
    public static async Task<TestDatabase> MakePrimaryAsync()
    {
        var primary = await MakeAsync();
        await primary.StartAsync();
        await primary.PromoteAsync();
        await primary.AskAsync("create table t (i int)");
        return primary;
    }

    /// <summary>A replica that has caught up and streams.</summary>
    public async Task<TestDatabase> MakeStandbyAsync(string name = "copy")
    {
        var replica = await CopyAsync();
        await replica.StartAsync(this, name);
        await replica.UntilAsync("select status from pg_stat_wal_receiver", "streaming");
        // The receiver says so as soon as the first data arrives. Only the sender knows when it has sent all.
        await UntilAsync($"select state from pg_stat_replication where application_name = '{name}'", "streaming");
        return replica;
    }

    /// <summary>Another node with a copy of the data; its server does not run yet.</summary>
    public async Task<TestDatabase> CopyAsync()
    {
        var directory = NewDirectory();
        await RunAsync("pg_basebackup", "-D", directory["data"], "-h", _directory.Root, "-c", "fast", "--no-sync");
        var settings = Path.Combine(directory["data"], "postgresql.conf");
        var text = await File.ReadAllTextAsync(settings);
        await File.WriteAllTextAsync(settings, text.Replace(_directory.Root, directory.Root, StringComparison.Ordinal));
        return await OfAsync(directory);
    }

    /// <summary>Starts the server as a replica.</summary>
    /// <param name="primary">Null: it receives no WAL.</param>
    /// <param name="name">Name of the copy.</param>
    public async Task StartAsync(TestDatabase? primary = null, string name = "copy")
    {
        Settings.Write(primary?.Address.ConnInfo(name) ?? "", SyncList.Closed);
        await Server.StartAsync(CancellationToken.None);
    }

    /// <summary>A session that finds the tables of tests.</summary>
    public async Task<DatabaseSession> OpenAsync()
    {
        var session = await DatabaseSession.OpenAsync(
            Server.Running ?? throw new DatabaseException("PostgreSQL does not run"),
            Files.Owner,
            CancellationToken.None
        );
        _ = await session.AskAsync("set search_path = public", CancellationToken.None);
        return session;
    }

    /// <summary>Runs one statement in a session of its own.</summary>
    public async Task<string?> AskAsync(string statement)
    {
        await using var session = await OpenAsync();
        return await session.OneAsync(statement, CancellationToken.None);
    }

    /// <summary>Waits until the answer is this one.</summary>
    public async Task UntilAsync(string statement, string expected)
    {
        await using var session = await OpenAsync();
        await Wait.UntilAsync(
            $"{statement} gives {expected}",
            async limit => await session.OneAsync(statement, limit) == expected,
            TestContext.Current.CancellationToken
        );
    }

    public async Task PromoteAsync(SyncList? list = null)
    {
        await using var session = await OpenAsync();
        await new ReplicaPromotion(Server, Settings, new ServerLimits(Files)).RunAsync(
            session,
            list ?? SyncList.Nobody,
            CancellationToken.None
        );
    }

    /// <summary>As a power cut does: no process writes a last word, and no memory stays.</summary>
    public void Kill()
    {
        // A process that is just being started is not in the first list.
        while (Postmaster.Processes(Files).ToArray() is { Length: > 0 } processes)
        {
            foreach (var process in processes)
                _ = Posix.Kill(process, Posix.SigKill);
            // Each list reads all of /proc, which would take the processor from those that have to end.
            SpinWait.SpinUntil(() => processes.All(id => ProcessStat.Of(id) is not { IsAlive: true }), Wait.Limit);
        }
        // A server that is killed leaves a System V segment, of which a machine has only some thousands.
        if (
            Files
                .Owner.TextOf(Postmaster.FileOf(Files))
                .Split('\n')
                .ElementAtOrDefault(SegmentLine)
                ?.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            is not [_, var id]
        )
            return;
        using var removal = Process.Start(
            new ProcessStartInfo("ipcrm", ["-m", id]) { UseShellExecute = false, RedirectStandardError = true }
        )!;
        removal.WaitForExit();
    }

    public ValueTask DisposeAsync()
    {
        Kill();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    private static async Task<TestDatabase> OfAsync(TemporaryDirectory directory) =>
        new(directory, await new DatabaseSearch().FindAsync(directory["data"], CancellationToken.None));

    /// <summary>A folder in which the servers may write.</summary>
    public static TemporaryDirectory NewDirectory()
    {
        var directory = new TemporaryDirectory();
        FileOwner.Give(directory.Root, Owner);
        return directory;
    }

    /// <summary>Empty data to copy, because <c>initdb</c> takes longer than most tests.</summary>
    private static async Task<string> TemplateAsync()
    {
        await TemplateLock.WaitAsync(CancellationToken.None);
        try
        {
            return _template ??= await MakeTemplateAsync();
        }
        finally
        {
            TemplateLock.Release();
        }
    }

    private static async Task<string> MakeTemplateAsync()
    {
        // It is removed with the temporary folder of the whole run.
        var folder = Directory.CreateTempSubdirectory("drcm-").FullName;
        FileOwner.Give(folder, Owner);
        await InitialiseAsync(folder);
        return folder;
    }

    /// <summary>Only the owner of the data may log in, as on Debian.</summary>
    private static Task InitialiseAsync(string data) =>
        RunAsync("initdb", "-D", data, "-A", "peer", "--no-sync", "--locale=C");

    private static async Task CopyFolderAsync(string from, string to) =>
        _ = await DatabasePrograms.RunHereAsync(
            ["cp", "-aT", from, to],
            TimeSpan.FromMinutes(2),
            CancellationToken.None
        );

    private static async Task RunAsync(string program, params string[] arguments)
    {
        var files = new DatabaseFiles("/", "", PostgresProgram.Directory!, 0, Owner, "");
        _ = await new DatabasePrograms(files).RunAsync(
            program,
            arguments,
            TimeSpan.FromMinutes(2),
            CancellationToken.None
        );
    }
}
