using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Spools that a recovered cluster continued without. The cluster refuses them permanently, and a node with
/// such a spool takes part in nothing (O8, docs/internals/adr/0011-recovery.md).</summary>
internal sealed class Discarding(LeaseView view, OwnLease lease, OwnMessages messages)
{
    private readonly SortedDictionary<NodeId, (Incarnation Run, TimeSpan At)> _refused = [];

    /// <summary>Nodes that are refused permanently, with the time of their newest keep-alive.</summary>
    public IEnumerable<KeyValuePair<NodeId, TimeSpan>> Refused =>
        _refused.Select(r => KeyValuePair.Create(r.Key, r.Value.At));

    /// <summary>As <see cref="LeaseCore.RefusalOf"/>.</summary>
    public AnswerMessage? RefusalOf(TimeSpan now, Message message, bool isOfOldKey, LeaseOutputs o)
    {
        if (
            view.State.Recovery is null
            || message is not KeepAliveMessage alive
            || message.To != view.Node.Self
            || message.From == view.Node.Self
        )
            return null;
        var isDiscarded = Recovering.IsDiscarded(view.State, message.From, alive.Report.Identity);
        if (!isDiscarded && !isOfOldKey)
            return null;
        NoteRefused(now, message, isDiscarded, o);
        return messages.AnswerTo(alive, AnswerKind.RefusedDown) with { IsDiscarded = isDiscarded };
    }

    /// <summary>A recovered cluster refuses this node's spool: the node has no vote and no lease any more, in this run
    /// and every later one.</summary>
    public void Heed(AnswerMessage answer, LeaseOutputs o)
    {
        if (answer.Generation < view.Generation || answer.Generation <= view.Histories.DiscardedIn)
            return;
        view.Promises.Change(view.Promises.Wanted with { DiscardedIn = answer.Generation });
        lease.Drop();
        view.Promises.Store(o);
        o.Note(
            $"{answer.From} refuses this node permanently: the cluster was recovered without it, in generation "
                + $"{answer.Generation}. This node stops its resources, and takes no part until its spool is erased"
        );
    }

    private void NoteRefused(TimeSpan now, Message message, bool isDiscarded, LeaseOutputs o)
    {
        var isNews = !_refused.TryGetValue(message.From, out var known) || known.Run != message.FromIncarnation;
        if (isNews && _refused.Count >= Limits.NodesMax && !_refused.ContainsKey(message.From))
            return;
        _refused[message.From] = (message.FromIncarnation, now);
        if (!isNews)
            return;
        o.Note(
            isDiscarded
                ? $"{message.From} runs again with the spool that the cluster was recovered without: "
                    + "it is refused until that is erased"
                : $"{message.From} has an auth key from before the recovery: "
                    + "it is refused until it gets the present one"
        );
    }
}
