using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>Runs pgBackRest as the database's server does: through a shell, as the owner of the data, and with the
/// server's environment.</summary>
internal sealed class PgBackRestProgram(DatabaseFiles files, PgBackRestCommand command)
{
    /// <summary>The remedy for a call that drcm cannot find.</summary>
    public const string HowToName = "if a script calls pgBackRest, set the option pgbackrest in [CM_OPTIONS]";

    private const string Setting = "archive_command";

    /// <summary>The variable that carries the shell text, because every user of the host can see arguments.</summary>
    private const string Carrier = "DRCM_BACKUP_COMMAND";

    /// <summary>The limit on the output. <c>info</c> prints some kilobytes for each backup.</summary>
    private const int OutputCharsMax = 32 << 20;

    private string Text => $"{command.Program} {command.Options}";

    /// <returns>Null: neither cm.cfg nor <c>archive_command</c> names pgBackRest.</returns>
    /// <exception cref="DatabaseException">The settings cannot be read.</exception>
    public static async Task<PgBackRestProgram?> FindAsync(ReplicaContext context, CancellationToken cancellationToken)
    {
        var files = context.Files;
        // On a replica, drcm's own file empties the command.
        var shared = context.WantedSettings().Settings.FirstOrDefault(line => PostgresSections.NameOf(line) == Setting);
        var archiveCommand =
            context.BackupCommand().Length > 0 ? ""
            : shared is not null ? Unquoted(shared.Split('=', 2)[1].Trim())
            : await DatabasePrograms.ReadSettingAsync(
                files.Programs,
                files.Settings,
                Setting,
                cancellationToken,
                files.Owner
            );
        return CommandOf(context, archiveCommand) is { } found ? new PgBackRestProgram(files, found) : null;
    }

    /// <summary>The call that cm.cfg names, or else that of <paramref name="archiveCommand"/>; null: none.</summary>
    public static PgBackRestCommand? CommandOf(ReplicaContext context, string archiveCommand) =>
        context.BackupCommand() is { Length: > 0 } named
            ? PgBackRestCommand.OfOption(named)
            : PgBackRestCommand.OfArchiveCommand(archiveCommand);

    /// <summary>What the program prints about its version: <c>pgBackRest 2.45</c>.</summary>
    /// <exception cref="DatabaseException">It does not run.</exception>
    public Task<string> VersionAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        new PgBackRestProgram(files, command with { Options = "" }).RunAsync(["version"], timeout, cancellationToken);

    /// <summary>Restores into a folder beside a running server. Whatever the site has configured, neither the restore
    /// nor its replay touches that server's links, spool or locks.</summary>
    /// <param name="options">The backup, the target and the like. <c>--repo=N</c> also applies to the replay.</param>
    /// <exception cref="DatabaseException">It has failed.</exception>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public async Task RestoreAsync(
        string folder,
        string[] options,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        string[] Given(string name) => [.. options.Where(option => option.StartsWith(name, StringComparison.Ordinal))];
        string[] arguments =
        [
            "restore",
            Into(folder),
            "--no-link-all",
            .. Given("--link-map=").Length == 0 ? (string[])["--reset-link-map"] : [],
            "--archive-mode=preserve",
            // A restore only empties the spool, so this folder is never created.
            $"--spool-path={folder}/drcm.spool",
            .. options,
        ];
        _ = await RunAsync(arguments, timeout, cancellationToken);
        // The line that pgBackRest writes lacks the site's prefix, and would take the lock of an asynchronous archiver.
        string[] fetch = [Into(folder), .. Given("--repo="), "--no-archive-async", "archive-get"];
        var call = $"{Text} {string.Join(' ', fetch.Select(word => ShellWords.Quoted(word)))}";
        var value = PostgresSections.Quote(call.Replace("%", "%%", StringComparison.Ordinal) + " %f \"%p\"");
        var file = Path.Combine(folder, "postgresql.auto.conf");
        var others = files
            .Owner.Read(() => File.ReadAllLines(file))
            .Where(line => PostgresSections.NameOf(line) != "restore_command");
        files.Owner.Store(file, string.Join('\n', others.Append($"restore_command = {value}\n")));
    }

    /// <summary>Kills what still restores into this folder. pgBackRest outlives a daemon that was killed, and would
    /// overwrite the next restore, with its target.</summary>
    public static void KillOrphans(string folder) => Orphans.Kill(Into(folder), folder);

    private static string Into(string folder) => $"--pg1-path={folder}";

    /// <returns>The whole output.</returns>
    /// <exception cref="DatabaseException">It has failed. The message has its first error.</exception>
    public async Task<string> RunAsync(string[] arguments, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var output = new StringBuilder();
        try
        {
            _ = await new DatabasePrograms(files).RunAsync(
                "/bin/sh",
                ["-c", $"eval \"${Carrier}\" '\"$@\"'", "sh", .. arguments],
                timeout,
                cancellationToken,
                text => output.Append(output.Length < OutputCharsMax ? text : ""),
                environment: [$"{Carrier}={Text}"],
                ofOwner: new ServerEnvironment(files).Variables
            );
            return output.ToString();
        }
        catch (DatabaseException e)
        {
            var error = output.ToString().Split("ERROR: ", 2).Skip(1).FirstOrDefault()?.Split('\n')[0];
            throw new DatabaseException($"pgbackrest: {WithoutSecrets(error ?? e.Message)}", e);
        }
    }

    /// <summary>Hides the secrets of the call and of the server's environment in a message.</summary>
    public string WithoutSecrets(string message)
    {
        var variables = new ServerEnvironment(files).Variables.Select(variable => variable.Split('=', 2));
        var words = variables.Select(parts => $"{parts[0]}={ShellWords.Quoted(parts[1])}").Append(Text);
        return Secrets.Of(string.Join(' ', words)).Hide(message);
    }

    /// <summary>The value of a setting as PostgreSQL reads it.</summary>
    private static string Unquoted(string value) =>
        value is ['\'', .. var inner, '\''] ? DebianFile.Unescaped(inner) : value;
}
