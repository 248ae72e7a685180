using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Simulation.Cluster.Drbd;

/// <summary>The DRBD resource of a <see cref="World"/>: its copies on the first two hosts, the link between them, and a
/// program that writes wherever it is mounted.</summary>
internal sealed class WorldDrbd
{
    /// <summary>Time between two steps of the kernels, and between two writes.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(40);

    private readonly World _world;
    private TimeSpan _stepAt;

    public WorldDrbd(World world)
    {
        _world = world;
        Copies = [.. world.Hosts.Values.Take(2).Select(h => new WorldVolume(world, this, h))];
        (Copies[0].Kernel.Peer, Copies[1].Kernel.Peer) = (Copies[1].Kernel, Copies[0].Kernel);
        Writes = new AcknowledgedWrites(world);
        Operator = new DiskOperator(world, this);
    }

    public ImmutableArray<WorldVolume> Copies { get; }

    public AcknowledgedWrites Writes { get; }

    public DiskOperator Operator { get; }

    /// <summary>Number of reports that were sent to a leader.</summary>
    public long Reports { get; set; }

    /// <summary>Until this time, only the connection of DRBD is cut.</summary>
    public TimeSpan CutUntil { get; set; }

    /// <summary>DRBD has a cable of its own, which the cuts of the cluster's network leave alone.</summary>
    public bool HasOwnCable { get; set; }

    public bool HasLink =>
        _world.Now >= CutUntil
        && Copies is [{ Host: { IsFrozen: false } one }, { Host: { IsFrozen: false } other }]
        && (HasOwnCable || !(_world.Network.IsCut(one.Id, other.Id) || _world.Network.IsCut(other.Id, one.Id)));

    /// <returns>Null: the node has no copy.</returns>
    public WorldVolume? Of(NodeId node) =>
        Copies[0].Host.Id == node ? Copies[0]
        : Copies[1].Host.Id == node ? Copies[1]
        : null;

    /// <summary>Whether a script has to wait for DRBD before it takes effect.</summary>
    public bool Holds(NodeId node, WorldScript script) =>
        script is { HasTakenEffect: false, Request.Kind: ActionKind.Start or ActionKind.Stop }
        && script.Request.Resource.Id == DiskCluster.Slot.Resource
        && script.EffectIn <= World.Step
        && Of(node)!.Holds(script);

    public void Answer(long commandId, CommandOutcome outcome)
    {
        foreach (var copy in Copies)
            copy.Daemon.Answer(commandId, outcome);
    }

    public void Heal()
    {
        CutUntil = TimeSpan.Zero;
        foreach (var copy in Copies)
            copy.Heal();
    }

    public void Advance()
    {
        if (_world.Now < _stepAt)
            return;
        _stepAt = _world.Now + Step;
        foreach (var copy in Copies)
            copy.Advance();
        foreach (var copy in Copies)
            Writes.Watch(copy);
    }
}
