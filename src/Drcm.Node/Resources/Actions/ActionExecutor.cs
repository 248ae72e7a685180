using System.Collections.Concurrent;
using Drcm.Node.History.Metrics;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Connections;
using Drcm.Node.Resources.Probes;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Resources.Actions;

/// <summary>Carries out the reconciler's actions with scripts, probes and announcements. Thread-safe; the reconciler
/// runs at most one action for each resource at a time.</summary>
/// <param name="workOf">What this node does itself for a resource, besides running its script.</param>
/// <param name="turn">Length of a turn in <see cref="ScriptTurns"/>; null: the default.</param>
internal sealed partial class ActionExecutor(
    NodeId self,
    ScriptRunner runner,
    Func<ResourceDefinition, ResourceWork> workOf,
    StartedGroups groups,
    ResourceLogs logs,
    ILogger<ActionExecutor> logger,
    TimeSpan? turn = null
)
{
    private readonly ScriptTurns _turns = new(runner, turn ?? ScriptTurns.Turn);

    /// <summary>Separate queue for the scripts of addresses and crontabs, so that their takeover never waits for
    /// services and applications.</summary>
    private readonly ScriptTurns _quickTurns = new(runner, turn ?? ScriptTurns.Turn);

    /// <summary>Separate queue for status calls of services that drcm does not run here. The daemon checks all of them
    /// when it starts.</summary>
    private readonly ScriptTurns _statusTurns = new(runner, turn ?? ScriptTurns.Turn);

    private readonly OcfAgents _agents = new(self, runner);

    private readonly UnfinishedActions _unfinished = new(groups);

    private readonly MainProcesses _main = new(self, groups, runner);
    private readonly OutsideRestarts _restarts = new();

    private readonly UnitTriggers _triggers = new(runner);

    private readonly LoginShells _logins = new(self, runner);

    private readonly ShutdownOrder _shutdown = new(self, ControlGroups.Unit, words => runner.RunAsync(
            new ScriptCall
            {
                Resource = default,
                Action = ScriptAction.Status,
                Context = new ScriptContext(self, LogIndex.None, "orders a shutdown of the host"),
                Words = words,
                Timeout = StatusLimit,
            },
            CancellationToken.None
        ));

    /// <summary>Rows that name the same unit in different ways.</summary>
    public UnitAliases Aliases { get; } =
        new(async words =>
            (
                await runner.RunAsync(
                    new ScriptCall
                    {
                        Resource = default,
                        Action = ScriptAction.Status,
                        Words = words,
                        Timeout = StatusLimit,
                        Context = new ScriptContext(self, LogIndex.None, "compares the names of units"),
                    },
                    CancellationToken.None
                )
            ).Output
        );

    private readonly ConcurrentDictionary<long, CancellationTokenSource> _running = new();

    private ResourceProbe Probe =>
        new(
            async (call, cancellationToken) =>
                await runner.RunAsync(await _logins.PrepareAsync(call, cancellationToken), cancellationToken)
        );

    private ResourceProbe QueuedProbe =>
        new(
            async (call, cancellationToken) =>
                await _statusTurns.RunAsync(await _logins.PrepareAsync(call, cancellationToken), cancellationToken)
        );

    private readonly CustomScripts _customScripts = new(r => workOf(r).Probe());

    /// <summary>The directories that are replicated with resources; null: none.</summary>
    public IReplicatedDirectories? Replicated { get; set; }

    /// <summary>Ends the clients' connections when an address moves; null: nothing does.</summary>
    public ConnectionKeeper? Connections { get; set; }

    /// <summary>Reports the end of a resource's processes at once; null: only the next monitor notices it.</summary>
    public ExitMonitor<ResourceId>? Exits { get; set; }

    /// <summary>Asks the OCF agents of a new configuration for their metadata, so that no start has to wait for
    /// it.</summary>
    public void Follow(ClusterDefinition definition)
    {
        Answers.Follow(definition);

        _agents.Follow(definition);
        _customScripts.Follow(definition);
        _ = _shutdown.FollowAsync(definition);
        _ = Aliases.FollowAsync(self, definition);
    }

    /// <summary>Prepares for a start of the resource that is expected soon. Returns at once.</summary>
    public void Prepare(ResourceDefinition resource)
    {
        workOf(resource).Prepare();
        if (
            resource is ApplicationDefinition
            && ResourceCalls.For(resource, ScriptAction.Start, new ScriptContext(self, LogIndex.None, "")) is { } call
        )
            _logins.Read(call);
    }

    /// <summary>Runs one action. Does not throw if a script fails. Cancelling ends the action as <see cref="Kill"/>
    /// does.</summary>
    public async Task<ActionResult> RunAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        var (began, sinceBoot) = (MonotonicClock.Now, MonotonicClock.SinceBoot);
        var result = await ActAsync(request, cancellationToken);
        NodeMeters.Acted(request, result.Outcome, began);
        return result with { WasDownFor = _restarts.Take(request.Resource.Id, sinceBoot) };
    }

    private async Task<ActionResult> ActAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        using var killed = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _running[request.Id] = killed;
        try
        {
            // Leaves the thread of the node loop: the next steps wait for the kernel, files and scripts.
            await Task.Yield();
            var whyNot =
                request.Kind == ActionKind.Look
                    ? null
                    : await _unfinished.EndAsync(
                        request,
                        request.Kind == ActionKind.Stop ? cancellationToken : killed.Token
                    );
            if (request.Kind == ActionKind.Start)
                whyNot ??= await WhyNotStartAsync(request, killed.Token);
            if (whyNot is not null)
                return new ActionResult(
                    request.Id,
                    killed.IsCancellationRequested ? ActionOutcome.Killed : ActionOutcome.Failed,
                    whyNot
                )
                {
                    HasBegun = false,
                };
            var result = request.Kind switch
            {
                ActionKind.Start => await StartAsync(request, killed.Token),
                ActionKind.Stop => await StopAsync(request, killed.Token, cancellationToken),
                ActionKind.Monitor => await MonitorAsync(request, killed.Token),
                ActionKind.Look => await ProbeAsync(request, killed.Token),
            };
            if (request.Kind is ActionKind.Start or ActionKind.Monitor)
                result = await AwaitAnswerAsync(request, result, killed.Token);
            if (killed.IsCancellationRequested && request.Kind != ActionKind.Stop)
                return result with { Outcome = ActionOutcome.Killed };
            if (request.Kind == ActionKind.Start && result.Outcome == ActionOutcome.Succeeded)
            {
                _ = AnnounceAsync(request.Resource, cancellationToken);
                Connections?.Started(request.Resource, request.Token);
            }
            return result;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new ActionResult(request.Id, ActionOutcome.Failed, e.Message);
        }
        finally
        {
            _running.TryRemove(request.Id, out _);
        }
    }

    public void Kill(long actionId)
    {
        if (!_running.TryGetValue(actionId, out var killed))
            return;
        try
        {
            killed.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The action has ended in the meantime.
        }
    }

    private async Task<string?> WhyNotStartAsync(ActionRequest request, CancellationToken cancellationToken) =>
        workOf(request.Resource).WhyNotStart()
        ?? await _agents.WhyNotStartAsync(request.Resource)
        ?? await _customScripts.AwaitFilesystemsAsync(request.Resource, cancellationToken)
        ?? (Replicated is null ? null : await Replicated.BeforeStartAsync(request, cancellationToken));

    private async Task<ActionResult> StartAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        var work = workOf(request.Resource);
        if (request.IsFirstTry && work.WhyStarted() is { } whyStarted)
        {
            work.Remember();
            return new ActionResult(request.Id, ActionOutcome.Succeeded, whyStarted);
        }
        _logins.Forget(request.Resource.Id);
        // Another call of the start program would start a second instance of the application.
        if (
            request.Resource is ApplicationDefinition { AnswersStatus: true }
            && (await Probe.AskAsync(request.Resource, Context(request), StatusLimit, cancellationToken)).State
                == ProbeState.Active
        )
            return new ActionResult(request.Id, ActionOutcome.Succeeded, "it ran already");
        var result = await CallAsync(request, ScriptAction.Start, cancellationToken);
        if (result.Outcome != ActionOutcome.Succeeded || !CanSee(request.Resource))
            return result;
        var seen = await SeeAsync(request, cancellationToken);
        if (!_customScripts.IsHere(request.Resource, seen, isStart: true))
            return new ActionResult(request.Id, ActionOutcome.Failed, $"the script reported success, but {seen.Why}");
        work.Remember();
        return result;
    }

    private async Task AnnounceAsync(ResourceDefinition resource, CancellationToken cancellationToken)
    {
        if (await workOf(resource).AnnounceAsync(cancellationToken) is { } warning)
            LogNotAnnounced(warning);
    }

    private async Task<ActionResult> MonitorAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        if (request.Resource is ApplicationDefinition { EnsureScript: "" } application)
            return await SeeEndAsync(request, application, cancellationToken);
        if (!request.Resource.Id.Kind.IsAlwaysExclusive())
        {
            var watched = await CallAsync(request, ScriptAction.Watch, cancellationToken);
            return watched with
            {
                HasCrashed =
                    watched.Outcome == ActionOutcome.Succeeded
                    && await _main.Crashes.HasCrashedAsync(request.Resource.Id, cancellationToken),
            };
        }
        var seen = await SeeAsync(request, cancellationToken);
        if (_customScripts.IsHere(request.Resource, seen, isStart: false) && seen.State != ProbeState.Active)
            return new ActionResult(request.Id, ActionOutcome.Succeeded, "");
        if (seen.IsEdited)
            return new ActionResult(request.Id, ActionOutcome.Succeeded, seen.Why) { IsEdited = true };
        if (workOf(request.Resource).WhyRemoved(seen) is { } why)
            return new ActionResult(request.Id, ActionOutcome.Removed, why);
        return seen.State == ProbeState.Active
            ? new ActionResult(request.Id, ActionOutcome.Succeeded, "")
            : new ActionResult(request.Id, ActionOutcome.Failed, seen.Why);
    }

    /// <summary>Checks whether a resource is on this node. A resource that drcm can see counts as present unless it is
    /// known to be absent. A service counts as running only if its script reports that, because not every script knows
    /// <c>status</c>.</summary>
    private async Task<ActionResult> ProbeAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        if (!request.Resource.Id.Kind.CanBeSeen())
        {
            var answer = await QueuedProbe.AskAsync(request.Resource, Context(request), StatusLimit, cancellationToken);
            if (answer.State != ProbeState.Active)
                return new ActionResult(request.Id, ActionOutcome.Failed, "")
                {
                    IsKnown = answer.State != ProbeState.Unknown,
                };
            var triggers = await _triggers.OfAsync(request.Resource, Context(request), cancellationToken);
            return new ActionResult(request.Id, ActionOutcome.Succeeded, "") { Triggers = triggers };
        }
        var seen = await SeeAsync(request, cancellationToken);
        return seen.State == ProbeState.Absent
            ? new ActionResult(request.Id, ActionOutcome.Failed, "")
            : new ActionResult(request.Id, ActionOutcome.Succeeded, seen.Why);
    }

    private async Task<ActionResult> CallAsync(
        ActionRequest request,
        ScriptAction action,
        CancellationToken cancellationToken
    )
    {
        var resource = request.Resource;
        if (action is ScriptAction.Start or ScriptAction.Stop)
        {
            var step = await workOf(resource).ActAsync(action, request.Token, cancellationToken);
            if (step.Script is null)
                return new ActionResult(request.Id, step.Outcome, step.Problem ?? "") { HasBegun = !step.IsConflict };
            resource = step.Script;
        }
        var call = ResourceCalls.For(resource, action, Context(request));
        if (call is null)
            return new ActionResult(request.Id, ActionOutcome.Succeeded, "");
        if (await _agents.TimeoutAsync(resource, action) is { } advised)
            call = call with { Timeout = advised };
        if (request.Limit is { } limit)
            call = call with { Timeout = limit < call.Timeout ? limit : call.Timeout, Grace = TimeSpan.Zero };
        var isAcquiring = action is ScriptAction.Start or ScriptAction.Watch;
        call = request.Limit is null ? await _logins.PrepareAsync(call, cancellationToken) : _logins.PrepareNow(call);
        call = call with
        {
            OnStarted = group => Begun(request, group, WorkOf(action)),
            IsAcquirer = isAcquiring && request.Resource.IsExclusive,
            // The script waits until its process group is recorded. A release has no time for that.
            IsHeld = request.Limit is null,
        };
        var result = await (
            isAcquiring
                ? TurnsOf(request.Resource).RunAsync(call, cancellationToken)
                : runner.RunAsync(call, cancellationToken)
        );
        logs.Append(call, result);
        groups.Tidy(request.Resource.Id, isAcquiring && result.Succeeded ? request.Resource : null);
        if (isAcquiring && result.Succeeded)
            await FollowAsync(request, cancellationToken);
        return Told(request, result);
    }

    private void Begun(ActionRequest request, ProcessGroup group, GroupWork work)
    {
        groups.Remember(request.Resource.Id, group, work);
        if (!request.Resource.Id.Kind.CanBeSeen() && work is GroupWork.Start or GroupWork.Watch)
            ControlGroups.Hold(group);
    }

    /// <summary>Starts to follow the main processes before the result is reported, so that any later end is noticed.
    /// Services without a monitor are not followed.</summary>
    private async Task FollowAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        var resource = request.Resource;
        var hasMonitor = resource.ScriptFor(ScriptAction.Watch) is not null;
        if (Exits is null || resource.Id.Kind.CanBeSeen() || Exits.IsFollowing(resource.Id))
            return;
        if (!hasMonitor && resource is not ApplicationDefinition)
            return;
        // If nothing is found now, for example because systemd is slow to answer, the search is repeated after the next
        // monitor.
        if (await _main.OfAsync(resource, Context(request), cancellationToken) is not { Count: > 0 } processes)
            return;
        if (request.Kind == ActionKind.Monitor && Exits.EndedAt(resource.Id) is { } endedAt)
            _restarts.See(resource.Id, endedAt, processes, isUnit: groups.HomesOf(resource.Id).Count == 0);
        Exits.Follow(resource.Id, processes, isAsked: !hasMonitor);
    }

    private static GroupWork WorkOf(ScriptAction action) =>
        action switch
        {
            ScriptAction.Start => GroupWork.Start,
            ScriptAction.Watch => GroupWork.Watch,
            ScriptAction.Stop => GroupWork.Stop,
            ScriptAction.Status or ScriptAction.CatchUp or ScriptAction.Push => GroupWork.Job,
        };

    private static ActionResult Told(ActionRequest request, ScriptResult result)
    {
        var told = result switch
        {
            { Succeeded: true } => new ActionResult(request.Id, ActionOutcome.Succeeded, "")
            {
                Degraded = result.Degraded,
            },
            { TimedOut: true } => new ActionResult(request.Id, ActionOutcome.TimedOut, result.Summary),
            _ => new ActionResult(request.Id, ActionOutcome.Failed, result.Summary),
        };
        return told with { HasBegun = result.HasStarted, IsFinal = result.IsFinal };
    }

    private ScriptTurns TurnsOf(ResourceDefinition resource) =>
        resource.Id.Kind.IsAlwaysExclusive() ? _quickTurns : _turns;

    private static bool CanSee(ResourceDefinition resource) =>
        resource.Probe == ProbeKind.Script || resource.Id.Kind.CanBeSeen();

    private Task<ProbeResult> SeeAsync(ActionRequest request, CancellationToken cancellationToken) =>
        request.Resource.Probe == ProbeKind.Script && request.Resource.ScriptFor(ScriptAction.Status) is not null
            ? Probe.AskAsync(request.Resource, Context(request), request.Resource.MonitorTimeout, cancellationToken)
            : workOf(request.Resource).ProbeAsync();

    [LoggerMessage(2200, LogLevel.Warning, "{Warning}")]
    private partial void LogNotAnnounced(string warning);

    private ScriptContext Context(ActionRequest request) =>
        new(self, request.Token, request.Reason) { IsAlone = request.IsAlone };
}
