using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Settings;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Records how PostgreSQL ran on this node before <c>drcm postgres init</c>, and restores that state if the
/// first primary fails and the leader withdraws the database. The record stays in the spool until the server first
/// serves or follows, its data are replaced, or drcm stops managing it.</summary>
internal sealed class FormerServer(ReplicaContext context)
{
    private const string ReplicaMark = "standby";

    /// <summary>The timeout of <c>systemctl</c>. It is long, because the server may first replay its WAL.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromHours(1);

    private readonly DatabaseFiles _files = context.Files;
    private readonly string _recordFile = $"{context.StateFile.Path}@before";

    /// <summary>Whether the record exists, so that the former state can be restored. For that long, <c>drcm postgres
    /// init</c> counts as under way on this node.</summary>
    public bool IsNoted => File.Exists(_recordFile);

    /// <summary>Stores unit, role, and the settings that drcm will turn into comments.</summary>
    /// <exception cref="IOException">Not stored.</exception>
    public void Note(Postmaster server)
    {
        if (IsNoted || File.Exists(_files.OwnSettings))
            return;
        string[] lines =
        [
            server.Unit() ?? "",
            File.Exists(_files.StandbySignal) ? ReplicaMark : "",
            .. OverridingSettings.In(_files),
        ];
        DurableFile.Replace(_recordFile, Encoding.UTF8.GetBytes(string.Join('\n', lines)));
    }

    /// <exception cref="IOException">It is still noted.</exception>
    public void Forget() => DurableFile.Delete(_recordFile);

    /// <summary>Removes drcm's settings, restores the recorded ones, and starts the server without drcm.</summary>
    /// <exception cref="DatabaseException">The unit is still masked; it may be repeated.</exception>
    /// <exception cref="IOException">The disk refuses; it may be repeated.</exception>
    public async Task PutBackAsync(CancellationToken cancellationToken)
    {
        if (
            !IsNoted
            || (await File.ReadAllTextAsync(_recordFile, cancellationToken)).Split('\n')
                is not [var unit, var role, .. var settings]
        )
            return;
        var server = new DatabaseServer(_files);
        var runsWithoutDrcm = server.Running?.IsOwn(_files) == false;
        if (!runsWithoutDrcm)
            await server.StopAsync(cancellationToken);
        DatabaseSettings.Remove(_files);
        OverridingSettings.Restore(_files, settings);
        if (role != ReplicaMark)
            _files.Owner.Do(() => File.Delete(_files.StandbySignal));
        if (unit.Length > 0)
            _ = await DatabasePrograms.RunHereAsync(
                ["systemctl", "unmask", "--", unit],
                StartTimeout,
                cancellationToken
            );
        // One attempt, because the server is the administrator's again.
        Forget();
        try
        {
            if (server.Running is null)
            {
                await (
                    unit.Length > 0
                        ? DatabasePrograms.RunHereAsync(
                            ["systemctl", "restart", "--", unit],
                            StartTimeout,
                            cancellationToken
                        )
                        : server.StartUnmanagedAsync(cancellationToken)
                );
            }
            context.Notice(
                $"{context.Database}: the database has not begun, and PostgreSQL runs as before, without drcm"
            );
        }
        catch (DatabaseException e)
        {
            context.Notice(
                $"{context.Database}: the database has not begun, and its files are as before, but PostgreSQL does not "
                    + $"start without drcm either: {e.Message}"
            );
        }
    }
}
