using System.Diagnostics;
using Drcm.StateMachine.Commands;

namespace Drcm.Cli.Shell.Acting;

/// <summary>Repeats a request that the leader refuses because a resource is being started, stopped or moved.</summary>
internal static class AfterMoves
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private static readonly string Moving = RefusalCode.Moving.Word();

    /// <returns>The last answer.</returns>
    public static async Task<CommandAnswer> SendAsync(
        Terminal terminal,
        ControlClient client,
        ControlRequest request,
        ShortNames names,
        CancellationToken cancellationToken
    )
    {
        var began = Stopwatch.GetTimestamp();
        var answer = await client.CommandAsync(request, cancellationToken);
        if (answer.Refusal == Moving)
            terminal.Complain($"drcm: waiting: {names.In(string.Join("; ", answer.Lines))}");
        while (answer.Refusal == Moving && Stopwatch.GetElapsedTime(began) < Timeout)
        {
            await Task.Delay(Pause, cancellationToken);
            answer = await client.CommandAsync(request, cancellationToken);
        }
        return answer;
    }
}
