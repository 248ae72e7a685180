using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Nodes;

/// <summary>The cluster uses the configuration in the log. A node whose own cm.cfg differs reports that.</summary>
internal sealed class OwnConfiguration(NodeCoreOptions options, INodeEffects effects)
{
    private LogIndex _comparedAt = LogIndex.None;
    private LogIndex _removedAt = LogIndex.None;
    private bool _isUpToDate;
    private bool _isSucceeded;

    /// <summary>Digest of this node's own cm.cfg, as it was read at the start or stored since.</summary>
    public string Digest { get; private set; } = options.ConfigDigest;

    /// <summary>The edited file that was read at the start; null once the file has changed again.</summary>
    public EditedFile? Edited => Digest == options.ConfigDigest ? options.Edited : null;

    /// <summary>Index of the configuration after which the file was edited, for the leader; none: the file was not
    /// edited, or another configuration is in force now.</summary>
    public LogIndex EditedAfter(ClusterState state) =>
        Edited is { } edited && edited.After == state.ConfiguredAt ? edited.After : LogIndex.None;

    /// <summary>The cluster does not have this node: by the whole log, or by another node's answer (O22). Entries
    /// before the index of that answer are history.</summary>
    public bool IsRemoved(ClusterState state) =>
        state.Version < _removedAt
        || (
            (IsUpToDate(state) || _removedAt != LogIndex.None)
            && state.Definition is not null
            && !state.Nodes.ContainsKey(options.Self)
        );

    /// <summary>Another node has answered that the cluster does not have this one at that index.</summary>
    /// <returns>False: this node knows that already, or has read further.</returns>
    public bool HearRemoval(ClusterState state, LogIndex at)
    {
        if (at < state.Version || (at == state.Version && state.Nodes.ContainsKey(options.Self)))
            return false;
        if (_removedAt != LogIndex.None && IsRemoved(state))
            return false;
        _removedAt = at;
        effects.Note(
            $"the cluster does not name this node, {options.Self}, at index {at}: it was removed, or is not added yet. "
                + "It stops its resources, and gets no entries and no key; run 'systemctl disable --now drcm' here, "
                + "or add it with 'drcm config apply FILE' on a node of the cluster"
        );
        return true;
    }

    /// <summary>Everything that was committed before this daemon's start has been applied.</summary>
    public void UpToDate(ClusterState state)
    {
        _isUpToDate = true;
        Compare(state);
    }

    /// <summary>The projection has changed.</summary>
    public void Follow(ClusterState state)
    {
        Compare(state);
        NoticeSuccessor(state);
    }

    public void Kept(ClusterState state, string digest)
    {
        Digest = digest;
        if (ConfigDigest.OfText(state.DefinitionText) == digest)
            return;
        effects.Note(
            $"cm.cfg of this node differs from the configuration in force since index {state.ConfiguredAt}: "
                + "this node uses the "
                + "cluster's; to use a changed file, run 'drcm config apply FILE', or copy it to every node and "
                + "restart drcm there"
        );
    }

    /// <summary>The first configuration, as soon as a majority of the voters that it names have the same file; null:
    /// not yet. Every later configuration comes from an operator.</summary>
    public Configure? ToBeginWith(ImmutableSortedDictionary<NodeId, HeardReport> heard)
    {
        var voters = options.Definition.Nodes.Where(n => n.IsVoter).ToArray();
        var agreeing = voters.Count(v =>
            v.Id == options.Self
            || (heard.TryGetValue(v.Id, out var known) && known.IsFresh && known.Report.ConfigDigest == Digest)
        );
        return agreeing * 2 > voters.Length
            ? new Configure(CanonicalText.Render(options.Definition)) { Reports = heard }
            : null;
    }

    /// <summary>This node has read the log up to its own start. For a node in the configuration, its introduction in
    /// the log shows that as well.</summary>
    public bool IsUpToDate(ClusterState state) =>
        _isUpToDate || (state.Nodes.TryGetValue(options.Self, out var self) && self.Incarnation == options.Incarnation);

    private void Compare(ClusterState state)
    {
        if (state.ConfiguredAt == _comparedAt || !IsUpToDate(state))
            return;
        _comparedAt = state.ConfiguredAt;
        var isNamed = state.Definition!.Nodes.Any(n => n.Id == options.Self);
        if (!isNamed)
        {
            effects.Note(
                $"the configuration of index {state.ConfiguredAt} does not name this node, {options.Self}: it stops "
                    + "its resources; stop drcmd here, or bring it back with 'drcm config apply FILE' on another node"
            );
        }
        effects.ConfigurationInForce(state.ConfiguredAt, state, isNamed ? state.ConfigurationFile : "");
    }

    /// <summary>O12: a later run under this node's name has been introduced while this one is still running.</summary>
    private void NoticeSuccessor(ClusterState state)
    {
        if (
            _isSucceeded
            || !state.Nodes.TryGetValue(options.Self, out var self)
            || self.Incarnation <= options.Incarnation
        )
            return;
        _isSucceeded = true;
        effects.Note(
            $"another daemon runs as {options.Self}: incarnation {self.Incarnation} of boot {self.BootId}, "
                + $"with {(self.Identity == options.Identity ? "a copy of this spool" : "another spool")}. "
                + "This one is refused and does nothing any more; end one of the two"
        );
    }
}
