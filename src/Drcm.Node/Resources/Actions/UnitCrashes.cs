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

    /// <summary>SD_MESSAGE_UNIT_PROCESS_EXIT.</summary>
    internal const string Exited = "98e322203f7a4ed290d09fe03c09fe15";

    /// <summary>How many monitors ask about a run that has ended. The first may be faster than the journal.</summary>
    private const int QuestionsMax = 2;

    private readonly ConcurrentDictionary<ResourceId, string[]> _running = new();
    private readonly ConcurrentDictionary<ResourceId, EndedRun[]> _ended = new();

    private sealed record EndedRun(string Id, bool IsRestarted, string[] RestartCodes, int Asked = 0);

    /// <param name="invocations">The invocation IDs of its units now.</param>
    /// <param name="isRestarted">Whether systemd has begun these runs by itself. The journal says that only at the
    /// level info, which a site may not store.</param>
    /// <param name="restartCodes">The words of <c>RestartForceExitStatus</c>.</param>
    public void Follow(
        ResourceId service,
        string[] invocations,
        bool isRestarted = false,
        string[]? restartCodes = null
    )
    {
        var ended = _running
            .GetValueOrDefault(service, [])
            .Except(invocations, StringComparer.Ordinal)
            .Select(id => new EndedRun(id, isRestarted, restartCodes ?? []));
        _ended[service] = [.. _ended.GetValueOrDefault(service, []), .. ended];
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
        foreach (var (id, isRestarted, restartCodes, _) in ended)
        {
            var logged = await run(
                [
                    "journalctl",
                    "-q",
                    "-o",
                    "json",
                    "--output-fields=MESSAGE_ID,UNIT_RESULT,EXIT_STATUS",
                    "_PID=1",
                    $"INVOCATION_ID={id}",
                    $"MESSAGE_ID={Failed}",
                    $"MESSAGE_ID={Restarted}",
                    $"MESSAGE_ID={Exited}",
                ],
                cancellationToken
            );
            if (
                logged.Contains(Failed, StringComparison.Ordinal)
                && (isRestarted || logged.Contains(Restarted, StringComparison.Ordinal))
                && !IsPlanned(logged, restartCodes)
            )
                return true;
        }
        _ended[service] = [.. ended.Select(e => e with { Asked = e.Asked + 1 }).Where(e => e.Asked < QuestionsMax)];
        return false;
    }

    /// <summary>systemd also logs a failure if a unit has reached its <c>RuntimeMaxSec</c>, or asks for a restart with
    /// its exit code. A run is followed only after its start, so its timeout is not that of a start.
    /// <c>service.sh</c> has the same rule.</summary>
    private static bool IsPlanned(string logged, string[] restartCodes)
    {
        return Has("\"UNIT_RESULT\":\"timeout\"")
            || (Has("\"UNIT_RESULT\":\"exit-code\"") && restartCodes.Any(code => Has($"\"EXIT_STATUS\":\"{code}\"")));

        bool Has(string field) => logged.Contains(field, StringComparison.Ordinal);
    }
}
