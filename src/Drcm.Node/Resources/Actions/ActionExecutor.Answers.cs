using System.Collections.Concurrent;
using System.Diagnostics;
using Drcm.Node.Host.Native;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Actions;

/// <content>Services and applications with the option <c>answers</c>.</content>
internal sealed partial class ActionExecutor
{
    private const int SigCont = 18;

    private static readonly TimeSpan UsualStart = TimeSpan.FromSeconds(ResourceDefinition.StartSecondsDefault);

    /// <summary>Resources that have not answered, and have not been stopped since.</summary>
    private readonly ConcurrentDictionary<ResourceId, bool> _unanswered = new();

    public AnswerMonitor Answers { get; init; } = new();

    /// <summary>A start or monitor has succeeded only if the resource answers. One that has just been started gets
    /// <c>start_timeout</c> for that. Its monitor runs meanwhile, so that a crash does not cost that time. Neither
    /// do errors in a planned move, unless cm.cfg raises that time: the former node could serve the clients.</summary>
    /// <param name="result">That of the script.</param>
    private async Task<ActionResult> AwaitAnswerAsync(
        ActionRequest request,
        ActionResult result,
        CancellationToken cancellationToken
    )
    {
        var resource = request.Resource;
        var isStarting = request.Kind == ActionKind.Start || request.IsAfterEnd;
        var began = Stopwatch.GetTimestamp();
        _unanswered.TryRemove(resource.Id, out _);
        try
        {
            while (
                result.Outcome == ActionOutcome.Succeeded
                && await Answers.CheckAsync(resource, cancellationToken) is { Why: { } why } bad
            )
            {
                var when =
                    !isStarting ? ""
                    : Stopwatch.GetElapsedTime(began) >= resource.StartTimeout.Time
                        ? $"after start_timeout ({Words.Seconds(resource.StartTimeout)}), "
                    : bad.IsError && request.MayGoBack && resource.StartTimeout.Time <= UsualStart
                        ? "in a planned move, "
                    : null;
                if (when is not null)
                {
                    _unanswered[resource.Id] = true;
                    return new ActionResult(request.Id, ActionOutcome.Failed, when + why) { IsUnanswered = true };
                }
                var seen = await MonitorAsync(request, cancellationToken);
                result = seen with { HasBegun = true, HasCrashed = result.HasCrashed || seen.HasCrashed };
            }
            return result;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return new ActionResult(request.Id, ActionOutcome.Killed, "");
        }
    }

    /// <summary>Calls the stop script. A resource that does not answer may ignore it: processes that have got SIGSTOP
    /// are continued first, and those that outlast <c>stop_timeout</c> are killed.</summary>
    private async Task<ActionResult> CallStopAsync(ActionRequest request, CancellationToken cancellationToken)
    {
        Answers.Forget(request.Resource.Id);
        // A release has no time for that.
        if (!_unanswered.TryRemove(request.Resource.Id, out _) || request.Limit is not null)
            return await CallAsync(request, ScriptAction.Stop, cancellationToken);
        await SignalAsync(SigCont);
        var result = await CallAsync(request, ScriptAction.Stop, cancellationToken);
        if (result.Outcome != ActionOutcome.TimedOut)
            return result;
        await SignalAsync(Posix.SigKill);
        return await CallAsync(request, ScriptAction.Stop, cancellationToken);

        async Task SignalAsync(int signal)
        {
            var family = (await _main.OfAsync(request.Resource, Context(request), cancellationToken)).ToHashSet();
            var children = ProcessStat.All().ToLookup(p => p.Parent, p => p.Id);
            for (var parents = family.ToArray(); parents.Length > 0; )
                parents =
                [
                    .. parents.SelectMany(p => children[p].Where(c => GroupOf(c) == GroupOf(p))).Where(family.Add),
                ];
            foreach (var process in family)
                _ = Posix.Kill(process, signal);
            // The end of these processes is no crash.
            _main.Crashes.Forget(request.Resource.Id);
        }

        // A child in another control group, such as a session of sshd, is not part of the resource.
        static string GroupOf(int process) => BestEffort.Read(() => File.ReadAllText($"/proc/{process}/cgroup"), "");
    }
}
