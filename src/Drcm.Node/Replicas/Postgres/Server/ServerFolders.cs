using System.Runtime.InteropServices;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Creates the log file and the runtime folders of PostgreSQL, as the distribution's unit would before a
/// start. <c>/run</c> is empty after a boot.</summary>
internal sealed class ServerFolders(DatabaseFiles files)
{
    /// <summary>From this version on, statistics are in memory.</summary>
    private const int FirstWithoutStatisticsFolder = 15;

    private const UnixFileMode ForAll = (UnixFileMode)0b111_101_101;

    /// <summary>Makes the log if it is missing. The owner of the data may be unable to, as beside
    /// <c>/srv/pgdata</c>.</summary>
    /// <exception cref="IOException">It cannot be made.</exception>
    public void MakeLog()
    {
        if (FileFacts.Of(files.Log, followsLink: false) is not null)
            return;
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        if (BestEffort.Do(() => files.Owner.Do(() => new FileStream(files.Log, options).Dispose())))
            return;
        RootWork.At(files.Log, open =>
        {
            new FileStream(open, options).Dispose();
            FileOwner.Give(open, files.Owner);
        });
    }

    /// <summary>Checks that the next start can write the log file. A running server keeps writing to its open log, even
    /// if a rotation has given the file to root.</summary>
    /// <returns>A clause with the remedy; null: a start can write its log, or make it.</returns>
    public string? WhyNoLog() =>
        files.Owner.Read(IsLogDenied)
            ? $"let {files.Owner.Name} write to {files.Log}: until then, PostgreSQL does not start again"
            : null;

    /// <summary>Makes the missing folders of sockets and statistics. The owner chooses their paths, so root makes them
    /// only directly in <c>/run</c>.</summary>
    /// <returns>Whether one was made.</returns>
    public async Task<bool> MakeAsync(CancellationToken cancellationToken)
    {
        var made = false;
        string[] names =
            files.Version < FirstWithoutStatisticsFolder
                ? ["unix_socket_directories", "stats_temp_directory"]
                : ["unix_socket_directories"];
        foreach (var name in names)
        {
            var value = await DatabasePrograms.ReadSettingAsync(
                files.Programs,
                files.Settings,
                name,
                cancellationToken,
                files.Owner
            );
            foreach (
                var path in value
                    .Split(',', StringSplitOptions.TrimEntries)
                    .Where(p => Path.IsPathRooted(p) && !Directory.Exists(p))
            )
                made |= BestEffort.Do(() => Make(Path.GetFullPath(path).TrimEnd('/')));
        }
        return made;
    }

    /// <summary>Whether writing to the log is denied. Opens the file as <c>pg_ctl</c> does, because it may be
    /// append-only. Does not wait for a pipe.</summary>
    private bool IsLogDenied()
    {
        const int flags = Posix.WriteOnly | Posix.Append | Posix.NonBlocking | Posix.CloseOnExec;
        using var log = Posix.Open(files.Log, flags, 0);
        return log.IsInvalid && Marshal.GetLastPInvokeError() == Posix.Eacces;
    }

    private void Make(string path)
    {
        if (Path.GetDirectoryName(path) is "/run" or "/var/run")
        {
            Directory.CreateDirectory(path, ForAll);
            FileOwner.Give(path, files.Owner);
        }
        else
            files.Owner.Do(() => Directory.CreateDirectory(path, ForAll));
    }
}
