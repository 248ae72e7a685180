using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Stops a server that hangs without an error while the cluster waits for it. In a takeover, the server is
/// then restarted and reports its WAL position. If it was to be the first primary, the leader can withdraw the
/// database, which undoes <c>drcm postgres init</c>.</summary>
internal sealed class HangWatch(ReplicaContext context, MaintenanceHold maintenance)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly DatabaseServer _server = new(context.Files);

    /// <summary>The description of the hang; null: the server works. It is set after half of the timeout, so that it is
    /// in the log before the server is stopped.</summary>
    public string? Problem { get; private set; }

    /// <summary>Whether the cluster would undo <c>drcm postgres init</c> if this node gave up. If so, the driver stops
    /// retrying after a hang or lasting errors, and reports that it has given up.</summary>
    public bool MayGiveUp => context.MayGiveUp() && !maintenance.IsOn && new FormerServer(context).IsNoted;

    /// <summary>Runs an operation on the server, and aborts it if the server hangs. Its exceptions are passed
    /// on.</summary>
    /// <returns>Why the work was ended; null: it is done.</returns>
    public async Task<string?> RunAsync(Func<CancellationToken, Task> start, CancellationToken cancellationToken)
    {
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var initialPid = _server.Running?.Id;
        var work = start(abort.Token);
        try
        {
            if (!await HangsAsync(work, initialPid))
            {
                await work;
                return null;
            }
            await abort.CancelAsync();
            maintenance.MayStart = true;
            // A promotion cannot be cancelled, but fails without its server. A foreign server may still serve.
            do
            {
                if (_server.Running is not { IsReady: true } running || running.IsOwn(context.Files))
                    await _server.StopAtOnceAsync();
            } while (!await EndsWithinPollAsync(work));
            context.Notice($"{context.Database}: {Problem}");
            return Problem;
        }
        finally
        {
            Problem = null;
        }
    }

    private async Task<bool> EndsWithinPollAsync(Task work)
    {
        await work.WaitAsync(PollInterval, context.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return work.IsCompleted;
    }

    /// <summary>Polls until the work ends (false), or the server has been idle for the timeout (true). It counts polls
    /// instead of time, because a pause of the whole host is no hang of the server.</summary>
    /// <param name="initialPid">The main process before the work.</param>
    private async Task<bool> HangsAsync(Task work, int? initialPid)
    {
        var (activity, replay, idleTime) = (new ServerActivity(), new ReplayWatch(context.Files), TimeSpan.Zero);
        while (!await EndsWithinPollAsync(work))
        {
            var isInitialising = MayGiveUp;
            var (timeout, when) = isInitialising
                ? (context.IdleTimeout, "on its way to the primary")
                : (context.HungAfter(), "in a takeover");
            var isIdle =
                (isInitialising || MayRestart(initialPid))
                && !replay.HasAdvanced()
                && !activity.HasWorked(ServerActivity.WorkersOf(context.Files));
            idleTime = isIdle ? idleTime + PollInterval : TimeSpan.Zero;
            Problem =
                idleTime >= timeout / 2
                    ? $"PostgreSQL hangs {when}, without an error; see {ServerLog.PathOf(context.Files)}"
                    : null;
            if (idleTime >= timeout)
                return true;
        }
        return false;
    }

    /// <summary>Whether a restart could help. A start that the work itself has begun is left alone: the next one would
    /// be no faster.</summary>
    private bool MayRestart(int? initialPid) =>
        _server.Running is { } running && running.IsOwn(context.Files) && (running.IsReady || running.Id == initialPid);
}
