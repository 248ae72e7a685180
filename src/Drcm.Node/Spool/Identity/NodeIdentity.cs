using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Node.Spool.Identity;

/// <summary>Name, host and directories of this daemon.</summary>
internal sealed record NodeIdentity
{
    public required string ConfigFile { get; init; }

    /// <summary>Text of the file, as it was read at the start.</summary>
    public required string ConfigText { get; init; }

    /// <summary>Path of the file beside which the auth key is stored.</summary>
    public required string KeyedBy { get; init; }

    public required CmConfigFile Config { get; init; }

    public required ClusterDefinition Definition { get; init; }

    /// <summary>The configuration whose ports and addresses are in use now: <see cref="Definition"/>, unless the
    /// cluster does not use its ports and addresses yet.</summary>
    public ClusterDefinition Places
    {
        get => field ?? Definition;
        init;
    }

    public required LocalSettings Local { get; init; }

    public required NodeDefinition Self { get; init; }

    /// <summary>True if <c>--node</c> or a container's address has chosen the node, and not the hostname.</summary>
    public bool IsNamed { get; init; }

    /// <summary>Boot ID of the kernel. Files in the run directory are valid for one boot.</summary>
    public required string BootId { get; init; }

    /// <summary>The boot ID that other nodes see.</summary>
    public required string AnnouncedBootId { get; init; }

    public required byte[] AuthKey { get; init; }

    public NodeId Id => Self.Id;
}
