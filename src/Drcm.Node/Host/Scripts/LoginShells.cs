using System.Collections.Concurrent;
using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host.Scripts;

/// <summary>Runs the login profile of an application's user once for each start of the application, because a profile
/// may take seconds. Later shells of the application restore what the profile has set: environment, limits, functions,
/// directory. Applications that start at the same time share one run. Thread-safe.</summary>
internal sealed class LoginShells(NodeId self, ScriptRunner runner)
{
    /// <summary>After this time, the shell of the application runs the profile itself, and its own time limit
    /// applies.</summary>
    public static readonly TimeSpan ProfileMax = TimeSpan.FromSeconds(30);

    private const string Variable = "DRCM_PROFILE_";

    /// <summary>The kernel allows 128 KiB for one variable, and a character has up to four bytes.</summary>
    private const int CharactersMax = 32_000;

    /// <summary>If a profile sets more, each shell runs it: the kernel limits the environment of a process.</summary>
    private const int BytesMax = 512 * 1024;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<ResourceId, Task<string?>> _known = new();
    private readonly ConcurrentDictionary<ResourceId, TimeSpan> _readAt = new();
    private readonly Dictionary<RunAs, Task> _newest = [];
    private readonly Dictionary<RunAs, Task<string?>> _next = [];

    /// <summary>Returns the call with the state after the profile, so that its shell does not run the profile. If that
    /// state cannot be restored, the call stays as it is.</summary>
    public async Task<ScriptCall> PrepareAsync(ScriptCall call, CancellationToken cancellationToken)
    {
        if (call.RunAs is not { } account)
            return call;
        try
        {
            return
                await _known.GetOrAdd(call.Resource, _ => ReadAsync(account)).WaitAsync(cancellationToken) is { } state
                ? Restore(call, state)
                : call;
        }
        catch (OperationCanceledException)
        {
            // The runner reports it.
            return call;
        }
    }

    /// <summary>Does the same without waiting, for a release.</summary>
    public ScriptCall PrepareNow(ScriptCall call) =>
        call.RunAs is not null
        && _known.TryGetValue(call.Resource, out var reading)
        && reading is { IsCompletedSuccessfully: true, Result: { } state }
            ? Restore(call, state)
            : call;

    /// <summary>Reads the profile for a start that follows soon.</summary>
    public void Read(ScriptCall call)
    {
        Forget(call.Resource);
        _readAt[call.Resource] = MonotonicClock.Now;
        _ = PrepareAsync(call, CancellationToken.None);
    }

    /// <summary>Call it before a start, because the profile may have changed. What was read shortly before for this
    /// start is kept.</summary>
    public void Forget(ResourceId resource)
    {
        if (!_readAt.TryRemove(resource, out var at) || MonotonicClock.Now - at > ProfileMax)
            _known.TryRemove(resource, out _);
    }

    private static ScriptCall Restore(ScriptCall call, string state)
    {
        var parts = Parts(state).ToList();
        var names = parts.Select((_, i) => $"{Variable}{i}").ToList();
        return call with
        {
            HasProfile = true,
            Environment = [.. call.Environment, .. names.Zip(parts, (name, part) => $"{name}={part}")],
            Words =
            [
                $"eval \"{string.Concat(names.Select(n => $"${n}"))}\" 2>/dev/null; unset {string.Join(' ', names)}\n"
                    + $"{call.Words[0]}",
            ],
        };
    }

    private static IEnumerable<string> Parts(string text)
    {
        for (int from = 0, length; from < text.Length; from += length)
        {
            length = Math.Min(CharactersMax, text.Length - from);
            if (char.IsHighSurrogate(text[from + length - 1]))
                length--;
            yield return text.Substring(from, length);
        }
    }

    /// <summary>Joins a run that has not begun yet, so that every change of the profile before this call
    /// counts.</summary>
    private Task<string?> ReadAsync(RunAs account)
    {
        lock (_lock)
        {
            if (!_next.TryGetValue(account, out var next))
                _newest[account] =
                    _next[account] =
                    next =
                        ReadAfterAsync(_newest.GetValueOrDefault(account, Task.CompletedTask), account);
            return next;
        }
    }

    private async Task<string?> ReadAfterAsync(Task before, RunAs account)
    {
        await Task.Yield();
        await before;
        lock (_lock)
            _next.Remove(account);
        var mark = $"{Guid.NewGuid():N}";
        var result = await runner.RunAsync(
            new ScriptCall
            {
                Resource = default,
                Action = ScriptAction.Status,
                Context = new ScriptContext(self, LogIndex.None, "reads the login profile"),
                RunAs = account,
                Timeout = ProfileMax,
                Words = [LoginState.Ask(mark)],
                OutputMax = BytesMax,
                HasRawOutput = true,
            },
            CancellationToken.None
        );
        var parts = result.Output.Split(mark);
        return result.Succeeded && parts.Length == 3 ? parts[1] : null;
    }
}
