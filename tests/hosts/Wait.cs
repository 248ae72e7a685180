using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Drcm.TestHosts;

/// <summary>The one way in which tests wait. A wait only reads, and fails as soon as a daemon of the test has ended
/// without a cause.</summary>
public static class Wait
{
    /// <summary>Only ends a hang: on a busy machine, the longest wait of a story takes a fraction of it.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan PaceMin = TimeSpan.FromMilliseconds(2);

    /// <summary>Long waits look less often, so that they leave the processor to what they wait for.</summary>
    private static readonly TimeSpan PaceMax = TimeSpan.FromMilliseconds(50);

    /// <summary>For a condition whose code says what it is.</summary>
    public static Task UntilAsync(
        Func<bool> holds,
        CancellationToken cancellationToken,
        [CallerArgumentExpression(nameof(holds))] string what = ""
    ) => UntilAsync(what, holds, cancellationToken);

    /// <inheritdoc cref="UntilAsync(Func{bool}, CancellationToken, string)"/>
    public static Task UntilAsync(
        Func<Task<bool>> holds,
        CancellationToken cancellationToken,
        [CallerArgumentExpression(nameof(holds))] string what = ""
    ) => UntilAsync(what, _ => holds(), cancellationToken);

    /// <inheritdoc
    /// cref="UntilAsync(string, Func{CancellationToken, Task{bool}}, CancellationToken, Func{Task{string}}?)"/>
    public static Task UntilAsync(
        string what,
        Func<bool> holds,
        CancellationToken cancellationToken,
        Func<Task<string>>? tell = null
    ) => UntilAsync(what, _ => Task.FromResult(holds()), cancellationToken, tell);

    /// <summary>Looks again and again until the condition holds.</summary>
    /// <param name="what">The condition in words, for the message of a failure.</param>
    /// <param name="tell">Describes the present state, for the same message.</param>
    /// <exception cref="TimeoutException">The condition did not hold within <see cref="Limit"/>.</exception>
    public static async Task UntilAsync(
        string what,
        Func<CancellationToken, Task<bool>> holds,
        CancellationToken cancellationToken,
        Func<Task<string>>? tell = null
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Limit);
        var began = Stopwatch.GetTimestamp();
        var record = TestRecord.Current;
        try
        {
            while (true)
            {
                // In this order, because a story may wait for the last words of a daemon.
                var hasLostADaemon = record?.HasLostADaemon == true;
                if (await holds(limit.Token))
                    return;
                if (hasLostADaemon)
                    record!.Judge();
                var pace = Math.Clamp(Stopwatch.GetElapsedTime(began).Ticks / 10, PaceMin.Ticks, PaceMax.Ticks);
                await Task.Delay(new TimeSpan(pace), limit.Token);
            }
        }
        catch (OperationCanceledException e)
            when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"not within {Limit.TotalSeconds} s: {what}\n{(tell is null ? "" : await tell())}",
                e
            );
        }
    }

    /// <summary>Waits for the result of work that blocks by itself, such as reading a stream.</summary>
    /// <inheritdoc
    /// cref="UntilAsync(string, Func{CancellationToken, Task{bool}}, CancellationToken, Func{Task{string}}?)"/>
    public static async Task<T> ForAsync<T>(
        string what,
        Func<CancellationToken, Task<T>> work,
        CancellationToken cancellationToken,
        Func<Task<string>>? tell = null
    )
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var working = work(end.Token);
        try
        {
            await UntilAsync(
                what,
                async limit => await Task.WhenAny(working, Task.Delay(PaceMax, limit)) == working,
                cancellationToken,
                tell
            );
            return await working;
        }
        finally
        {
            await end.CancelAsync();
        }
    }
}
