using System.Text.RegularExpressions;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Notices that somebody has removed a file which new sessions need, and which only a start makes again: the
/// socket, or the shared memory (<c>RemoveIPC</c> of systemd). Open sessions go on, also those of drcm.</summary>
internal sealed partial class LostFiles(ReplicaContext context, MaintenanceHold hold, OwnServer own)
{
    /// <summary>Stops a server that refuses new sessions. A replica then starts again, and a takeover follows the stop
    /// of a primary.</summary>
    /// <param name="mayLackSocket">The clients of a primary still come by TCP.</param>
    /// <returns>Whether the server was stopped.</returns>
    public async Task<bool> StopsServerAsync(bool mayLackSocket, CancellationToken cancellationToken)
    {
        if (hold.IsOn || own.Server.Running is not { } server)
            return false;
        if (
            ((mayLackSocket ? null : OfSocket(server)) ?? await OfMemoryAsync(server, cancellationToken))
            is not { } loss
        )
            return false;
        context.Notice($"{context.Database}: PostgreSQL restarts, because {loss}");
        await own.StopAtOnceAsync();
        return true;
    }

    /// <returns>Null: nothing is missing.</returns>
    public async Task<string?> FindAsync(Postmaster server, CancellationToken cancellationToken) =>
        OfSocket(server) ?? await OfMemoryAsync(server, cancellationToken);

    private string? OfSocket(Postmaster server) =>
        server.LacksSocket(context.Files) ? $"{server.SocketFile} is gone" : null;

    /// <summary>Whether sessions need the memory depends on the version. So a login decides, which is not worth a line
    /// in the server's log otherwise.</summary>
    private async Task<string?> OfMemoryAsync(Postmaster server, CancellationToken cancellationToken)
    {
        if (!server.IsReady || !HasRemovedMemory(server))
            return null;
        try
        {
            await using var session = await DatabaseSession.OpenAsync(server, context.Files.Owner, cancellationToken);
            return null;
        }
        catch (DatabaseException e)
        {
            return e.IsOfLostFile ? "its shared memory is gone (see RemoveIPC in logind.conf)" : null;
        }
    }

    /// <summary>A segment of System V always looks deleted. Its removal takes its key away.</summary>
    private static bool HasRemovedMemory(Postmaster server)
    {
        var maps = BestEffort.Read(() => File.ReadAllText($"/proc/{server.Id}/maps"), "");
        return RemovedMemory().IsMatch(maps)
            || BestEffort
                .Read(() => File.ReadAllLines("/proc/sysvipc/shm"), [])
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Any(row => row is ["0", _, _, _, var creator, ..] && creator == $"{server.Id}");
    }

    [GeneratedRegex(
        @"/(PostgreSQL|mmap)\.\d+ \(deleted\)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000
    )]
    private static partial Regex RemovedMemory();
}
