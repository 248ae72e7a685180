using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Explanations;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Control;

/// <summary>The requests that the control socket can answer. Called from any thread, also many at once.</summary>
internal interface IControlHandler
{
    Task<ClusterStatus> StatusAsync(CancellationToken cancellationToken);

    /// <summary>Sends a command that changes something to the leader.</summary>
    /// <param name="actor"><c>operator:NAME</c>.</param>
    /// <returns>Null: there is no leader.</returns>
    Task<CommandAnswer?> CommandAsync(string actor, ControlRequest request, CancellationToken cancellationToken);

    /// <summary>What would end if the configuration were applied now.</summary>
    Task<ConfigPreview> PreviewAsync(ClusterDefinition definition, CancellationToken cancellationToken);

    /// <summary>Shows what a command would do (<see cref="ControlProtocol.Forecast"/>); asks the leader.</summary>
    /// <param name="actor"><c>operator:NAME</c>.</param>
    /// <returns>Without an answer: why there is none.</returns>
    Task<(ForecastAnswer? Answer, string WhyNot)> ForecastAsync(string actor, ControlRequest request, CancellationToken cancellationToken);

    /// <summary>The state of the cluster, without secrets.</summary>
    Task<StateFile> StateAsync(CancellationToken cancellationToken);

    /// <summary>Consequences of a recovery at this moment.</summary>
    Task<RecoveryPlan> RecoveryAsync(CancellationToken cancellationToken);

    /// <summary>Continues the cluster without the hosts that the request names (<see cref="ControlProtocol.ClusterRecover"/>).</summary>
    /// <param name="actor"><c>operator:NAME</c>.</param>
    Task<CommandAnswer> RecoverAsync(string actor, ControlRequest request, CancellationToken cancellationToken);

    /// <summary>What would happen if a replicated database began with the data of this node.</summary>
    /// <param name="name">Nickname of the database.</param>
    Task<PostgresPlan> PostgresPlanAsync(string name, CancellationToken cancellationToken);

    /// <summary>Begins a replicated database with the data of this node (<see cref="ControlProtocol.PostgresInit"/>).</summary>
    /// <param name="actor"><c>operator:NAME</c>.</param>
    /// <returns>Null: there is no leader.</returns>
    Task<CommandAnswer?> InitPostgresAsync(string actor, string name, CancellationToken cancellationToken);

    /// <summary>Has a node do its part in <c>drcm drbd init</c> (<see cref="ControlProtocol.DiskInit"/>).</summary>
    Task<DiskHost> InitDiskAsync(string node, DiskOrder order, CancellationToken cancellationToken);

    /// <summary>Restarts the standby of this node (<see cref="ControlProtocol.PostgresRestart"/>), and waits for it.</summary>
    /// <param name="name">Nickname of the database.</param>
    Task<CommandAnswer> RestartPostgresAsync(string name, CancellationToken cancellationToken);

    /// <summary>Starts a rotation of the auth key (<see cref="ControlProtocol.RotateKey"/>), or reports its progress; asks the leader.</summary>
    /// <returns>Without progress: why the leader could not be asked.</returns>
    Task<(KeyProgress? Progress, string Why)> KeyAsync(string command, CancellationToken cancellationToken);

    /// <summary>Sends a test message to rows of [CM_ALERTS], from this node.</summary>
    /// <param name="row">Label of one row; null: all.</param>
    Task<CommandAnswer> TestAlertsAsync(string? row, CancellationToken cancellationToken);

    /// <summary>Why a resource or node is as it is, or was.</summary>
    /// <param name="at">Null: now.</param>
    /// <returns>Without answers: why there are none.</returns>
    Task<(ImmutableArray<Explanation> Answers, string WhyNot)> WhyAsync(string name, DateTimeOffset? at, CancellationToken cancellationToken);

    /// <summary>Compares the audit history with the log and the live state, or rebuilds it from the log.</summary>
    Task<AuditAnswer> AuditAsync(bool isRebuilt, CancellationToken cancellationToken);

    /// <summary>A report of the audit history, in pieces.</summary>
    /// <param name="words">The options of <c>drcm audit</c>.</param>
    /// <exception cref="History.LogTool.UsageException">The options are wrong, or name something that is not in the history.</exception>
    /// <exception cref="IOException">The history cannot be read now.</exception>
    IAsyncEnumerable<string> ReportAsync(ImmutableArray<string> words, CancellationToken cancellationToken);

    /// <summary>Replicated directories: their state, a push now, and permission for scripts to push (<c>sync_*</c>).</summary>
    /// <param name="user">The user who asks.</param>
    /// <returns>Parts of the answer in order; a refusal alone is one with <see cref="ControlAnswer.Error"/>.</returns>
    Task<ImmutableArray<ControlAnswer>> SyncAsync(string command, SyncRequest request, uint user, CancellationToken cancellationToken);

    /// <summary>Committed events above <paramref name="afterIndex"/>, in log order. With <paramref name="follow"/>, continues with new events until
    /// cancelled; otherwise ends at the newest one.</summary>
    IAsyncEnumerable<EventLine> EventsAsync(long afterIndex, bool follow, CancellationToken cancellationToken);

    /// <summary>The newest events that are committed now and that a filter accepts.</summary>
    /// <returns>The events, and the index of the newest entry that was checked.</returns>
    async Task<(IReadOnlyCollection<EventLine> Lines, long UpTo)> NewestEventsAsync(long afterIndex, int count, EventFilter filter, CancellationToken cancellationToken)
    {
        var newest = new Queue<EventLine>(count);
        await foreach (var line in EventsAsync(afterIndex, follow: false, cancellationToken))
        {
            afterIndex = line.Index;
            if (count == 0 || !filter.Accepts(line)) continue;
            if (newest.Count == count) newest.Dequeue();
            newest.Enqueue(line);
        }
        return (newest, afterIndex);
    }
}
