using System.Text.Json;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Loop;

/// <summary>The one check of all requests between nodes (O22). A node of the configuration may ask everything, a node
/// that leaves only what its handover needs, and any other learns only that it was removed. Thread-safe.</summary>
/// <param name="stored">The newest configuration that this node knew at its start.</param>
/// <param name="storedAt">Its index; none: it is only this node's cm.cfg.</param>
internal sealed class PeerDoor(NodeId self, ClusterDefinition stored, LogIndex storedAt, RemovedHosts removed)
{
    /// <summary>What a node reports about the resources and alerts that it still has.</summary>
    private static readonly ImmutableArray<string> HandoverWords =
    [
        ControlProtocol.SyncReport,
        ControlProtocol.DiskReport,
        ControlProtocol.DataReport,
        ControlProtocol.PostgresDeleted,
        ControlProtocol.PostgresSetAside,
        ControlProtocol.AlertsDelivered,
    ];

    /// <summary>Why a node that is not in the configuration may not ask.</summary>
    public static string NoSay(string node) =>
        $"{node} is not in the configuration of the cluster, so it has no say; use a node that is";

    /// <returns>Null: the request is admitted.</returns>
    public RequestRefusal? Check(byte kind, PeerRequest request, DoorView view)
    {
        var (state, host) = (view.State, PeerAsking.HostOf(request.From));
        var from = new NodeId(host ?? request.From);
        if (host is not null && !IsOfPrograms(kind))
            return new("only a node may ask that");
        // A host without a name has the auth key and is no node, such as one that monitors the cluster.
        if (host is "" || (host is not null && from == self))
            return null;
        if (from == self)
            return MustAskOthers(state) && !IsHandover(kind, request) ? new(NoSay(from.Value)) : null;
        // A daemon that reads its log again passes configurations that are history.
        var isBehind = state.Definition is null || (!view.IsUpToDate && state.Version < storedAt);
        if (Names(isBehind ? stored : state.Definition!, from))
            return null;
        if (view.Members.Contains(from.Value) || (!isBehind && state.Nodes.ContainsKey(from)))
            return IsHandover(kind, request) ? null : new(NoSay(from.Value));
        if (!isBehind)
            removed.Note(from.Value, request.Address);
        // A recovery compares the logs of nodes that may not know of each other yet. A node that was removed in a
        // newer generation sends nothing but hellos, so their refusal has to tell it.
        if (RequestKinds.IsHello(kind, request.Body.Span, view.Generation) || kind == PeerKind.LogTip)
            return null;
        return isBehind
            ? new($"{self} is still reading its log, and does not know {from} yet; try again")
            : new(NoSay(from.Value), view.Generation, state.Version.Value);
    }

    /// <summary>Whether a refusal says that this node was removed, and is not older than what it knew at its start.
    /// The node that has refused may not have read of this one yet.</summary>
    public bool IsNews(RequestRefusal refusal, long generation) =>
        refusal.RemovedAt > 0
        && (
            refusal.Generation > generation || (refusal.Generation == generation && refusal.RemovedAt >= storedAt.Value)
        );

    private static bool Names(ClusterDefinition definition, NodeId node) => definition.Nodes.Any(n => n.Id == node);

    /// <summary>This node leaves. While no other is up, only a command typed here can undo that.</summary>
    private bool MustAskOthers(ClusterState state) =>
        state.Definition is { } definition
        && !Names(definition, self)
        && state.Nodes.Values.Any(node => node.Status == NodeStatus.Up && Names(definition, node.Id));

    /// <summary>The requests of <see cref="PeerAsking"/>.</summary>
    private static bool IsOfPrograms(byte kind) =>
        kind is PeerKind.Status or PeerKind.ReportPiece or PeerKind.HostCheck or PeerKind.Dismissal;

    private static bool IsHandover(byte kind, PeerRequest request) =>
        RequestKinds.IsOfLog(kind)
        || kind is PeerKind.Push or PeerKind.LogTip or PeerKind.Visit
        || (kind == PeerKind.Command && WordOf(request) is { } word && HandoverWords.Contains(word));

    private static string? WordOf(PeerRequest request)
    {
        try
        {
            var command = JsonSerializer.Deserialize(request.Body.Span, ControlJson.Default.ForwardedCommand);
            return command?.Request?.Command;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>What a node knows of the cluster when a request arrives.</summary>
/// <param name="IsUpToDate">It has applied everything that was committed before its start.</param>
/// <param name="Generation">Number of the generation of its log.</param>
/// <param name="Members">The members of the log. One that leaves stays a member for a moment longer.</param>
internal readonly record struct DoorView(
    ClusterState State,
    bool IsUpToDate,
    long Generation,
    IEnumerable<string> Members
);
