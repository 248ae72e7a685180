using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Handles a closed replica: one that has replayed all its WAL, and accepts no session until it gets more.
/// That happens after a rewind, and while the WAL since its last checkpoint has an open transaction with over 64
/// subtransactions. drcm then uses the files and <c>pg_ctl</c> instead of SQL. Otherwise a failover would wait forever
/// for a session, because the lost primary sends no more WAL.</summary>
internal sealed class ClosedReplica(DatabaseFiles files)
{
    /// <summary>How many polls must find the startup process asleep before the replica counts as closed. That process
    /// sleeps only when it waits for WAL. A wrong guess only costs time.</summary>
    private const int SleepingPollsMin = 20;

    private const string BackupStart = "START WAL LOCATION: ";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PromoteTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Waits for a start, unless the server turns out to be closed.</summary>
    /// <param name="start">Waits for a session. The server outlasts its cancellation.</param>
    public async Task StartAsync(Func<CancellationToken, Task> start, CancellationToken cancellationToken)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var (started, closed) = (start(waiting.Token), IsClosedAsync(() => true, waiting.Token));
        var firstFinished = await Task.WhenAny(started, closed);
        await waiting.CancelAsync();
        await Task.WhenAll(started, closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await firstFinished;
    }

    /// <summary>Waits until the server accepts sessions, is told to stop, or turns out to be closed.</summary>
    public Task<bool> IsClosedAsync(CancellationToken cancellationToken) =>
        IsClosedAsync(() => Postmaster.Of(files) is { IsReady: false, IsStopping: false }, cancellationToken);

    /// <summary>Reads the end of the replica's WAL from its files.</summary>
    /// <exception cref="IOException">The WAL cannot be read.</exception>
    public Task<WalEnd> EndAsync(CancellationToken cancellationToken) =>
        Task.Run(() => WalReader.EndOf(files, cancellationToken), cancellationToken);

    /// <summary>The position from which the replica needs WAL. After a rewind it is in <c>backup_label</c>, which stays
    /// until the server has read its first record.</summary>
    /// <exception cref="IOException">The WAL cannot be read.</exception>
    public async Task<long> FindNeededPositionAsync(CancellationToken cancellationToken) =>
        files.Owner.TextOf(files.BackupLabel) is var label
        && label.StartsWith(BackupStart, StringComparison.Ordinal)
        && WalText.Position(label[BackupStart.Length..].Split(' ')[0]) is { } start
            ? start
            : (await EndAsync(cancellationToken)).Position;

    /// <summary>Promotes with <c>pg_ctl</c>, and waits until the server accepts sessions or has ended.</summary>
    /// <exception cref="DatabaseException">It does not run.</exception>
    public async Task PromoteAsync(CancellationToken cancellationToken)
    {
        _ = await new DatabasePrograms(files).RunAsync(
            "pg_ctl",
            ["promote", "--no-wait", "-D", files.Data],
            PromoteTimeout,
            cancellationToken
        );
        while (Postmaster.Of(files) is { IsReady: false })
            await Task.Delay(PollInterval, files.Time, cancellationToken);
    }

    private async Task<bool> IsClosedAsync(Func<bool> isStarting, CancellationToken cancellationToken)
    {
        int[] startupPids = [];
        var replay = new ReplayWatch(files);
        for (var sleepingPolls = 0; sleepingPolls < SleepingPollsMin; )
        {
            if (!isStarting())
                return false;
            await Task.Delay(PollInterval, files.Time, cancellationToken);
            if (startupPids is [])
                startupPids = [.. Postmaster.Named(files, "startup")];
            if (startupPids.Any(id => ProcessStat.Of(id) is { State: 'S' }) && !replay.HasAdvanced(startupPids))
                sleepingPolls++;
        }
        return true;
    }
}
