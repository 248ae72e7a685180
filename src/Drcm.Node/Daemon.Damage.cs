using Drcm.Consensus;
using Drcm.Node.Host.Native;

namespace Drcm.Node;

/// <content>A log that is damaged, or that the other nodes contradict. The daemon then runs without any log. With an
/// empty projection it has no lease and acknowledges no keep-alive, so nothing that its spool has lost can do harm. The
/// other nodes declare it down, and its keep-alives tell them why.</content>
internal sealed partial class Daemon
{
    private static readonly TimeSpan DiskPollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Why this run has found its log unusable; null: it has not.</summary>
    private volatile string? _foundDamage;

    /// <exception cref="LogDamagedException">The log cannot be used, and the daemon has to end.</exception>
    private async Task StartLogAsync(CancellationToken cancellationToken)
    {
        var damage = LogDamageNote.Take();
        try
        {
            if (damage is null)
                await parts.Log.StartAsync(cancellationToken);
        }
        catch (LogDamagedException e) when (e.IsLasting)
        {
            damage = e.Message;
        }
        if (damage is null)
            return;
        parts.Log.StayOut(damage);
        LogStaysOut(damage);
    }

    /// <summary>After a failed flush, only a new run may use the log. That could not start on a disk that gives errors,
    /// so this one stays until the disk works: it releases its resources, says why, and gives up in a pair
    /// (T7).</summary>
    private async Task RestartWhenDiskWorksAsync()
    {
        try
        {
            while (!await parts.Loop.MayReturnAsync().WaitAsync(_stopping.Token))
                await Task.Delay(DiskPollInterval, _stopping.Token);
            _mustRestart.TrySetResult();
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The daemon ends anyway.
        }
    }

    /// <summary>Restarts the daemon without its log, because the projection was made from that log.</summary>
    private void RestartWithoutLog(LogDamagedException damage)
    {
        _foundDamage ??= damage.Message;
        if (_mustRestart.TrySetResult())
            LogRestartsWithoutLog();
    }
}
