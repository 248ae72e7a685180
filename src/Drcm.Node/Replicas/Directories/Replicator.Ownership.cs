using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Directories.Sending;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <content>The start and the orderly stop of resources that may write to replicated directories. Before the start,
/// incoming pushes end. A planned move pushes while all resources of that home still run, and once more when those
/// that may write have stopped.</content>
internal sealed partial class Replicator
{
    /// <summary>How long a move waits beyond <c>handover</c>, so that the log can record a push that timed out.
    /// </summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How long a stop waits for the script of an inherited list, which names it at its beginning.</summary>
    private static readonly TimeSpan LearningTimeout = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, Handover> _handovers = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _shutdown = new();

    /// <summary>A daemon that shuts down waits only seconds for a switchover, and then stops the group without a last
    /// push. So from now on, no push holds a switchover up.</summary>
    public void BeginShutdown() => _shutdown.Cancel();

    public async Task<string?> BeforeStartAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        var (state, all) = await BesideAsync(request);
        foreach (var files in all.Where(files => IsWriter(request, files)))
        {
            var name = CopyName.Of(files);
            try
            {
                if (!await _gates.CloseAsync(PushGates.Receiving(name), null, cancellationToken))
                    return $"a push of {files.Name} to this node does not end";
                // A directory on a file system of cm.cfg is empty until that has started.
                if (
                    !state.Definition!.Resources.OfType<FilesystemDefinition>().Any(disk => MayBeOn(disk, files.Row))
                    && await _replaced.WhyNotStartAsync(state, files, gone => Links.Report(gone, cancellationToken))
                        is { } why
                )
                    return why;
                foreach (var copy in _history.Records.All(name))
                    copy.Starting(TimeProvider.System.GetUtcNow().UtcTicks);
                // A list gets its token when all its resources run.
                if (files.Row is not null && state.Slots[files.Slot.Id].IsPlacedOn(_self))
                    _history.Writing(name, files.Slot.Token);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return $"this node cannot record that it writes to {files.Name} from now on: {e.Message}";
            }
            catch (OperationCanceledException)
            {
                return "ended while it waited for a push to this node to end";
            }
        }
        return null;
    }

    public async Task BeforeStopAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        if (request.Limit is null && Links.Scripts.LearnAsync(ListTimeout) is { IsCompleted: false } learning)
            await learning
                .WaitAsync(LearningTimeout, _time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(
            (await HandoversAsync(request)).Select(async handover =>
            {
                await handover.EarlyAsync(() => PushEarlyAsync(handover, cancellationToken));
                if (
                    IsWriter(request, handover.Files)
                    && request.Resource is FilesystemDefinition disk
                    && MayBeOn(disk, handover.Files.Row)
                )
                    await handover.LastAsync(() => PushLastAsync(handover, cancellationToken));
            })
        );
    }

    /// <summary>Makes the early push of the directories that move with a database. A planned switchover comes before
    /// any stop, and cannot be taken back. The log learns of a failure, and then chooses another target or none.</summary>
    /// <returns>Why the switchover has to wait; null: it may begin.</returns>
    public async Task<string?> BeforeSwitchoverAsync(ResourceId database, CancellationToken cancellationToken)
    {
        var state = _hasRows || HasLists ? await Links.ReadState() : ClusterState.Empty;
        if (state.Databases.GetValueOrDefault(database.Nickname)?.Move is not { Node: var target })
            return null;
        using var early = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _shutdown.Token);
        var failures = await Task.WhenAll(
            from files in FilesOf(state)
            where files.Members.Any(member => member.Resource == database) && IsPlanned(state, files)
            where files.Handover > TimeSpan.Zero && WhyNotPush(state, files) is null
            let handover = new Handover(state, files, files.OwnerIn(state).Token)
            from to in TargetsOf(state, handover)
            select PushToAsync(handover, to)
        );
        return failures.FirstOrDefault(why => why is not null);

        async Task<string?> PushToAsync(Handover handover, NodeId to)
        {
            if (!early.IsCancellationRequested)
                await PushEarlyAsync(handover, to, early.Token);
            cancellationToken.ThrowIfCancellationRequested();
            if (early.IsCancellationRequested || handover.Failed.GetValueOrDefault(to) is not { } result)
                return null;
            await ReportAsync(state, handover.Files, to, result, isLast: false, cancellationToken);
            // The log has chosen a target that it knew to be behind, or knows no copies yet.
            var isAccepted = state.Directories.GetValueOrDefault(handover.Files.Name)?.On(to).IsBehind != false;
            return to != target || isAccepted ? null : $"the push of {handover.Files.Name} to {to}: {result.Detail}";
        }
    }

    public async Task<ImmutableArray<ResourceId>?> AfterStopAsync(
        ActionRequest request,
        CancellationToken cancellationToken
    )
    {
        var awaited = await Task.WhenAll(
            (await HandoversAsync(request))
                .Where(handover => IsWriter(request, handover.Files))
                .Select(async handover =>
                {
                    var others = handover.Stopped(request.Resource.Id, request.Leaving);
                    if (others.Length == 0)
                        await handover.LastAsync(() => PushLastAsync(handover, cancellationToken));
                    return others;
                })
        );
        return awaited.Length == 0 ? null : [.. awaited.SelectMany(others => others)];
    }

    private static bool MayBeOn(FilesystemDefinition filesystem, ReplicationDefinition? row)
    {
        if (row is null || row.Follows == filesystem.Id)
            return true;
        var (point, directory) = (FileFacts.RealPath(filesystem.Target) + '/', FileFacts.RealPath(row.Directory) + '/');
        return directory.StartsWith(point, StringComparison.Ordinal)
            || point.StartsWith(directory, StringComparison.Ordinal);
    }

    private static bool IsWriter(ActionRequest request, ReplicatedFiles files) =>
        files.Members.Any(member => member.Resource == request.Resource.Id);

    /// <summary>The rows and lists whose slot has the same home as the resource.</summary>
    private async Task<(ClusterState State, List<ReplicatedFiles> All)> BesideAsync(ActionRequest request)
    {
        if (!_hasRows && !HasLists)
            return (ClusterState.Empty, []);
        var state = await Links.ReadState();
        return (state, [.. FilesOf(state).Where(files => files.Slot.Id.Home == request.Slot.Home)]);
    }

    /// <summary>The rows and lists that this node gives up in order with the resource. A stop with a limit is a
    /// release: there is no time for a push, and the right to push ends soon.</summary>
    private async Task<List<Handover>> HandoversAsync(ActionRequest request)
    {
        var (state, all) = request.Limit is null ? await BesideAsync(request) : (ClusterState.Empty, []);
        return
        [
            .. from files in all
            where files.Handover > TimeSpan.Zero && WhyNotPush(state, files) is null
            where state.Slots.GetValueOrDefault(request.Slot)?.Phase == SlotPhase.Revoked
            where files.Slot.Phase == SlotPhase.Revoked || (files.Row is null && IsWriter(request, files))
            let begun = new Handover(state, files, files.OwnerIn(state).Token)
            select _handovers.AddOrUpdate(files.Name, begun, (_, known) =>
                (known.Token, known.Files.Slot.Phase) == (begun.Token, files.Slot.Phase) ? known : begun
            ),
        ];
    }

    /// <summary>The handover of a row that may still be written, for example while another row has its early push;
    /// null: there is none.</summary>
    private Handover? WhileServing(ReplicatedFiles files) =>
        files.Slot.Phase == SlotPhase.Revoked
        && _handovers.GetValueOrDefault(files.Name) is { HasStopped: false } handover
        && handover.Token == files.Slot.Token
            ? handover
            : null;

    /// <summary>A node that is behind, or does not answer, does not hold up a move to another one.</summary>
    private ImmutableArray<NodeId> TargetsOf(ClusterState state, Handover handover)
    {
        var files = handover.Files;
        var (all, known) = (PushRule.Targets(state, files, _self), state.Directories.GetValueOrDefault(files.Name));
        var current = all.RemoveAll(to =>
            to != files.Slot.MoveTarget && (known?.On(to).IsBehind == true || handover.Failed.ContainsKey(to))
        );
        return current.IsEmpty ? all : current;
    }

    /// <summary>After a failure or the switchover of a database, clients may not be served, so only the last push is
    /// made.</summary>
    private async Task PushEarlyAsync(Handover handover, CancellationToken cancellationToken)
    {
        var (state, files, name) = (handover.State, handover.Files, CopyName.Of(handover.Files));
        var isServing = !DatabasesOf(state, files).Any(database => database.PrimaryNode != _self);
        var targets = IsPlanned(state, files) && isServing ? TargetsOf(state, handover) : [];
        EndPushes(push => push.Name == name && !targets.Contains(push.To));
        await Task.WhenAll(targets.Select(to => PushEarlyAsync(handover, to, cancellationToken)));
    }

    /// <summary>Whether an operator, a shutdown or a failback moves the files, and not a fault of this node.</summary>
    private bool IsPlanned(ClusterState state, ReplicatedFiles files)
    {
        var (self, slots) = (state.Nodes[_self], files.Members.Select(state.Slots.GetValueOrDefault).ToArray());
        return slots.Any(slot => slot?.MoveTarget is not null)
            || self.Standby is StandbyKind.Operator or StandbyKind.Shutdown
            || (
                files.Slot.Id.Home != _self
                && self is { Standby: StandbyKind.None, Unfit.IsEmpty: true, LostLinks.IsEmpty: true }
                && !slots.Any(slot => slot?.Failures.ContainsKey(_self) == true)
            );
    }

    private async Task PushEarlyAsync(Handover handover, NodeId to, CancellationToken cancellationToken)
    {
        var (state, files, name) = (handover.State, handover.Files, CopyName.Of(handover.Files));
        var began = MonotonicClock.Now;
        var orders = files.Row is null ? UseOf(files)?.Orders.Values ?? [] : [OrderOf(state, files, to)];
        // After the start of the daemon or of the ownership, only the script knows its directories.
        if (!orders.Any(order => order.Token == handover.Token))
        {
            using var lease = Lease(new(name, handover.Token, to, cancellationToken));
            var follows = files.Slot.Id.Resource;
            _ = await Links.Scripts.RunAsync(name.Name, follows, handover.Token, handover.Left(to), lease.Ended);
            handover.Spent[to] = MonotonicClock.Now - began;
        }
        foreach (var order in orders.Where(o => o.Token == handover.Token && o.Job.TakesNames && IsListed(o)))
        {
            var early = order with { Kind = PushKind.Early, Limit = handover.Left(to), IsOverwriting = false };
            var result = await PushAsync(state, files, early, cancellationToken);
            if (result is { Outcome: not PushOutcome.Complete, Source: PushSource.Usable })
                handover.Failed[to] = result;
            handover.Spent[to] = MonotonicClock.Now - began;
        }

        // The last run of the script may be from before an edit.
        bool IsListed(PushOrder order) => order.Script is null || order.Script.Revision == UseOf(files)?.Revision;
    }

    /// <summary>The replicated databases that move with the files.</summary>
    private static IEnumerable<DatabaseState> DatabasesOf(ClusterState state, ReplicatedFiles files) =>
        files
            .Members.Where(member => member.Resource.Kind.IsDatabase())
            .Select(member => state.Databases.GetValueOrDefault(member.Resource.Nickname))
            .OfType<DatabaseState>();

    /// <summary>A failed push does not hold up the stop. The log decides where the resources start.</summary>
    private async Task PushLastAsync(Handover handover, CancellationToken cancellationToken)
    {
        var (state, files) = (await Links.ReadState(), handover.Files);
        using var timeout = new CancellationTokenSource(files.Handover + ReportTimeout, _time);
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        var targets = TargetsOf(state, handover);
        // A push notes the stop too. Without that note, files that this node has since renamed would count as lost.
        foreach (var copy in targets.IsEmpty ? _history.Records.All(CopyName.Of(files)) : [])
            copy.Stopping(handover.Token, TimeProvider.System.GetUtcNow().UtcTicks);
        await Task.WhenAll(
            targets.Select(to =>
                files.Row is null
                    ? RunScriptAsync(state, files, to, handover.Left(to), limited.Token)
                    : PushAsync(
                        state,
                        files,
                        OrderOf(state, files, to) with
                        {
                            Kind = PushKind.Last,
                            Limit = handover.Left(to),
                        },
                        limited.Token
                    )
            )
        );
    }

    /// <summary>The pushes around the stop of one ownership. Each runs once, whichever member asks first.</summary>
    private sealed class Handover(ClusterState state, ReplicatedFiles files, LogIndex token)
    {
        private readonly HashSet<ResourceId> _stopped = [];
        private readonly Lock _lock = new();
        private Task? _early;
        private Task? _last;

        public ClusterState State => state;

        public ReplicatedFiles Files => files;

        public LogIndex Token => token;

        public bool HasStopped => _last is not null;

        /// <summary>The time that the early push to each node has taken of <c>handover</c>.</summary>
        public ConcurrentDictionary<NodeId, TimeSpan> Spent { get; } = new();

        /// <summary>The nodes to which the early push has failed.</summary>
        public ConcurrentDictionary<NodeId, PushResult> Failed { get; } = new();

        public TimeSpan Left(NodeId to) => new(Math.Max(0, (files.Handover - Spent.GetValueOrDefault(to)).Ticks));

        public Task EarlyAsync(Func<Task> push)
        {
            lock (_lock)
                return _early ??= Task.Run(push);
        }

        public Task LastAsync(Func<Task> push)
        {
            lock (_lock)
                return _last ??= Task.Run(push);
        }

        /// <returns>The members that have not stopped yet.</returns>
        public ResourceId[] Stopped(ResourceId resource, ImmutableArray<ResourceId> leaving)
        {
            lock (_lock)
            {
                _stopped.Add(resource);
                return [.. files.Members.Select(member => member.Resource).Intersect(leaving).Except(_stopped)];
            }
        }
    }
}
