using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Loop;

/// <content>Continuing without hosts that are lost for good, and refusing them when they return.</content>
internal sealed partial class NodeLoop
{
    /// <summary>The datagram that the core is processing.</summary>
    private ReadOnlyMemory<byte> _question;

    /// <summary>An operator confirms that hosts are lost for good; completes when the cluster continues, or
    /// cannot.</summary>
    public Task<CommandAnswer> RecoverAsync(RecoveryOrder order, CancellationToken cancellationToken) =>
        AnswerOfAsync((now, number) => _core.Recover(now, number, order), cancellationToken);

    /// <summary>Answers the datagram that the core is processing. Without one, the question came over the log's port,
    /// from a node that this cluster knows.</summary>
    void INodeEffects.Refuse(AnswerMessage refusal)
    {
        if (_question.IsEmpty)
            ((INodeEffects)this).Send(refusal.To, refusal);
        else if (
            (
                _parts.Keys.Codec.EncodeAnswer(refusal, _question.Span)
                ?? _parts.Keys.OldCodec?.EncodeAnswer(refusal, _question.Span)
            ) is
            { } frame
        )
            _parts.Udp.Reply(frame);
    }

    private void ReceiveOfOldKey(ReadOnlyMemory<byte> datagram)
    {
        if (_parts.Keys.OldCodec is { } codec && codec.TryDecode(datagram.Span, out var message, out _))
            StepWith(datagram, now => _core.ReceiveOfOldKey(now, message));
    }

    private void StepWith(ReadOnlyMemory<byte> question, Action<TimeSpan> input)
    {
        _question = question;
        Step(input);
        _question = default;
    }
}
