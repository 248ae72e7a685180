using System.Diagnostics.CodeAnalysis;
using Drcm.Consensus;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.Node.Resources.Checks;

/// <summary>Looks every few minutes for what would keep this node from taking over, so that people know it before a
/// failure. The findings move nothing, but they hold planned moves back.</summary>
/// <param name="look">Finds everything.</param>
/// <param name="isLogged">Whether the log has a finding of that name for this node.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and a look may outlast the daemon.")]
internal sealed class ReadinessMonitor(
    Func<CancellationToken, Task<ImmutableArray<UnfitReport>>> look,
    Func<string, bool> isLogged
)
{
    /// <summary>A starting daemon has more urgent work.</summary>
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);

    /// <summary>Pause while there is a finding, so that it ends soon after its repair.</summary>
    private static readonly TimeSpan ShortInterval = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _turn = new(1);
    private TaskCompletionSource _woken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ImmutableArray<UnfitReport> _found = [];
    private ImmutableArray<UnfitReport> _reported = [];

    /// <summary>The quick part of a look, which has the findings about resources; null: it has failed.</summary>
    public Func<CancellationToken, Task<ImmutableArray<UnfitReport>?>> LookAtHost { private get; init; } =
        _ => Task.FromResult<ImmutableArray<UnfitReport>?>(null);

    /// <summary>Receives all findings after each look.</summary>
    public Action<ImmutableArray<UnfitReport>>? Changed { get; set; }

    /// <summary>A further pause before each look that nobody has asked for.</summary>
    public Func<TimeSpan> Stagger { get; init; } = () => TimeSpan.Zero;

    /// <summary>cm.cfg has changed.</summary>
    public void LookAgain() => Volatile.Read(ref _woken).TrySetResult();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await Task.Delay(FirstDelay, cancellationToken);
        while (true)
        {
            await Task.Delay(Stagger(), cancellationToken);
            Volatile.Write(ref _woken, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            var found = await CheckAsync(isAsked: false, cancellationToken);
            using var pause = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            await Task.WhenAny(
                _woken.Task,
                found.All(IsRemark)
                    ? CommonPause.EndAsync(Interval, pause.Token)
                    : Task.Delay(ShortInterval, pause.Token)
            );
            await pause.CancelAsync();
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Reports what two looks in a row have found: a cable that is plugged in again and the restart of another
    /// node are no findings. Remarks cause no alert, and a wrong hostname or exclude does not pass, so they are
    /// reported at once.</summary>
    /// <param name="isAsked">An operator waits for the result, so everything is reported at once.</param>
    /// <returns>Everything that this look has found.</returns>
    public async Task<ImmutableArray<UnfitReport>> CheckAsync(bool isAsked, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            // A look at a file on a disk that hangs must not keep the daemon from ending.
            var found = await Task.Run(() => look(cancellationToken), cancellationToken).WaitAsync(cancellationToken);
            var former = _found.Select(f => f.What).ToHashSet(StringComparer.Ordinal);
            _reported =
            [
                .. found.Where(f =>
                    isAsked
                    || IsRemark(f)
                    || HostFault.Of(f.What) is { Kind: HostFaultKind.Hostname or HostFaultKind.Exclude }
                    || former.Contains(f.What)
                    || isLogged(f.What)
                ),
            ];
            Changed?.Invoke(_reported);
            // The pause of the loop depends on whether there are findings.
            if (isAsked && !found.All(IsRemark) && _found.All(IsRemark))
                LookAgain();
            return _found = found;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Renews only the findings about resources, and reports them at once.</summary>
    /// <returns>The resources that would not start.</returns>
    public async Task<ImmutableArray<string>> CheckResourcesAsync(CancellationToken cancellationToken)
    {
        if (await LookAtHost(cancellationToken) is not { } ofHost)
            return [.. _reported.Select(f => f.What).Where(IsOfResource)];
        var found = ofHost.RemoveAll(f => !IsOfResource(f.What));
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (!found.IsEmpty && _found.All(IsRemark))
                LookAgain();
            _found = _found.RemoveAll(f => IsOfResource(f.What)).AddRange(found);
            _reported = _reported.RemoveAll(f => IsOfResource(f.What)).AddRange(found);
            Changed?.Invoke(_reported);
            return [.. found.Select(f => f.What)];
        }
        finally
        {
            _turn.Release();
        }
    }

    public static bool IsOfResource(string what) => UnfitNode.IsOfReadiness(what) && HostFault.Of(what) is null;

    private static bool IsRemark(UnfitReport finding) => HostFault.Of(finding.What) is { IsRemark: true };
}
