namespace Drcm.Node.Postgres;

/// <summary>Ends the way to the first primary if PostgreSQL hangs without an error, so that the log can withdraw the
/// database.</summary>
internal sealed class BeginWatch(CopySite site, MaintenanceHold hold)
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    /// <summary>It is set well before the end, so that it is in the log by then; empty: the server works.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>The log would withdraw the database if this node gave up.</summary>
    public bool MayGiveUp => site.MayGiveUp() && !hold.IsOn && new FormerServer(site).IsNoted;

    /// <summary>Runs the work, and passes on what it throws.</summary>
    /// <returns>Why the work was ended; null: it is done.</returns>
    public async Task<string?> RunAsync(Func<CancellationToken, Task> start, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var work = start(end.Token);
        try
        {
            if (!await HangsAsync(work))
            {
                await work;
                return null;
            }
            await end.CancelAsync();
            // A promotion cannot be cancelled, but fails without its server. The site's own server may still serve.
            var server = new DatabaseServer(site.Files);
            do
            {
                if (server.Running is not { IsReady: true } running || running.IsOwn(site.Files))
                    await server.StopAtOnceAsync();
            }
            while (!await HasEndedAsync(work));
            site.Notice($"{site.Database}: {Problem}");
            return Problem;
        }
        finally
        {
            Problem = "";
        }
    }

    private static async Task<bool> HasEndedAsync(Task work)
    {
        await work.WaitAsync(LookInterval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return work.IsCompleted;
    }

    /// <summary>Counts looks, because a pause of the whole host is no hang of the server.</summary>
    private async Task<bool> HangsAsync(Task work)
    {
        var (effort, idle) = (new ServerEffort(), TimeSpan.Zero);
        while (!await HasEndedAsync(work))
        {
            var isIdle = MayGiveUp && !effort.HasWorked(ServerEffort.WorkersOf(site.Files));
            idle = isIdle ? idle + LookInterval : TimeSpan.Zero;
            Problem = idle >= site.IdlePatience / 2
                ? $"PostgreSQL hangs on its way to the primary, without an error; see {ServerLog.PathOf(site.Files)}"
                : "";
            if (idle >= site.IdlePatience) return true;
        }
        return false;
    }
}
