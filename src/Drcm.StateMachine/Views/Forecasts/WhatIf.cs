using Drcm.StateMachine.Commands;

namespace Drcm.StateMachine.Views.Forecasts;

/// <summary>Something that may happen to a cluster, and whose consequences are to be known before it does.</summary>
public closed record WhatIf
{
    private WhatIf() { }

    /// <summary>An operator gives a command.</summary>
    public sealed record Commanded(Command Command) : WhatIf;

    /// <summary>The host of a node loses its power.</summary>
    public sealed record NodeLost(NodeId Node) : WhatIf;

    /// <summary>Several hosts lose their power at the same moment.</summary>
    public sealed record NodesLost(ImmutableArray<NodeId> Nodes) : WhatIf;

    /// <summary>The host of a node boots again.</summary>
    public sealed record NodeBack(NodeId Node) : WhatIf;

    /// <summary>Several hosts boot again at the same moment.</summary>
    public sealed record NodesBack(ImmutableArray<NodeId> Nodes) : WhatIf;

    /// <summary>A resource fails where it runs, and cannot be started there again.</summary>
    public sealed record ResourceBroken(ResourceId Resource) : WhatIf;
}
