using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Ends a server that hangs without an error while the cluster waits for it. In a takeover, it then starts
/// again and reports. On the way to the first primary, the log can withdraw the database.</summary>
internal sealed class HangWatch(ReplicaContext context, MaintenanceHold hold)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly DatabaseServer _server = new(context.Files);

    /// <summary>It is set well before the end, so that it is in the log by then; null: the server works.</summary>
    public string? Problem { get; private set; }

    /// <summary>The log would withdraw the database if this node gave up.</summary>
    public bool MayGiveUp => context.MayGiveUp() && !hold.IsOn && new FormerServer(context).IsNoted;

    /// <summary>Runs the work, and passes on what it throws.</summary>
    /// <returns>Why the work was ended; null: it is done.</returns>
    public async Task<string?> RunAsync(Func<CancellationToken, Task> start, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var first = _server.Running?.Id;
        var work = start(end.Token);
        try
        {
            if (!await HangsAsync(work, first))
            {
                await work;
                return null;
            }
            await end.CancelAsync();
            hold.MayStart = true;
            // A promotion cannot be cancelled, but fails without its server. The site's own server may still serve.
            do
            {
                if (_server.Running is not { IsReady: true } running || running.IsOwn(context.Files))
                    await _server.StopAtOnceAsync();
            } while (!await HasEndedAsync(work));
            context.Notice($"{context.Database}: {Problem}");
            return Problem;
        }
        finally
        {
            Problem = null;
        }
    }

    private async Task<bool> HasEndedAsync(Task work)
    {
        await work.WaitAsync(PollInterval, context.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return work.IsCompleted;
    }

    /// <summary>Counts looks, because a pause of the whole host is no hang of the server.</summary>
    /// <param name="first">The main process before the work.</param>
    private async Task<bool> HangsAsync(Task work, int? first)
    {
        var (effort, idle) = (new ServerActivity(), TimeSpan.Zero);
        while (!await HasEndedAsync(work))
        {
            var isBeginning = MayGiveUp;
            var (timeout, when) = isBeginning
                ? (context.IdleTimeout, "on its way to the primary")
                : (context.HungAfter(), "in a takeover");
            var isIdle =
                (isBeginning || MayRestart(first)) && !effort.HasWorked(ServerActivity.WorkersOf(context.Files));
            idle = isIdle ? idle + PollInterval : TimeSpan.Zero;
            Problem =
                idle >= timeout / 2
                    ? $"PostgreSQL hangs {when}, without an error; see {ServerLog.PathOf(context.Files)}"
                    : null;
            if (idle >= timeout)
                return true;
        }
        return false;
    }

    /// <summary>A start that the work has made is left alone: the next one would be no faster.</summary>
    private bool MayRestart(int? first) =>
        _server.Running is { } running && running.IsOwn(context.Files) && (running.IsReady || running.Id == first);
}
