using Drcm.Consensus;
using Drcm.Consensus.Membership;
using Drcm.StateMachine;
using Drcm.StateMachine.State;

namespace Drcm.Node.Loop;

/// <summary>Keeps the election times of the log equal to those of the configuration in force.</summary>
/// <param name="editedAfter">The daemon has started with a cm.cfg that was edited after the configuration with this
/// index; null: it was not edited.</param>
internal sealed class ElectionTiming(NodeLoop loop, ClusterLog log, LogIndex? editedAfter)
{
    /// <summary>The interval of the daemon's other checks, so that it wakes up once for all.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>The times to use; null: the present ones stay. They stay until all nodes can follow and have read the
    /// change. Those of an edited cm.cfg stay too, because the log may need them to commit that file.</summary>
    public static ElectionTimes? Wanted(ClusterState state, LogIndex? editedAfter) =>
        state is { Level: >= FeatureLevel.Fifth, FormerTiming: null, Definition.Timing: { } timing }
        && !(state.ConfiguredAt <= editedAfter)
            ? ElectionTimes.Within(timing.LeaderlessMax)
            : null;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await CommonPause.EndAsync(Interval, cancellationToken);
            if (loop.IsUpToDate && Wanted(loop.State, editedAfter) is { } times)
                await log.ChangeTimesAsync(times, cancellationToken);
        }
    }
}
