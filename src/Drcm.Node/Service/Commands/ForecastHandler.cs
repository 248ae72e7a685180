using Drcm.Consensus;
using Drcm.Consensus.Transport;
using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.Service.Commands;

/// <summary>Shows what a command would do. Only the leader knows how long nodes have been up and what its fence agents
/// did, so it makes the forecast.</summary>
internal sealed class ForecastHandler
{
    private static readonly PeerCall<ForwardedCommand, ControlAnswer> Call = new(
        PeerKind.Forecast,
        ControlJson.Default.ForwardedCommand,
        ControlJson.Default.ControlAnswer
    );

    /// <summary>How much of the history is read for the times of starts and stops.</summary>
    private const int EntriesMax = 5_000;

    private readonly string _self;
    private readonly IReplicatedLog _log;
    private readonly IPeerRequests _peers;
    private readonly NodeLoop _loop;
    private readonly string _history;
    private readonly StopLimits _limits;

    /// <param name="history">Path of audit.db.</param>
    public ForecastHandler(string self, IReplicatedLog log, IPeerRequests peers, NodeLoop loop, string history)
    {
        (_self, _log, _peers, _loop, _history) = (self, log, peers, loop, history);
        _limits = new StopLimits(self, peers);
        _limits.Open();
        Call.Serve(peers, AnswerAsync);
    }

    /// <param name="actor"><c>operator:NAME</c>.</param>
    /// <returns>The forecast, or why there is none.</returns>
    public async Task<ControlAnswer> RunAsync(
        string actor,
        ForecastRequest request,
        CancellationToken cancellationToken
    )
    {
        if (_log.Leadership.Leader is not { } leader)
            return Refusal("there is no leader, so the cluster would do nothing now");
        var asked = new ForwardedCommand(actor, request);
        if (
            leader != _self
            && Read(asked).Command is { } command
            && await CommandForwarder.WhyNotReadByAsync(_loop, leader, command, cancellationToken) is [var why, ..]
        )
            return Refusal(why);
        try
        {
            var answer =
                leader == _self
                    ? await AnswerAsync(_self, asked, cancellationToken)
                    : await Call.AskAsync(_peers, leader, asked, cancellationToken);
            return answer.Forecast is null ? Refusal(answer.Error ?? $"{leader} gave an empty answer") : answer;
        }
        catch (PeerUnreachableException e)
        {
            return Refusal($"{leader}, which leads, cannot make a forecast: {e.Message}");
        }
    }

    /// <summary>The state of the cluster as this node knows it, for <c>drcm simulate</c>.</summary>
    public async Task<StateFile> StateAsync(CancellationToken cancellationToken)
    {
        var state = await _loop.AskAsync((core, _) => core.State).WaitAsync(cancellationToken);
        return await Task.Run(
            () => StateFile.Of(state, Times(_history, state), ProductVersion.Short, TimeProvider.System.GetUtcNow()),
            cancellationToken
        );
    }

    private static ControlAnswer Refusal(string why) => ControlAnswer.Refused(why, "see drcm status", 1);

    private static (Command? Command, ImmutableArray<string> WhyNot) Read(ForwardedCommand asked) =>
        OperatorCommands.Read(
            asked.Actor,
            RequestCodec.ReadAs<ForecastRequest>(asked.Request, ControlProtocol.Forecast).Change
        );

    private async Task<ControlAnswer> AnswerAsync(string _, ForwardedCommand asked, CancellationToken cancellationToken)
    {
        var (command, whyNot) = Read(asked);
        if (command is null)
            return Refusal(string.Join("; ", whyNot));
        var (state, view) = await _loop
            .AskAsync((core, now) => (core.State, core.Seen(now)))
            .WaitAsync(cancellationToken);
        if (state.Definition is null)
            return Refusal("the cluster is not configured yet");
        // Not on the loop: a forecast for a large cluster takes longer than a keep-alive may wait.
        var past = await Task.Run(() => Times(_history, state), cancellationToken);
        var forecast = new Forecast(state, view, await _limits.AddAsync(past, state, cancellationToken));
        var result = await Task.Run(() => forecast.After(new WhatIf.Commanded(command)), cancellationToken);
        return new ControlAnswer(Forecast: ForecastAnswer.Of(result));
    }

    /// <summary>How long starts and stops have taken.</summary>
    /// <param name="path">Path of audit.db.</param>
    public static RunTimes Times(string path, ClusterState state)
    {
        if (state.Definition is null)
            return RunTimes.None;
        try
        {
            using var history = AuditQueries.Open(path);
            var past = new PastTimes(Topology.Of(state.Definition));
            var upTo = history.Applied;
            var span = new AuditSpan(
                Math.Max(0, upTo - EntriesMax),
                upTo,
                upTo,
                DateTimeOffset.MinValue,
                DateTimeOffset.MaxValue
            );
            foreach (var line in history.Events(span).Where(l => l.IsEffective))
            {
                if (SlotId.TryParse(line.Slot ?? "", out var slot))
                    past.Add(line.Event, slot, line.At);
                else if (ResourceId.TryParse(line.Resource ?? "", out var database))
                    past.Add(line.Event, database);
            }
            return past.Result();
        }
        catch (Exception e) when (e is SqliteException or AuditDamagedException)
        {
            // Without a history, the times are unknown, and the forecast says so.
            return RunTimes.None;
        }
    }
}
