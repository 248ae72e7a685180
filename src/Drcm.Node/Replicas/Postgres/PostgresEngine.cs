using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Replicas.Databases.Agent;

namespace Drcm.Node.Replicas.Postgres;

/// <summary>Carries out each step that the <see cref="ReplicaAgent"/> chooses, with PostgreSQL's SQL, files and
/// processes. The agent decides the sequence; the type <c>Step</c> describes each step.</summary>
internal sealed class PostgresEngine
{
    private readonly ReplicaContext _context;
    private readonly ManagingSteps _managing;
    private readonly DetachSteps _detach;
    private readonly FollowSteps _follow;
    private readonly PrimarySteps _primary;

    public PostgresEngine(
        ReplicaContext context,
        LocalSession session,
        MaintenanceHold maintenance,
        ServerUpkeep upkeep,
        WorkState work
    )
    {
        _context = context;
        Postgres = new OwnServer(context, maintenance);
        _follow = new FollowSteps(context, session, maintenance, Postgres, work, upkeep.Removal);
        _managing = new ManagingSteps(context, session, maintenance, Postgres, work, upkeep, _follow.OtherDatabase);
        _detach = new DetachSteps(context, session, Postgres, upkeep.Archive);
        _primary = new PrimarySteps(context, session, upkeep, Postgres, work);
    }

    public OwnServer Postgres { get; }

    /// <inheritdoc cref="PrimarySteps.SwitchoverStop"/>
    public Task SwitchoverStop => _primary.SwitchoverStop;

    public RunningServer? Server =>
        Postgres.Server.Running is { } server
            ? new RunningServer(server.Id, server.IsPrimary)
            {
                IsOwn = server.IsOwn(Files),
                IsReady = server.IsReady,
                IsHotStandbyOff = server.IsHotStandbyOff,
                IsStopping = server.IsStopping,
            }
            : null;

    private DatabaseFiles Files => _context.Files;

    /// <exception cref="IOException">The state file, which is the agent's memory, cannot be read.</exception>
    public ReplicaFacts Observe()
    {
        var server = Server;
        return new ReplicaFacts(_context.Time.GetElapsedTime(0), _context.StateFile.Stored, server)
        {
            IsMemoryOnDisk = File.Exists(_context.StateFile.Path),
            IsForeign = !File.Exists(Files.OwnSettings),
            HasStandbySignal = File.Exists(Files.StandbySignal),
            HasBackupLabel = File.Exists(Files.BackupLabel),
            IsDamaged = server is null && new LocalSettings(Files, _context.Folders).AreSaved,
            RewoundFor = Postgres.RewindMark.Promotion,
        };
    }

    /// <summary>Does the step, and sets its answer.</summary>
    /// <exception cref="DatabaseException">Not done.</exception>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public Task DoAsync(Step step, CancellationToken token) =>
        step switch
        {
            Step.Remember s => NowAsync(() => _context.StateFile.Change(s.Change, s.IsNewCopy)),
            Step.Tell s => NowAsync(() => Tell(s)),
            Step.Wait s => Task.Delay(s.Time, _context.Time, token),
            Step.AskNodes s => AnswerAsync(s, _context.ReplicaReports().WaitAsync(token)),

            Step.Prepare s => _managing.PrepareAsync(s.Order, token),
            Step.Stop => _managing.StopAsync(token),
            Step.Release => _managing.ReleaseAsync(token),

            Step.Inspect s => AnswerAsync(s, _detach.NeedsRestartAsync(token)),
            Step.ReadLastRun s => NowAsync(() => s.Answer = _detach.ReadLastRun()),
            Step.ReadHistory s => NowAsync(() => s.Answer = ReadHistory(s.Timeline ?? TimelineFile.Newest(Files))),
            Step.FindLastRecord s => AnswerAsync(s, _detach.FindLastRecordAsync(s.End, token)),
            Step.StartDetached s => _detach.StartAsync(s.IsWithoutSessions, token),
            Step.Detach s => AnswerAsync(s, _detach.DetachAsync(s, token)),

            Step.CheckDisks => _follow.RefuseWithoutTablespaceAsync(token),
            Step.Identify s => AnswerAsync(s, _follow.IsReplicaOfAsync(s.Primary, token)),
            Step.Reach s => _follow.ReachAsync(s.Primary, token),
            Step.Compare s => AnswerAsync(s, _follow.CompareAsync(s, token)),
            Step.PrepareRewind s => AnswerAsync(s, _follow.PrepareRewindAsync(s, token)),
            Step.Rewind s => AnswerAsync(s, _follow.RewindAsync(s, token)),
            Step.MarkRewound s => NowAsync(() => Postgres.RewindMark.Set(s.Promotion)),
            Step.FindOtherDatabase s => AnswerAsync(s, _follow.OtherDatabase.BeforeReplacingAsync(s.Order, token)),
            Step.Copy s => _follow.CopyAsync(s.Primary, token),
            Step.Exchange s => _follow.ExchangeAsync(s.Former),
            Step.StartFollowing s => _follow.StartAsync(s.Primary, token),
            Step.Receive s => AnswerAsync(s, _follow.ReceiveAsync(s.Primary, token)),
            Step.RemoveFormerData => _follow.RemoveFormerDataAsync(token),

            Step.BecomePrimary s => _primary.PromoteAsync(s.Order),
            Step.Enforce s => AnswerAsync(s, _primary.EnforceAsync(s.Order, token)),
            Step.Checkpoint => _primary.CheckpointAsync(token),
            Step.Drain s => _primary.DrainAsync(s.Target, token),
            Step.StopAtOnce => _primary.StopAtOnceAsync(),
            _ => throw new ArgumentOutOfRangeException(nameof(step), step, null),
        };

    private static async Task AnswerAsync<T>(Step<T> step, Task<T> work) => step.Answer = await work;

    private static Task NowAsync(Action work)
    {
        work();
        return Task.CompletedTask;
    }

    private TimelineHistory ReadHistory(int timeline) => new(timeline, TimelineFile.ForksOf(Files, timeline));

    private void Tell(Step.Tell step)
    {
        if (step.SetAsideBecause is { } why)
            _context.SetAside(why);
        _context.Notice($"{_context.Database}: {step.Text}");
    }
}
