using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories;

/// <summary>How a push has ended.</summary>
/// <param name="Warning">What a complete copy lacks; empty: nothing. The detail contains it.</param>
internal sealed record Ending(PushOutcome Outcome, string Detail, string Warning = "", PushSource Source = default);

/// <summary>Runs rsync for one push that the receiver has allowed. Where needed, further runs measure the space for
/// replaced files, repeat the push without ACLs or attributes that the receiver refuses, send renamed files, and set
/// aside the files that only the receiver has.</summary>
/// <remarks><c>Pusher</c> uses it to copy (push) the directory that <c>row</c> configures to another node. If the
/// receiver may have changes of its own, <c>permission.Aside</c> names a folder there that keeps the replaced
/// files.</remarks>
/// <param name="limit">Time for all runs together.</param>
/// <param name="rsync">Runs a command line with a timeout.</param>
internal sealed class Transfer(
    ReplicationDefinition row,
    NodeDefinition to,
    PeerAnswer permission,
    TimeSpan limit,
    Func<ImmutableArray<string>, TimeSpan, Task<ScriptResult>> rsync
)
{
    /// <summary>How often a push is repeated for renamed files. Each run reads the whole tree.</summary>
    private const int RepeatsMax = 2;

    private readonly TimeSpan _deadline = MonotonicClock.Now + limit;
    private readonly RsyncTarget _target = new(
        row.AddressOf(to),
        permission.Lock,
        permission.Aside,
        permission.IsOneFilesystem
    );

    public async Task<Ending> RunAsync(bool isDryRun)
    {
        if (permission.Room is { } room && await CheckRoomAsync(room) is { } failure)
            return failure;
        // A source that cannot have ACLs would remove those of the other copy.
        var extras = DirectoryInspector.ExtrasOf(row.Directory);
        var result = await RunRsyncAsync(RsyncWords.Of(row, _target, extras, isDryRun));
        var (statistics, refusedExtras) = (
            RsyncOutput.Read(result.Output),
            RsyncOutput.Refused(result.ExitCode, result.Output)
        );
        if (refusedExtras != FileExtras.None && !RsyncOutput.HasNotKept(result.Output))
        {
            // Only a run without these errors shows that all files have arrived.
            var retryTarget = _target.Aside.Length == 0 ? _target : _target with { Aside = $"{_target.Aside}-2" };
            result = await RunRsyncAsync(RsyncWords.Of(row, retryTarget, extras & ~refusedExtras, isDryRun));
        }
        if (statistics.Deleted > 0 && _target.Aside.Length == 0 && !isDryRun)
            result = await SendRenamedAsync(result, extras & ~refusedExtras);
        if (!RsyncOutput.IsComplete(result.ExitCode) || result.TimedOut || RsyncOutput.HasNotKept(result.Output))
            return Failure(result);
        if (await SetLeftoversAsideAsync(hasSkipped: result.ExitCode != 0) is { } failed)
            return failed;
        var warning = RsyncOutput.Warning(refusedExtras, to.Id);
        var detail = isDryRun ? $"would push {statistics.Text}" : statistics.Text;
        return new(PushOutcome.Complete, warning.Length == 0 ? detail : $"{detail}; warning: {warning}", warning);
    }

    /// <summary>If a file is renamed before a run and again during it, rsync deletes the oldest name and sends no
    /// other. So a run in which files have vanished is repeated, while the time allows.</summary>
    private async Task<ScriptResult> SendRenamedAsync(ScriptResult result, FileExtras extras)
    {
        for (var i = 0; i < RepeatsMax && result.ExitCode == RsyncOutput.Vanished && Left > 2 * result.Elapsed; i++)
            result = await RunRsyncAsync(RsyncWords.Of(row, _target, extras, isDryRun: false));
        return result;
    }

    /// <returns>Null: everything that the push would replace fits.</returns>
    private async Task<Ending?> CheckRoomAsync(long room)
    {
        var result = await RunRsyncAsync(RsyncWords.Measuring(row, _target));
        if (result.TimedOut || !RsyncOutput.HasStatistics(result.Output))
            return Failure(result);
        return RsyncOutput.Read(result.Output).DiskBytes is var needed && needed > room
            ? new(PushOutcome.Failed, NoRoom($"the {Words.Size(needed)}"))
            : null;
    }

    /// <param name="hasSkipped">Files have vanished here during the push. Even a mirror has then neither replaced nor
    /// deleted those on the other node.</param>
    /// <returns>Null: the files that only the other node has are set aside, or need not be.</returns>
    private async Task<Ending?> SetLeftoversAsideAsync(bool hasSkipped)
    {
        if ((row.Mode == ReplicationMode.Mirror && !hasSkipped) || _target.Aside.Length == 0)
            return null;
        var result = await RunRsyncAsync(RsyncWords.KeepingLeftovers(row, _target));
        return result.Succeeded ? null : Failure(result);
    }

    private Task<ScriptResult> RunRsyncAsync(ImmutableArray<string> words) =>
        rsync(words, TimeSpan.FromTicks(Math.Max(Left.Ticks, TimeSpan.TicksPerMillisecond)));

    private TimeSpan Left => _deadline - MonotonicClock.Now;

    private Ending Failure(ScriptResult result) =>
        new(
            PushOutcome.Failed,
            result switch
            {
                { TimedOut: true } =>
                    $"it took longer than {limit.TotalSeconds:0} s and was ended; allow more, or less at a time",
                { HasStarted: false } => result.Output,
                _ when RsyncOutput.HasNotKept(result.Output) => RsyncOutput.IsFull(result.Output)
                    ? NoRoom("the files")
                    : $"{row.User} cannot move the files that the push replaces to {AsideFolder} on {to.Id}, "
                        + "so they stay; "
                        + (
                            permission.IsJudged
                                ? "correct the permissions there"
                                : $"upgrade {to.Id}, which then makes that folder"
                        ),
                _ => RsyncOutput.Explain(
                    result.ExitCode,
                    result.Output,
                    $"{row.User}@{_target.Address}",
                    row.Directory
                ),
            },
            Source: RsyncOutput.IsUnreadable(result.ExitCode, result.Output) ? PushSource.Unusable : PushSource.Usable
        );

    private string? AsideFolder => Path.GetDirectoryName(permission.Aside);

    private string NoRoom(string what) =>
        $"{to.Id} has no room in {AsideFolder} to keep {what} that the push would replace; make room there, or move "
        + $"those files out of {row.Directory} on {to.Id}";
}
