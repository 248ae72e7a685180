using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Control;

/// <summary>Who answers each word of the control protocol.</summary>
internal sealed class ControlRoutes
{
    /// <summary>Exit codes of <c>drcm</c> for a refusal.</summary>
    public const int Refused = 1, Usage = 2, Unavailable = 3;

    private static readonly ControlAnswer NoLeader = ControlAnswer.Refused(
        "there is no leader: no majority of the voters is connected, so nothing can be changed",
        "bring nodes or links back, then try again",
        Unavailable);

    private readonly Dictionary<string, Route> _routes = new(StringComparer.Ordinal);

    /// <returns>What is left to send: an answer of one part, or a refusal; null: nothing.</returns>
    public delegate Task<ControlAnswer?> Route(ControlCall call, CancellationToken cancellationToken);

    /// <summary>Replaces an earlier route of that word.</summary>
    public void Add(string word, Route route) => _routes[word] = route;

    /// <param name="run">Returns null if there is no leader.</param>
    public void AddCommand(string word, Func<ControlCall, CancellationToken, Task<CommandAnswer?>> run) => Add(
        word,
        async (call, cancellationToken) => await run(call, cancellationToken) is { } answer
            ? new ControlAnswer(Command: answer)
            : NoLeader);

    public async Task<ControlAnswer?> AnswerAsync(ControlCall call, CancellationToken cancellationToken) =>
        _routes.TryGetValue(call.Request.Command, out var route)
            ? await route(call, cancellationToken)
            : ControlAnswer.Refused(
                $"this daemon knows no command '{call.Request.Command}'", "use a drcm of the same release", Usage);
}
