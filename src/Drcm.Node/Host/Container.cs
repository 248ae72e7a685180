using Drcm.Node.Host.Network;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host;

/// <summary>What differs in a container from an image of drcm.</summary>
internal static class Container
{
    public static bool IsInside { get; } = Environment.GetEnvironmentVariable(ConfigDefaults.ContainerVariable) == "1";

    /// <summary>The node whose address this container has. The runtime chooses the hostname, and all hosts start the
    /// container with the same options.</summary>
    /// <returns>Null: there is none, or this is no container.</returns>
    public static NodeDefinition? NodeIn(ClusterDefinition? definition) =>
        IsInside ? definition?.NodeAt(BestEffort.Read(NetlinkAddresses.List, []).Select(a => a.Address)) : null;
}
