using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Control;

/// <summary>The handler of each request of the control protocol.</summary>
internal sealed class ControlRoutes
{
    /// <summary>Exit codes of <c>drcm</c> for a refusal.</summary>
    public const int Refused = 1,
        Usage = 2,
        Unavailable = 3;

    private static readonly ControlAnswer NoLeader = ControlAnswer.Refused(
        "there is no leader: no majority of the voters is connected, so nothing can be changed",
        "bring nodes or links back, then try again",
        Unavailable
    );

    private readonly List<(Predicate<ControlRequest> Takes, Route Answer)> _routes = [];

    /// <returns>What is left to send: an answer of one part, or a refusal; null: nothing.</returns>
    public delegate Task<ControlAnswer?> Route(ControlCall call, CancellationToken cancellationToken);

    /// <summary>Replaces an earlier route of that word.</summary>
    public void Add(string word, Route route) => _routes.Add((request => request.Command == word, route));

    /// <summary>Adds the handler of a type of request. It replaces earlier routes for that type.</summary>
    public void Add<T>(Func<ControlCall, T, CancellationToken, Task<ControlAnswer?>> answer)
        where T : ControlRequest =>
        _routes.Add((request => request is T, (call, stop) => answer(call, (T)call.Request, stop)));

    /// <param name="run">Returns null if there is no leader.</param>
    public void AddCommand<T>(Func<ControlCall, T, CancellationToken, Task<CommandAnswer?>> run)
        where T : ControlRequest => Add<T>(async (call, request, stop) => AnswerOf(await run(call, request, stop)));

    /// <param name="run">Returns null if there is no leader.</param>
    public void AddCommand(string word, Func<ControlCall, CancellationToken, Task<CommandAnswer?>> run) =>
        Add(word, async (call, stop) => AnswerOf(await run(call, stop)));

    public async Task<ControlAnswer?> AnswerAsync(ControlCall call, CancellationToken cancellationToken) =>
        _routes.FindLast(r => r.Takes(call.Request)).Answer is { } route
            ? await route(call, cancellationToken)
            : ControlAnswer.Refused(
                $"this daemon knows no command '{call.Request.Command}'",
                "use a drcm of the same release",
                Usage
            );

    private static ControlAnswer AnswerOf(CommandAnswer? result) =>
        result is null ? NoLeader : new ControlAnswer(Command: result);
}
