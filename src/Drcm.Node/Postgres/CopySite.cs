using Drcm.StateMachine;
using Drcm.StateMachine.Databases;

namespace Drcm.Node.Postgres;

/// <summary>One database on this node, as the configuration has it.</summary>
/// <param name="Database">Its nickname.</param>
/// <param name="Addresses">Where each node offers its copy.</param>
/// <param name="LostAfter">Time without WAL from the primary after which a standby counts as lost (D).</param>
/// <param name="Notice">Receives what an administrator should know.</param>
internal sealed record CopySite(
    string Database, DatabaseFiles Files, CopyFile Memory, Func<NodeId, PrimaryAddress> Addresses, TimeSpan LostAfter,
    Action<string> Notice)
{
    public NodeId Self { get; init; }

    public OwnFolders Folders { get; } = new($"{Memory.Path}@folders", Files.Owner, text => Notice($"{Database}: {text}"));

    /// <summary>Time without an answer after which the server counts as hung.</summary>
    public Func<TimeSpan> HungAfter { get; init; } = () => TimeSpan.MaxValue;

    /// <summary>Addresses from which nodes copy the data; empty: they use the local socket, as the superuser.</summary>
    public Func<ImmutableArray<string>> Nodes { get; init; } = () => [];

    /// <summary>Commits wait for more than one standby, so each needs a slot (<see cref="CopySlots"/>).</summary>
    public Func<bool> HasSlots { get; init; } = () => false;

    /// <summary>The copy has to connect anew, through a slot.</summary>
    public bool LacksSlot => HasSlots() && !CopyName.HasSlot(Memory.Memory.Name);
}
