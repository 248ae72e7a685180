using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Fencing;

namespace Drcm.Node.Protection.Fencing;

/// <summary>Metadata of the fence agents on this host. Each agent is asked once, and again when its program has changed
/// or the last answer had a problem. Thread-safe.</summary>
internal sealed class AgentMetadataCache(NodeId self, ScriptRunner runner)
{
    /// <summary>For a status page, an agent with a problem is asked at most once in this time.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    private sealed record Entry(DateTime ChangedAt, TimeSpan AskedAt, Task<AgentMetadata> Answer)
    {
        public bool IsOld(TimeSpan now, bool isNeeded) =>
            Answer is { IsCompletedSuccessfully: true, Result: { Problem: not null, Facts: var facts } }
            && ((isNeeded && facts is null) || now - AskedAt >= RetryPause);
    }

    /// <param name="agent">Name or path.</param>
    /// <param name="isNeeded">True: a node is about to be fenced, so an agent that could not be used is asked again at
    /// once.</param>
    /// <returns>Ends within <see cref="AgentMetadata.Timeout"/>, and never throws.</returns>
    public Task<AgentMetadata> AskAsync(string agent, bool isNeeded)
    {
        var host = new HostLookup(isRecent: !isNeeded);
        if (host.Program(agent) is not { } path)
            return Task.FromResult(AgentMetadata.Missing);
        var changedAt = host.ChangedAt(path);
        var now = MonotonicClock.Now;
        lock (_lock)
        {
            if (
                _entries.TryGetValue(path, out var known)
                && known.ChangedAt == changedAt
                && !known.IsOld(now, isNeeded)
            )
                return known.Answer;
            var answer = RunAsync(path);
            _entries[path] = new Entry(changedAt, now, answer);
            return answer;
        }
    }

    /// <summary>The metadata of an agent, if it has answered already; null: it has not.</summary>
    public AgentMetadata? Known(string agent) =>
        AskAsync(agent, isNeeded: false) is { IsCompletedSuccessfully: true, Result: var answer } ? answer : null;

    private async Task<AgentMetadata> RunAsync(string path)
    {
        var result = await runner.RunAsync(
            new ScriptCall
            {
                Resource = default,
                Action = ScriptAction.Status,
                Context = new ScriptContext(self, LogIndex.None, "reading the metadata of a fence agent"),
                Words = [path, .. AgentMetadata.Arguments],
                Timeout = AgentMetadata.Timeout,
                Input = AgentMetadata.Input,
            },
            CancellationToken.None
        );
        return result.HasStarted
            ? AgentMetadata.Read(path, result.Killed ? null : result.ExitCode, result.Output)
            : AgentMetadata.NotStarted(path, result.Output);
    }
}
