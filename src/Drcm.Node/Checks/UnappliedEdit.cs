using Drcm.Node.Identity;
using Drcm.StateMachine.Cluster;
using Drcm.StateMachine.Configuration;
using Drcm.StateMachine.KeepAlive;

namespace Drcm.Node.Checks;

/// <summary>Describes how this node's cm.cfg differs from the configuration in force, for the status of all nodes.</summary>
internal static class UnappliedEdit
{
    public static ImmutableArray<UnfitReport> Of(ClusterState state, string configFile)
    {
        if (state.Definition is not { } inForce) return [];
        var file = OwnFile.Of(OwnFile.Text(configFile));
        if (file.Definition is { } same && ConfigDigest.Of(same) == ConfigDigest.OfText(state.DefinitionText)) return [];
        var why = file.Definition is { } own ? string.Join("; ", DefinitionChanges.Between(inForce, own)) : "it has errors";
        if (why.Length == 0) return [];
        // The log keeps the first reason of a finding, so each edit has a name of its own.
        return [new UnfitReport(new HostFault(HostFaultKind.Edit, ConfigDigest.OfText(why)[..8]).ToString(), why)];
    }
}
