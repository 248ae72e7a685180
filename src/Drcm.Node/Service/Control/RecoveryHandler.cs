using System.Buffers.Binary;
using Drcm.Consensus.Membership;
using Drcm.Consensus.Transport;
using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Control;

/// <summary><c>drcm cluster recover</c> on the node that receives it: shows the consequences, and allows it only on the
/// node with the newest log (docs/internals/adr/0011-recovery.md).</summary>
internal sealed class RecoveryHandler
{
    /// <summary>A node that is reachable answers within milliseconds.</summary>
    private static readonly TimeSpan AnswerTimeout = Patience.For(TimeSpan.FromSeconds(3));

    private readonly NodeIdentity _identity;
    private readonly ClusterLog _log;
    private readonly NodeLoop _loop;
    private readonly EventHistory _history;
    private readonly TimeProvider _wallClock;

    public RecoveryHandler(
        NodeIdentity identity,
        ClusterLog log,
        NodeLoop loop,
        EventHistory history,
        TimeProvider wallClock
    )
    {
        (_identity, _log, _loop, _history, _wallClock) = (identity, log, loop, history, wallClock);
        log.Requests.Serve(PeerKind.LogTip, (_, _) => ValueTask.FromResult<ReadOnlyMemory<byte>>(BytesOf(log.Tip)));
    }

    public async Task<RecoveryPlan> PlanAsync(CancellationToken cancellationToken)
    {
        var (outlook, state) = await _loop
            .AskAsync((core, now) => (core.RecoveryAt(now), core.State))
            .WaitAsync(cancellationToken);
        var refusal = outlook.Refusal
            ?? WhyNotYet(state.Version)
            ?? await WhyNotHereAsync(outlook.Remaining, cancellationToken);
        return new RecoveryPlan(
            _identity.Id.Value,
            refusal?.WhyNot ?? "",
            refusal?.Remedy ?? "",
            [
                .. outlook.Lost.Select(l => new MissingLine(
                    l.Node.Value,
                    l.SilentFor is { } silence ? Math.Round(silence.TotalMilliseconds, 1) : null,
                    l.DownSince,
                    l.HasNewSpool
                )),
            ],
            [.. outlook.Remaining.Select(n => n.Value)],
            [.. outlook.Starts.Select(s => s.ToString())],
            state.Version.Value,
            NewestAt(state),
            _identity.Local.SpoolDir
        );
    }

    /// <param name="actor">Who asked: <c>operator:NAME</c>.</param>
    public async Task<CommandAnswer> RecoverAsync(
        string actor,
        ClusterRecoverRequest request,
        CancellationToken cancellationToken
    )
    {
        if (OperatorCommands.WhyNot(request.Reason) is { } wrong)
            return CommandAnswer.Refused(RefusalCode.Invalid, wrong);
        var plan = await PlanAsync(cancellationToken);
        if (plan.WhyNot.Length > 0)
            return CommandAnswer.Refused(RefusalCode.NotYet, $"{plan.WhyNot}; {plan.Remedy}");
        var order = new RecoveryOrder(
            [.. (request.LostNodes ?? []).Select(name => new NodeId(name))],
            OperatorCommands.By(actor, request.Reason),
            _wallClock.GetUtcNow()
        );
        var answer = await _loop.RecoverAsync(order, cancellationToken);
        return answer.Outcome == CommandOutcome.Committed
            ? answer with
            {
                Lines = [.. answer.Lines, .. RecoveryText.Afterwards(plan)],
            }
            : answer;
    }

    private (string WhyNot, string Remedy)? WhyNotYet(LogIndex applied) =>
        _log.Figures.EffectiveIndex is var stored && stored > applied.Value
            ? ($"this node is still reading its log: {applied} of {stored} entries", "ask again in a moment")
            : null;

    /// <summary>Refuses if another remaining node has a newer log, or may have one: its entries would be lost if the
    /// cluster continued from here.</summary>
    private async Task<(string WhyNot, string Remedy)?> WhyNotHereAsync(
        ImmutableArray<NodeId> remaining,
        CancellationToken cancellationToken
    )
    {
        var own = _log.Tip;
        var tips = await Task.WhenAll(
            remaining
                .Where(n => n != _identity.Id)
                .Select(async n => (Node: n, Tip: await TipOfAsync(n, cancellationToken)))
        );
        foreach (var (node, tip) in tips)
        {
            if (tip is null)
                return (
                    $"{node} is reachable by keep-alives, and does not answer over TCP: its log may be newer",
                    $"open tcpport to {node} (docs/installing.md), or switch {node} off"
                );
        }
        var (best, newest) = tips.Append((Node: _identity.Id, Tip: ((long, long)?)own)).MaxBy(t => t.Tip!.Value);
        return newest!.Value.CompareTo(own) > 0
            ? (
                $"{best} has a newer log than this node",
                $"run it there: drcm cluster recover on {best}; this node joins it by itself"
            )
            : null;
    }

    private async Task<(long Term, long Index)?> TipOfAsync(NodeId node, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(AnswerTimeout);
        try
        {
            var answer = await _log.Requests.AskAsync(node.Value, PeerKind.LogTip, default, timeout.Token);
            return answer.Length < 2 * sizeof(long)
                ? null
                : (
                    BinaryPrimitives.ReadInt64BigEndian(answer.Span),
                    BinaryPrimitives.ReadInt64BigEndian(answer.Span[sizeof(long)..])
                );
        }
        catch (Exception e)
            when (e is PeerUnreachableException
                || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            return null;
        }
    }

    private static byte[] BytesOf((long Term, long Index) tip)
    {
        var bytes = new byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, tip.Term);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(sizeof(long)), tip.Index);
        return bytes;
    }

    /// <summary>Time of the newest known change. After a snapshot, only the times that are part of the state are
    /// known.</summary>
    private DateTimeOffset? NewestAt(ClusterState state)
    {
        if (_history.After(LogIndex.None).Entries is [.., var newest])
            return newest.Batch.At;
        var shown = state
            .Nodes.Values.Select(n => n.Since)
            .Concat(state.Slots.Values.Select(s => s.Since))
            .DefaultIfEmpty()
            .Max();
        return shown == default ? null : shown;
    }
}
