using Drcm.Node.Host.Scripts;

namespace Drcm.Node.Resources.Actions;

/// <summary>Scripts that start or watch take turns. If a thousand began at once, the daemon could not send its
/// keep-alives. A script that takes longer than its turn continues beside the next one, so slow scripts delay others
/// only by a few turns.</summary>
/// <param name="turn">Length of a turn. A script costs most at its beginning: processes, a login shell.</param>
internal sealed class ScriptTurns(ScriptRunner runner, TimeSpan turn)
{
    /// <summary>Scripts that can have a turn at the same time.</summary>
    public const int PlacesMax = 64;

    public static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    private SemaphoreSlim Places { get; } = new(PlacesMax, PlacesMax);

    /// <summary>The wait does not count towards the script's time limit. A script that is killed while it waits is not
    /// started.</summary>
    public async Task<ScriptResult> RunAsync(ScriptCall call, CancellationToken cancellationToken)
    {
        try
        {
            await Places.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return new ScriptResult(null, TimedOut: false, Killed: true, "killed before its turn", TimeSpan.Zero)
            {
                HasStarted = false,
            };
        }
        var run = runner.RunAsync(call, cancellationToken);
        await Task.WhenAny(run, Task.Delay(turn, CancellationToken.None));
        Places.Release();
        return await run;
    }
}
