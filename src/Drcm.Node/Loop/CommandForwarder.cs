using Drcm.Consensus;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Loop;

/// <summary>Sends an operator's command to the leader, whichever node that is, and returns the result. If the result is
/// unknown, looks for the command in the log.</summary>
internal sealed class CommandForwarder
{
    private static readonly PeerCall<ForwardedCommand, CommandAnswer> Call = new(
        PeerKind.Command,
        ControlJson.Default.ForwardedCommand,
        ControlJson.Default.CommandAnswer
    );

    /// <summary>Pause before the leader is asked again, if it was just elected or is about to lose its role.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>How long the answer waits for this node's own copy of the entry. That usually takes
    /// milliseconds.</summary>
    private static readonly TimeSpan OwnCopyTimeout = Patience.For(TimeSpan.FromSeconds(0.5));

    private readonly string _self;
    private readonly IReplicatedLog _log;
    private readonly IPeerRequests _peers;
    private readonly NodeLoop _loop;

    public CommandForwarder(string self, IReplicatedLog log, IPeerRequests peers, NodeLoop loop)
    {
        (_self, _log, _peers, _loop) = (self, log, peers, loop);
        Call.Serve(peers, AnswerAsync, why => CommandAnswer.Refused(RefusalCode.Invalid, why));
    }

    /// <summary>The clock of the wait for this node's own copy of an entry.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Answers within <see cref="ControlProtocol.CommandTimeout"/>, or slightly later.</summary>
    /// <param name="actor">Who asked: <c>operator:NAME</c>.</param>
    /// <returns>Null: there is no leader.</returns>
    public async Task<CommandAnswer?> RunAsync(
        string actor,
        ControlRequest request,
        CancellationToken cancellationToken
    )
    {
        if (_loop.IsRemoved)
            return CommandAnswer.Refused(RefusalCode.Invalid, PeerDoor.NoSay(_self));
        if (_loop.IsLeftBehind)
            return CommandAnswer.Refused(
                RefusalCode.Invalid,
                $"the cluster was recovered without {_self}, so it has no say; drcm status shows how it joins again"
            );
        if (request is ConfigApplyRequest { AskedNode: null } apply)
            request = apply with { AskedNode = _self };
        var (command, whyNot) = OperatorCommands.Read(actor, request);
        if (command is null)
            return CommandAnswer.Refused(RefusalCode.Invalid, whyNot);
        // An older leader would only say that it does not know the command.
        if (command is WishCommand { End: { } end } && end.Refused(_loop.State) is { } refusal)
            return CommandAnswer.Refused(refusal.Code, refusal.Sentence);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(Patience.For(ControlProtocol.CommandTimeout));
        var wasSent = false;
        try
        {
            while (true)
            {
                if (_log.Leadership.Leader is { } leader)
                {
                    // A node of a pair that continues alone leads its own log. There, the confirmation frees the slots
                    // of the other node, and also replaces an arbitrator that does not answer (T4).
                    if (leader == _self && command is ConfirmFenced word)
                        _ = await VouchedAsync(word, timeout.Token);
                    if (
                        leader != _self
                        && await WhyNotReadByAsync(_loop, leader, command, timeout.Token) is [_, ..] reasons
                    )
                        return CommandAnswer.Refused(RefusalCode.NeedsUpgrade, reasons);
                    wasSent = true;
                    var answer = await SendAsync(leader, actor, request, command, timeout.Token);
                    if (answer.Outcome == CommandOutcome.Unknown)
                        return await FindOutAsync(command, answer, cancellationToken);
                    if (answer.Outcome == CommandOutcome.Committed)
                        await UntilAppliedAsync(answer.Index, cancellationToken);
                    if (answer.Outcome != CommandOutcome.NotLeading)
                        return answer;
                    wasSent = false;
                }
                // The confirmation is refused until the other node has been silent for D, so it is repeated.
                if (command is ConfirmFenced fenced && await VouchedAsync(fenced, timeout.Token))
                    return Vouched(fenced);
                await Task.Delay(RetryPause, timeout.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return wasSent
                ? await FindOutAsync(command, Unknown("the leader did not answer in time"), cancellationToken)
                : null;
        }
    }

    /// <inheritdoc cref="Upgrade.WhyNotReadBy"/>
    public static async Task<ImmutableArray<string>> WhyNotReadByAsync(
        NodeLoop loop,
        string leader,
        Command command,
        CancellationToken cancellationToken
    ) =>
        await loop.AskAsync(
                (core, now) => Upgrade.WhyNotReadBy(new NodeId(leader), core.State, command, core.Seen(now).Reports)
            )
            .WaitAsync(cancellationToken);

    /// <summary>Whether this node accepts the confirmation itself, as a node of a pair can (T4).</summary>
    private async Task<bool> VouchedAsync(ConfirmFenced command, CancellationToken cancellationToken) =>
        await _loop
            .AskAsync((core, now) => core.ConfirmPeerDown(now, command.Node, command.By) is null)
            .WaitAsync(cancellationToken);

    private static CommandAnswer Vouched(ConfirmFenced command) =>
        new(
            CommandOutcome.Committed,
            0,
            [
                $"{command.Node} counts as switched off, confirmed by {command.By}. This node continues alone, "
                    + $"also without an arbitrator, as soon as {command.Node} counts as dead; drcm status shows it",
            ]
        );

    private async Task<CommandAnswer> SendAsync(
        string leader,
        string actor,
        ControlRequest request,
        Command command,
        CancellationToken cancellationToken
    )
    {
        // A leader that has left the configuration passes the door like any other node.
        if (leader == _self && _loop.State.Definition?.Nodes.Any(n => n.Id.Value == _self) != false)
            return await _loop.SubmitAsync(actor, command, cancellationToken);
        try
        {
            return await Call.AskAsync(_peers, leader, new ForwardedCommand(actor, request), cancellationToken);
        }
        catch (PeerUnreachableException e) when (e.IsRefused)
        {
            return CommandAnswer.Refused(RefusalCode.Invalid, e.Message);
        }
        catch (PeerUnreachableException e) when (!e.MayHaveArrived)
        {
            return new CommandAnswer(CommandOutcome.NotLeading, 0, [e.Message]);
        }
        catch (PeerUnreachableException e)
        {
            return Unknown(e.Message);
        }
    }

    /// <summary>The next command of a script may begin with this node's status, which should show this one.</summary>
    private async Task UntilAppliedAsync(long index, CancellationToken cancellationToken)
    {
        var timeout = Task.Delay(OwnCopyTimeout, Time, cancellationToken);
        while (_loop.NextState is var next && _loop.State.Version.Value < index && !timeout.IsCompleted)
            _ = await Task.WhenAny(next, timeout);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Answers another node that asks this one as the leader.</summary>
    private async Task<CommandAnswer> AnswerAsync(string _, ForwardedCommand asked, CancellationToken cancellationToken)
    {
        var (command, whyNot) = OperatorCommands.Read(asked.Actor, asked.Request);
        return command is null
            ? CommandAnswer.Refused(RefusalCode.Invalid, whyNot)
            : await _loop.SubmitAsync(asked.Actor, command, cancellationToken);
    }

    /// <summary>Reads everything that is committed now, and checks whether the command is in it. If not, it may still
    /// be committed later, so the result stays unknown.</summary>
    private async Task<CommandAnswer> FindOutAsync(
        Command command,
        CommandAnswer unknown,
        CancellationToken cancellationToken
    )
    {
        if (command is not Configure configure)
            return unknown;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(Patience.For(ControlProtocol.CommandTimeout / 2));
        try
        {
            await _loop.CatchUpAsync(_log, timeout.Token);
            var state = _loop.State;
            if (
                CanonicalText.AreOfSameFile(state.DefinitionText, configure.Definition)
                && state.ConfigurationFile == configure.File
            )
                return new CommandAnswer(
                    CommandOutcome.Committed,
                    state.ConfiguredAt.Value,
                    [$"found in the log ({unknown.Lines[0]})"]
                );
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return unknown;
        }
        return unknown;
    }

    private static CommandAnswer Unknown(string why) => new(CommandOutcome.Unknown, 0, [why]);
}
