using Drcm.Node.Loop;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Joining;

/// <summary>The change of cm.cfg by which a host becomes a node.</summary>
/// <param name="Former">The file in force.</param>
/// <param name="Next">The file with the node; the same, if it has a section for the host already.</param>
/// <param name="Definition">That of <paramref name="Next"/>.</param>
/// <param name="Key">The auth key that the host gets.</param>
internal sealed record JoinPlan(
    NodeDefinition Node,
    string Former,
    string Next,
    ClusterDefinition Definition,
    byte[] Key
)
{
    /// <exception cref="JoinRefusedException">The host cannot become a node.</exception>
    public static JoinPlan Of(ClusterState state, string file, NewNode guest, byte[] key)
    {
        if (guest.WhyNot() is { } fault)
            throw new JoinRefusedException(fault);
        var present = state.Definition!;
        if (present.NodeOf(guest.Hostname) is { } listed)
        {
            return WhyNotAs(listed, state, guest) is { } why
                ? throw new JoinRefusedException($"cm.cfg has the host {listed.Hostname} as {listed.Id}, {why}")
                : new JoinPlan(listed, file, file, present, key);
        }
        if (present.Nodes.Any(n => n.Id.Value.Equals(guest.Id().Value, StringComparison.OrdinalIgnoreCase)))
            throw new JoinRefusedException($"the cluster has a node {guest.Id()}; give another name with --name");
        var next = guest.AddTo(file);
        var (command, whyNot) = OperatorCommands.Read("", Apply(next));
        if (command is not null)
            whyNot = [.. Decider.Decide(state, command).Refusals.Select(r => r.Sentence)];
        if (!whyNot.IsEmpty)
            throw new JoinRefusedException($"cm.cfg cannot be applied with {guest.Id()}: {string.Join("; ", whyNot)}");
        var definition = CmConfigReader.Read(next).Definition!;
        return new JoinPlan(definition.Nodes[^1], file, next, definition, key);
    }

    public static ConfigApplyRequest Apply(string file) => new(file);

    public static bool IsUp(ClusterState state, NodeId node) =>
        state.Nodes.GetValueOrDefault(node)?.Status == NodeStatus.Up;

    /// <summary>A host takes the section that was written for it, or that of the lost host which it replaces.</summary>
    private static string? WhyNotAs(NodeDefinition listed, ClusterState state, NewNode guest) =>
        IsUp(state, listed.Id) ? "which is up; give the new host a hostname of its own"
        : !listed.IsActive ? "which is not active; apply a file with node_is_active = 1 first"
        : guest.Name is { } name && name != listed.Id.Value ? $"not as {name}; leave --name out"
        : guest.IsWitness && !listed.IsWitness ? "which is no witness; leave --witness out"
        : !listed.KeepAliveAddresses.Contains(guest.Address)
            ? $"with the address {listed.KeepAliveAddresses[0]}; give that with --address, or remove the node first"
        : null;
}

/// <summary>A step of a join cannot be done. The message has the reason and the remedy.</summary>
internal sealed class JoinRefusedException(string message) : Exception(message);
