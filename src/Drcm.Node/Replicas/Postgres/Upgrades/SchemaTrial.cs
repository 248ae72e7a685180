using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Postgres.Upgrades;

/// <summary>Creates all objects of the running server, without rows, in a copy of the empty new cluster.
/// <c>pg_upgrade</c> does the same, but only after the stop: its check misses a view on a catalog column that the new
/// version lacks.</summary>
/// <param name="role">The role that has created both clusters.</param>
internal sealed class SchemaTrial(DatabaseFiles oldCluster, DatabaseFiles newCluster, string workFolder, string role)
{
    /// <summary>The free space that the trial leaves to the database: eight segments of WAL.</summary>
    private const long ReserveBytes = 128 << 20;

    /// <summary>The options of a server that is thrown away. With <c>-b</c>, as in <c>pg_upgrade</c>, it starts no
    /// subscription.</summary>
    private const string ServerOptions =
        "-b -c listen_addresses= -c unix_socket_permissions=0700 -c archive_mode=off -c fsync=off -c wal_keep_size=0";

    /// <summary>The timeout of each program, whose duration grows with the number of tables.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(12);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly string _data = DataIn(workFolder);

    /// <summary>The dump. It may have passwords of other servers, so only the owner may enter its folder.</summary>
    private string Script => Path.Combine(_data, "schema.sql");

    public static string DataIn(string workFolder) => Path.Combine(workFolder, "trial");

    /// <param name="options">Options that give a temporary server the settings of the new cluster.</param>
    /// <exception cref="DatabaseException">The new version rejects an object, or the trial has failed.</exception>
    public async Task RunAsync(string options, OwnFolders folders, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _ = folders.Make(_data);
        var trial = CreateObjectsAsync(options, end.Token);
        try
        {
            while (
                await Task.WhenAny(trial, Task.Delay(PollInterval, newCluster.Time, CancellationToken.None)) != trial
            )
            {
                if (new DriveInfo(workFolder).AvailableFreeSpace < ReserveBytes)
                    throw new DatabaseException($"the catalogs would fill the disk of {workFolder}; make room there");
            }
            await trial;
        }
        finally
        {
            await end.CancelAsync();
            await trial.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await new DatabaseServer(newCluster with { Data = _data }).StopAtOnceAsync();
            folders.Remove(folder => folder.Path == _data);
        }
    }

    private async Task CreateObjectsAsync(string options, CancellationToken token)
    {
        var live = Postmaster.Of(oldCluster) ?? throw new DatabaseException("PostgreSQL does not run");
        string[] login = ["-w", "-U", role, "-p", $"{live.Port}", "-h"];
        string[] dump = ["--schema-only", "--binary-upgrade", "--quote-all-identifiers", "--no-role-passwords"];
        await CallAsync("/bin/cp", ["-RT", newCluster.Data, _data], token);
        await CallAsync("pg_dumpall", [.. login, live.Socket, .. dump, "--lock-wait-timeout=60s", "-f", Script], token);
        options +=
            $" {ServerOptions} -p {live.Port} -k {workFolder} -c data_directory={_data}"
            + $" -c external_pid_file={_data}/external.pid";
        // A server whose start is interrupted could appear after the cleanup.
        string[] start = ["start", "-w", "-t", "600", "-D", _data, "-l", $"{_data}/trial.log", "-o", options];
        await CallAsync("pg_ctl", start, CancellationToken.None);
        var output = new StringBuilder();
        try
        {
            string[] quiet = ["-Xq", "-o", "/dev/null", "-v", "ON_ERROR_STOP=1", "-v", "VERBOSITY=terse"];
            await CallAsync("psql", [.. login, workFolder, .. quiet, "-f", Script, "postgres"], token, output);
        }
        catch (DatabaseException e)
        {
            throw new DatabaseException(Rejection(output.ToString()) ?? e.Message, e);
        }
    }

    private Task<string> CallAsync(
        string program,
        string[] arguments,
        CancellationToken token,
        StringBuilder? output = null
    ) =>
        new DatabasePrograms(newCluster).RunAsync(
            program,
            arguments,
            Timeout,
            token,
            text => output?.Append(text),
            [$"PGOPTIONS={DatabaseSession.Settings}"],
            new ServerEnvironment(newCluster).Variables
        );

    /// <summary>The last error of psql, with the object and the database from the comments above its line.</summary>
    /// <returns>Null: no statement has failed.</returns>
    private string? Rejection(string output)
    {
        if (
            output.Split($"psql:{Script}:") is not [_, .., var last]
            || last.Split('\n')[0].Split(':', 2) is not [var number, var error]
            || !int.TryParse(number, out var line)
        )
            return null;
        string? LastAfter(string start) =>
            newCluster
                .Owner.Read(() =>
                    File.ReadLines(Script).Take(line).LastOrDefault(l => l.StartsWith(start, StringComparison.Ordinal))
                )
                ?[start.Length..];
        var what = LastAfter("-- Name: ")?.Split(["; Type: ", "; Schema: ", "; Owner: "], StringSplitOptions.None)
            is [var name, var kind, var schema, ..]
            ? $"{kind} {(schema == "-" ? "" : $"{schema}.")}{name}"
            : "an object";
        var place = LastAfter("-- Database \"") is { } database ? $" in the database {database.Split('"')[0]}" : "";
        return $"PostgreSQL {newCluster.Version} rejects {what}{place}: {Words.Clip(error.Trim())}; "
            + "change or drop that object, and repeat the command";
    }
}
