using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>The steps of a primary: its promotion, its list of synchronous replicas
/// (<c>synchronous_standby_names</c>), and its end in a switchover.</summary>
internal sealed class PrimarySteps(
    ReplicaContext context,
    LocalSession local,
    ServerUpkeep upkeep,
    OwnServer postgres,
    WorkState work
)
{
    /// <summary>How long the report of a switchover waits for the server to end. If the server needs longer, as one
    /// with much memory does, the takeover begins meanwhile.</summary>
    internal static readonly TimeSpan PortTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary>Time after which an unproven list is reported. The proof usually takes milliseconds.</summary>
    private static readonly TimeSpan ProofTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The order whose list was written without a session, so that retries do not write it again.</summary>
    private Serve? _orderWithUnprovenList;
    private TaskCompletionSource? _drained;

    /// <summary>Completes when the primary has stopped in a switchover, or after a timeout. The report waits for that,
    /// because the floating address moves after the report. A client whose connection the kernel has accepted would
    /// otherwise never learn that the server has ended.</summary>
    public Task SwitchoverStop { get; private set; } = Task.CompletedTask;

    /// <summary>Promotes the replica: by SQL, or with <c>pg_ctl</c> if it accepts no session.</summary>
    public async Task PromoteAsync(Promote order)
    {
        var log = new ServerLog(context.Files);
        try
        {
            if (TablespaceLink.WhyLacking(context.Files) is { } why)
                throw new DatabaseException(why);
            var promotion = new ReplicaPromotion(postgres.Server, postgres.Settings, postgres.Limits);
            var session = postgres.RunningOrThrow.IsReady ? await local.GetAsync(CancellationToken.None) : null;
            await upkeep.Archive.PromoteAsync(order, session, () =>
                session is null
                    ? promotion.RunClosedAsync(postgres.ClosedServer, local, order.List, CancellationToken.None)
                    : promotion.RunAsync(session, order.List, CancellationToken.None)
            );
        }
        catch (DatabaseException e)
        {
            e.Logged = log.Reason();
            throw;
        }
    }

    /// <returns>The end of the WAL when a test commit has shown that PostgreSQL uses the list.</returns>
    public async Task<long> EnforceAsync(Serve order, CancellationToken cancellationToken)
    {
        // A promotion removes standby.signal, and a daemon that was killed meanwhile has not put it back.
        if (!File.Exists(context.Files.StandbySignal))
            postgres.Server.WriteStandbySignal();
        var session = await GetSessionOrWriteListAsync(order, cancellationToken);
        postgres.UndoOverridingSettings();
        await upkeep.EnsureNodeRoleAsync(session, cancellationToken);
        if (context.Slots().Logical)
            await upkeep.Slots.ServeAsync(order.List, session, cancellationToken);
        var proof = new ListProof(context.Files, postgres.Settings).EnforceAsync(
            postgres.RunningOrThrow,
            session,
            order.List,
            cancellationToken
        );
        await ((Task)proof.WaitAsync(ProofTimeout, context.Time, cancellationToken)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        if (!proof.IsCompleted)
            work.SetWaitReason(
                "commits may wait: PostgreSQL has not taken its new list of replicas; see whether its checkpointer "
                    + "hangs on the disk"
            );
        var inForceSince = await proof;
        new FormerServer(context).Forget();
        // A failback may begin with the first report of the proven list, and must wait if the WAL archive lags.
        await upkeep.Archive.CheckBacklogAsync(session, cancellationToken);
        // Leave the WAL segment of this promotion. A second promotion in it would rename the file, and the consumer of
        // a physical slot that still needs it could never continue.
        if (context.StateFile.Stored.IsPromoting && !context.Slots().Physical.IsEmpty)
            await session.AskAsync("select pg_switch_wal()", cancellationToken);
        return inForceSince;
    }

    /// <summary>Makes the first checkpoint of a new timeline. No other node can be rewound before it.</summary>
    public async Task CheckpointAsync(CancellationToken cancellationToken)
    {
        var session = await local.GetAsync(cancellationToken);
        var facts = await ServerQueries.TakeAsync(session, null, context.Receiver, cancellationToken);
        if (facts.CheckpointTimeline < facts.End.Timeline)
            await session.AskAsync("checkpoint", cancellationToken);
    }

    public async Task DrainAsync(string target, CancellationToken cancellationToken)
    {
        var session = await local.GetAsync(cancellationToken);
        // Refuse the switchover if drcm could not log in again. The replicas would only report that later.
        if (await LockedLogin.FindAsync(session, cancellationToken) is { } why)
            throw new DatabaseException(why);
        var switchover = new PrimarySwitchover(session, postgres.RunningOrThrow.Id, target)
        {
            Commands = context.Hooks,
            Time = context.Time,
        };
        await switchover.PrepareAsync(cancellationToken);
        _drained = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        SwitchoverStop = Task.WhenAny(_drained.Task, Task.Delay(PortTimeout, context.Time, CancellationToken.None));
    }

    public async Task StopAtOnceAsync()
    {
        await postgres.Server.StopAtOnceAsync();
        if (_drained?.TrySetResult() == true)
            upkeep.Archive.NoteStop();
    }

    /// <summary>Gets the session. If the server refuses drcm, it still gets the list. Otherwise commits would wait for
    /// a replica that is gone.</summary>
    private async Task<DatabaseSession> GetSessionOrWriteListAsync(Serve order, CancellationToken cancellationToken)
    {
        try
        {
            return await local.GetAsync(cancellationToken);
        }
        catch (DatabaseException) when (!ReferenceEquals(_orderWithUnprovenList, order))
        {
            postgres.Settings.Write("", order.List);
            postgres.Server.Reload();
            _orderWithUnprovenList = order;
            throw;
        }
    }
}
