using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Simulation.Cluster.Hosts;

/// <summary>The DataReel Cluster Manager on a host. It starts the resources whose home is this host, and takes over
/// those that it backs up from hosts that no longer run this program. It knows nothing of drcmd. In this model, such
/// hosts never run a resource twice among themselves: the behaviour of the real program is not tested here.</summary>
internal sealed class WorldOriginal(World world, WorldHost host)
{
    private static readonly TimeSpan TakesOverAfter = TimeSpan.FromSeconds(2);

    private TimeSpan _endedAt;

    public bool IsRunning { get; private set; }

    public void Start()
    {
        IsRunning = true;
        world.Say($"{host.Id} runs the DataReel Cluster Manager");
    }

    /// <summary>Stops the program in order, together with everything that it runs.</summary>
    public void Stop()
    {
        if (!IsRunning)
            return;
        End();
        host.Machine.Clear();
        host.IsTouched = true;
        world.Say($"{host.Id} has stopped the DataReel Cluster Manager");
    }

    /// <summary>The program ends together with its host.</summary>
    public void End()
    {
        if (IsRunning)
            _endedAt = world.Now;
        IsRunning = false;
    }

    public void Advance()
    {
        if (!IsRunning)
            return;
        foreach (var slot in Topology.Of(world.Definition).InOrder)
        {
            if (!slot.Lists(world.Definition, host.Id) || !IsMine(slot.Id) || !host.Machine.Put(slot.Resource))
                continue;
            host.IsTouched = true;
            world.Say($"{host.Id} {slot.Id.Resource} is here, by the DataReel Cluster Manager");
        }
    }

    private bool IsMine(SlotId slot)
    {
        if (world.Hosts.Values.Any(h => h.Original.IsRunning && h.Id != host.Id && h.Runs(slot.Resource)))
            return false;
        return slot.Home == host.Id
            || (
                world.Hosts[slot.Home].Original is { IsRunning: false } home
                && world.Now - home._endedAt >= TakesOverAfter
            );
    }
}
