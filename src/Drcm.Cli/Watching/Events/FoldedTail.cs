using System.Runtime.CompilerServices;
using Drcm.StateMachine.Views.History;

namespace Drcm.Cli.Watching.Events;

/// <summary>A stream of events for a terminal, with one line for an event that all members of a group have.</summary>
internal static class FoldedTail
{
    /// <summary>Most events that are held back, so that a long history needs little memory.</summary>
    private const int HeldMax = 1000;

    /// <summary>How long an event waits for those of the other members.</summary>
    private static readonly TimeSpan Hold = TimeSpan.FromSeconds(1);

    public static async IAsyncEnumerable<EventLine> ReadAsync(
        IAsyncEnumerable<EventLine> lines,
        ClusterStatus status,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var groups = new GroupEvents(
            status
                .Slots.Where(slot => slot.Group is not null)
                .GroupBy(slot => (slot.Group, slot.Home), slot => slot.Slot)
                .Select(slots => (slots.Key.Group!, slots.ToArray()))
        );
        await using var events = lines.GetAsyncEnumerator(cancellationToken);
        var next = events.MoveNextAsync().AsTask();
        while (await next)
        {
            var held = new List<EventLine>();
            var due = Task.Delay(Hold, cancellationToken);
            do
            {
                held.Add(events.Current);
                next = events.MoveNextAsync().AsTask();
                await Task.WhenAny(next, due);
            } while (held.Count < HeldMax && next.IsCompletedSuccessfully && await next);
            foreach (var line in groups.Fold(held))
                yield return line;
        }
    }
}
