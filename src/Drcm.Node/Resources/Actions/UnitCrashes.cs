using System.Collections.Concurrent;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Actions;

/// <summary>Finds the crashes after which systemd has restarted a service. The monitor sees a unit that runs, and
/// systemd has forgotten the exit code by then, so the journal is asked about the runs that drcm has followed.
/// </summary>
/// <param name="run">Runs a program, and returns its output.</param>
internal sealed class UnitCrashes(Func<string[], CancellationToken, Task<string>> run)
{
    /// <summary>SD_MESSAGE_UNIT_FAILURE_RESULT.</summary>
    internal const string Failed = "d9b373ed55a64feb8242e02dbe79a49c";

    /// <summary>SD_MESSAGE_UNIT_RESTART_SCHEDULED.</summary>
    internal const string Restarted = "5eb03494b6584870a536b337290809b3";

    /// <summary>How many monitors ask about a run that has ended. The first may be faster than the journal.</summary>
    private const int QuestionsMax = 2;

    private readonly ConcurrentDictionary<ResourceId, string[]> _running = new();
    private readonly ConcurrentDictionary<ResourceId, (string Id, int Asked, bool IsRestarted)[]> _ended = new();

    /// <param name="invocations">The invocation IDs of its units now.</param>
    /// <param name="isRestarted">Whether systemd has begun these runs by itself. The journal says that only at the
    /// level info, which a site may not store.</param>
    public void Follow(ResourceId service, string[] invocations, bool isRestarted = false)
    {
        var ended = _running.GetValueOrDefault(service, []).Except(invocations, StringComparer.Ordinal);
        _ended[service] = [.. _ended.GetValueOrDefault(service, []), .. ended.Select(id => (id, 0, isRestarted))];
        _running[service] = invocations;
    }

    public void Forget(ResourceId service)
    {
        _running.TryRemove(service, out _);
        _ended.TryRemove(service, out _);
    }

    /// <summary>Call after a good monitor. Each crash is returned once.</summary>
    public async Task<bool> HasCrashedAsync(ResourceId service, CancellationToken cancellationToken)
    {
        if (!_ended.TryRemove(service, out var ended))
            return false;
        foreach (var (id, _, isRestarted) in ended)
        {
            var logged = await run(
                [
                    "journalctl",
                    "-q",
                    "-o",
                    "json",
                    "--output-fields=MESSAGE_ID",
                    "_PID=1",
                    $"INVOCATION_ID={id}",
                    $"MESSAGE_ID={Failed}",
                    $"MESSAGE_ID={Restarted}",
                ],
                cancellationToken
            );
            if (
                logged.Contains(Failed, StringComparison.Ordinal)
                && (isRestarted || logged.Contains(Restarted, StringComparison.Ordinal))
            )
                return true;
        }
        _ended[service] = [.. ended.Select(e => e with { Asked = e.Asked + 1 }).Where(e => e.Asked < QuestionsMax)];
        return false;
    }
}
