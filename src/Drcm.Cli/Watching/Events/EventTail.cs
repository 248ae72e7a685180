using System.Runtime.CompilerServices;
using Drcm.StateMachine.Views.History;

namespace Drcm.Cli.Watching.Events;

/// <summary>Events of a daemon, each once and in order, even if the daemon restarts: after a lost connection, the
/// request continues where the events stopped.</summary>
/// <param name="onLost">Called once for each lost connection.</param>
internal sealed class EventTail(ControlClient client, Action<ControlException> onLost)
{
    /// <summary>Pause between two attempts to reach the daemon again.</summary>
    public TimeSpan Pace { get; init; } = TimeSpan.FromSeconds(1);

    /// <exception cref="ControlException">The daemon refused the request. Or it is unreachable, and either events are
    /// not followed or it was never reached.</exception>
    public async IAsyncEnumerable<EventLine> ReadAsync(
        EventsRequest request,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        (long Index, int Ordinal) newest = (0, -1);
        // Where to continue if the connection is lost before the first event.
        var applied = request.Follow ? (await client.StatusAsync(cancellationToken)).Cluster.Applied : 0;
        var isLost = false;
        while (true)
        {
            await using var events = client
                .EventsAsync(request, cancellationToken)
                .GetAsyncEnumerator(cancellationToken);
            ControlException? lost = null;
            while (lost is null)
            {
                try
                {
                    if (!await events.MoveNextAsync())
                        break;
                }
                catch (ControlException e) when (request.Follow && e.Code == ExitCodes.Unavailable)
                {
                    lost = e;
                    continue;
                }
                isLost = false;
                var line = events.Current;
                if ((line.Index, line.Ordinal).CompareTo(newest) <= 0)
                    continue;
                newest = (line.Index, line.Ordinal);
                yield return line;
            }
            if (lost is null)
                yield break;
            if (!isLost)
                onLost(lost);
            isLost = true;
            // The entry that was being read may have more events.
            var after = newest.Index > 0 ? newest.Index - 1 : Math.Max(request.After, applied);
            request = request with { After = after, Last = null };
            await Task.Delay(Pace, cancellationToken);
        }
    }
}
