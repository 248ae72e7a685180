using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Postgres.Upgrades;

/// <summary>Runs <c>pg_upgrade --link</c>. Its servers have no TCP port, and only the owner of the data reaches their
/// sockets. So they need no promotion in the replicated log, unlike other primaries (rule 1).</summary>
/// <param name="role">The role that has created both clusters.</param>
internal sealed class PgUpgrade(DatabaseFiles oldCluster, DatabaseFiles newCluster, string workFolder, string role)
{
    private const string Program = "pg_upgrade";

    /// <summary>The port of the temporary servers, which only names their sockets.</summary>
    private const int Port = 50432;

    /// <summary>The most lines of detail in the message about a failure.</summary>
    private const int LinesMax = 12;

    /// <summary>Options for both temporary servers: no replica confirms their commits, and their errors belong in the
    /// logs of <c>pg_upgrade</c>.</summary>
    private const string CommonOptions =
        "-c synchronous_standby_names= -c max_slot_wal_keep_size=-1 -c logging_collector=off "
        + "-c log_destination=stderr";

    /// <summary>The option that keeps the former server from waiting for an archive that hangs. Unlike
    /// <c>archive_mode</c>, it keeps the WAL that is not archived, in case the upgrade is undone.</summary>
    private const string KeepsWal = "-c archive_command=";

    private const string LittleMemory = "-c shared_buffers=32MB -c huge_pages=off";

    /// <summary>The timeout of <c>pg_upgrade</c>, whose duration grows with the number of tables. It also applies to
    /// each start and stop within it, which would otherwise have a minute.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromHours(12);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>The statements that bring extensions up to date, after <see cref="RunAsync"/>.</summary>
    public string[] ExtensionUpdates =>
        LinesOf(oldCluster.Owner.TextOf(Path.Combine(workFolder, "update_extensions.sql")));

    /// <summary>Runs <c>pg_upgrade --check</c>. The former server still runs, so the new one gets little
    /// memory.</summary>
    /// <exception cref="DatabaseException">The upgrade would fail.</exception>
    public Task CheckAsync(CancellationToken cancellationToken) =>
        RunAsync(["--check", "-p", $"{oldCluster.Port}"], LittleMemory, cancellationToken);

    /// <summary>Runs the <see cref="SchemaTrial"/>.</summary>
    /// <exception cref="DatabaseException">The upgrade would fail.</exception>
    public Task TrySchemaAsync(OwnFolders folders, CancellationToken cancellationToken) =>
        new SchemaTrial(oldCluster, newCluster, workFolder, role).RunAsync(
            $"{ConfigureServer(newCluster, "next")} {LittleMemory}",
            folders,
            cancellationToken
        );

    /// <exception cref="DatabaseException">It has failed. Its servers may still run.</exception>
    public Task RunAsync(CancellationToken cancellationToken) => RunAsync(["-p", $"{Port}"], "", cancellationToken);

    /// <summary>Kills <c>pg_upgrade</c>, which may have outlived a daemon, and then stops the servers of the new
    /// version.</summary>
    public static async Task EndAsync(DatabaseFiles newCluster, string workFolder)
    {
        // pg_upgrade and its child processes have this working directory, except for the servers.
        while (
            ProcessStat.All().Where(p => p.IsAlive && IsUpgradeProcess(p.Id, workFolder)).ToArray() is [_, ..] remaining
        )
        {
            foreach (var process in remaining)
                _ = Posix.Kill(process.Id, Posix.SigKill);
            await Task.Delay(PollInterval, newCluster.Time);
        }
        await new DatabaseServer(newCluster).StopAtOnceAsync();
        await new DatabaseServer(newCluster with { Data = SchemaTrial.DataIn(workFolder) }).StopAtOnceAsync();
    }

    /// <summary>Whether a process belongs to this upgrade. Its name is checked first, because the working directory of
    /// another program may be on a file server that hangs.</summary>
    private static bool IsUpgradeProcess(int id, string workFolder) =>
        BestEffort.Read(() => File.ReadAllText($"/proc/{id}/comm").Trim(), "")
            is Program
                or "sh"
                or "pg_ctl"
                or "pg_resetwal"
                or "postgres"
        && FileFacts.Of($"/proc/{id}/cwd")?.IsSameAs(FileFacts.Of(workFolder)) == true;

    private static string[] LinesOf(string text) =>
        [.. text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)];

    private async Task RunAsync(string[] options, string newServerOptions, CancellationToken cancellationToken)
    {
        var (output, port) = (new StringBuilder(), oldCluster.Port == Port ? Port + 1 : Port);
        // pg_upgrade writes its scripts to the working directory, which env -C sets.
        string[] arguments =
        [
            "-C",
            workFolder,
            Path.Combine(newCluster.Programs, Program),
            "--link",
            "-U",
            role,
            "-s",
            workFolder,
            "-P",
            $"{port}",
            "-b",
            oldCluster.Programs,
            "-d",
            oldCluster.Data,
            "-o",
            $"{ConfigureServer(oldCluster, "former")} {KeepsWal}",
            "-B",
            newCluster.Programs,
            "-D",
            newCluster.Data,
            "-O",
            $"{ConfigureServer(newCluster, "next")} -c archive_mode=off {newServerOptions}",
            "-j",
            $"{Math.Min(Environment.ProcessorCount, 4)}",
            .. options,
        ];
        try
        {
            _ = await new DatabasePrograms(newCluster).RunAsync(
                "/usr/bin/env",
                arguments,
                Timeout,
                cancellationToken,
                text => output.Append(text),
                environment: [$"PGCTLTIMEOUT={Timeout.TotalSeconds}"],
                ofOwner: new ServerEnvironment(newCluster).Variables
            );
        }
        catch (DatabaseException e)
        {
            throw new DatabaseException($"{Program} has failed: {FailureReason(output.ToString()) ?? e.Message}", e);
        }
    }

    /// <summary>Writes the configuration of a temporary server, and returns its options. With another
    /// <c>config_file</c>, the node does not take the server for its own.</summary>
    private string ConfigureServer(DatabaseFiles files, string name)
    {
        var (settings, access) = (
            Path.Combine(workFolder, $"{name}.conf"),
            Path.Combine(workFolder, $"{name}_hba.conf")
        );
        files.Owner.Store(settings, $"include '{files.OwnSettings}'\n");
        // The server refuses to start if it does not understand the administrator's lines.
        files.Owner.Store(access, $"local all all trust\n{files.Owner.TextOf(files.OwnAccess)}");
        return $"-c config_file={settings} -c hba_file={access} {CommonOptions}";
    }

    /// <summary>The cause of a failure: the output after the last successful step, and lines from the files that it
    /// names. Those files are deleted with the new cluster.</summary>
    private string? FailureReason(string output)
    {
        var lines = LinesOf(output)
            .Reverse()
            .TakeWhile(line => !line.EndsWith(" ok", StringComparison.Ordinal))
            .Reverse()
            .Where(line => line != "Failure, exiting" && !line.StartsWith("---", StringComparison.Ordinal));
        var message = string.Join(' ', string.Join(' ', lines).Split(' ', StringSplitOptions.RemoveEmptyEntries));
        var namedFiles = message.Split(' ', '"').Where(word => Path.GetExtension(word) is ".txt" or ".log").Distinct();
        var details = namedFiles.SelectMany(file =>
            LinesOf(newCluster.Owner.TextOf(Path.Combine(workFolder, file)))
                .Where(line => Path.GetExtension(file) == ".txt" || IsError(line))
                .TakeLast(LinesMax)
        );
        string[] all =
        [
            Words.Clip(message, LinesMax * 80),
            .. details.Take(LinesMax).Select(d => $"  {Words.Clip(d)}"),
        ];
        return message.Length == 0 ? null : string.Join('\n', all);
    }

    private static bool IsError(string line) =>
        ((string[])["FATAL:", "ERROR:", "PANIC:", "error:", "_hba.conf\""]).Any(word =>
            line.Contains(word, StringComparison.Ordinal) && !line.StartsWith("command:", StringComparison.Ordinal)
        );
}
