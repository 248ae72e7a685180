using Drcm.StateMachine.Databases;

namespace Drcm.Node.Postgres;

/// <summary>Takes back what a former primary has written alone, with <c>pg_rewind</c>. The server must be stopped, as a
/// standby and not by a crash.</summary>
internal sealed class CopyRewind(DatabaseFiles files, OwnFolders folders)
{
    /// <summary>Reading all changed blocks of a large database over the network.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromHours(24);

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);

    private readonly LocalSettings _settings = new(files, folders);

    /// <summary>Waits until the primary is ready for it, and saves the WAL that will be gone.</summary>
    /// <param name="fork">Where the primary has left the history of this copy.</param>
    /// <exception cref="DatabaseException">The primary does not answer.</exception>
    /// <exception cref="IOException">The WAL is not saved.</exception>
    public async Task PrepareAsync(PrimaryAddress primary, WalEnd fork, CancellationToken cancellationToken)
    {
        await CheckpointAsync(primary, fork.Timeline, cancellationToken);
        new DivergedWal(files, folders).Save(fork);
    }

    /// <exception cref="DatabaseException">The data may be damaged: it needs a base backup.</exception>
    public async Task RunAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        _settings.Save();
        string[] words = ["-D", files.Data, "--source-server", $"{primary.PublicInfo("drcm_rewind")} dbname=postgres"];
        _ = await new DatabasePrograms(files).RunAsync("pg_rewind", words, Patience, cancellationToken, environment: primary.Environment);
        // Two histories may have the same timeline number. Then pg_rewind succeeds, and has done nothing.
        if (!File.Exists(files.BackupLabel)) throw new DatabaseException("pg_rewind sees no difference to the primary");
        _settings.Restore();
    }

    /// <summary>Before the first checkpoint after its promotion, pg_rewind reads the former timeline of the primary. It
    /// then reports that nothing has to be rewound.</summary>
    private async Task CheckpointAsync(PrimaryAddress primary, int old, CancellationToken cancellationToken)
    {
        await using var session = await DatabaseSession.OpenAsync(primary, files.Owner, cancellationToken);
        while (await session.OneAsync("select timeline_id from pg_control_checkpoint()", cancellationToken) is { } timeline
            && int.Parse(timeline, CultureInfo.InvariantCulture) <= old)
        {
            await Task.Delay(LookInterval, cancellationToken);
        }
    }
}
