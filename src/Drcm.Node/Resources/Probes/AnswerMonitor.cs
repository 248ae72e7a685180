using System.Collections.Concurrent;
using System.Diagnostics;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Resources.Probes;

/// <summary>Asks the URL or port that the option <c>answers</c> names. Between two monitors it keeps asking, which
/// needs no process. It decides nothing: after a missing answer, the monitor does. Thread-safe.</summary>
internal sealed class AnswerMonitor
{
    /// <summary>One question may take this part of <c>monitor_timeout</c>: 2 s by default.</summary>
    private const int QuestionsInTimeout = 10;

    private static readonly TimeSpan QuestionMin = TimeSpan.FromSeconds(1);

    /// <summary>The pause after a failed question doubles, so that a quick start is not delayed.</summary>
    private static readonly TimeSpan PauseFirst = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(500);

    /// <summary>The row of each resource that is asked in the background. Removing it ends the questions.</summary>
    private readonly ConcurrentDictionary<ResourceId, Followed> _followed = new();

    /// <summary>Kept across restarts of a resource, with the addresses of its host name.</summary>
    private readonly ConcurrentDictionary<string, NameLookup> _names = new(StringComparer.Ordinal);

    /// <summary>The option of each resource in the configuration in force.</summary>
    private volatile Dictionary<ResourceId, string> _inForce = [];

    /// <summary>Time between two questions to a resource that answers.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Called on any thread when an answer is missing, once for each successful
    /// <see cref="CheckAsync"/>.</summary>
    public Action<ResourceId>? Missed { get; set; }

    /// <summary>Asks for the time of two questions, so that one lost answer is no failure. After an answer, it keeps
    /// asking in the background.</summary>
    /// <returns>The result of the last question; good: the resource answers, or need not.</returns>
    public async Task<CheckResult> CheckAsync(ResourceDefinition resource, CancellationToken cancellationToken)
    {
        Forget(resource.Id);
        if (resource.Answers.Length == 0)
            return CheckResult.Good;
        var began = Stopwatch.GetTimestamp();
        for (var pause = PauseFirst; await AskAsync(resource, cancellationToken) is { Why: not null } bad; )
        {
            // A pause of this host may have used up the time of the first question. A timer may end one early.
            if (pause > PauseFirst && Stopwatch.GetElapsedTime(began) + PauseFirst >= LimitOf(resource) * 2)
                return bad;
            await Task.Delay(pause, cancellationToken);
            pause = pause * 2 < PauseMax ? pause * 2 : PauseMax;
        }
        _ = FollowAsync(_followed[resource.Id] = new Followed(resource));
        return CheckResult.Good;
    }

    /// <summary>A corrected option also counts for a start that is still waiting for an answer.</summary>
    public void Follow(ClusterDefinition definition) =>
        _inForce = definition.Resources.ToDictionary(resource => resource.Id, resource => resource.Answers);

    public void Forget(ResourceId resource) => _followed.TryRemove(resource, out _);

    private static TimeSpan LimitOf(ResourceDefinition resource) =>
        new(Math.Max(resource.MonitorTimeout.Time.Ticks / QuestionsInTimeout, QuestionMin.Ticks));

    private async Task FollowAsync(Followed followed)
    {
        var id = followed.Resource.Id;
        do await Task.Delay(Interval, CancellationToken.None);
        while (
            _followed.GetValueOrDefault(id) == followed
            && await AskAsync(followed.Resource, CancellationToken.None) is { Why: null }
        );
        if (_followed.TryRemove(KeyValuePair.Create(id, followed)))
            Missed?.Invoke(id);
    }

    private async Task<CheckResult> AskAsync(ResourceDefinition resource, CancellationToken cancellationToken)
    {
        // The reader of cm.cfg has refused everything that cannot be parsed. A later release may have written the log.
        if (CheckTarget.OfAnswers(_inForce.GetValueOrDefault(resource.Id, resource.Answers)) is not { } target)
            return CheckResult.Good;
        var names = _names.GetOrAdd(target.Host!, _ => new NameLookup { KeepsAddresses = true });
        using Probe probe =
            target.Kind == CheckKind.Http ? new HttpProbe(new Uri(target.Of), names) : new TcpProbe(target.Of, names);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(LimitOf(resource));
        try
        {
            return await probe.CheckAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var asked = target.Kind == CheckKind.Http ? new Uri(target.Of).AbsoluteUri : target.Of;
            return new($"{Secrets.Shown(asked)} does not answer within {Words.Seconds(LimitOf(resource))}");
        }
    }

    /// <summary>Compared by reference: each answer to a monitor begins another series of questions.</summary>
    private sealed class Followed(ResourceDefinition resource)
    {
        public ResourceDefinition Resource => resource;
    }
}
