using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Simulation.Databases;

/// <summary>The job of a major upgrade. Its stop may expire at any time, and its request may arrive much later.
/// </summary>
internal sealed class SimulatedUpgrade(DatabaseWorld world)
{
    private (UpgradedCopy Copy, string Wal)? _asked;

    public void Stop()
    {
        if (!world.Log.Database.IsStopped)
            Append(new DatabaseStopped(DatabaseLog.Name), "an operator stops it");
    }

    public void Start()
    {
        if (world.Log.Database.IsStopped)
            Append(new DatabaseStarted(DatabaseLog.Name), "the stop ends");
    }

    public void Run() => _asked = world.Of(world.Log.Database.Last.Node).UpgradeBeside() ?? _asked;

    public void Commit()
    {
        if (_asked is not var (copy, wal) || !world.Log.Append(copy))
            return;
        _asked = null;
        world.Tell($"log {world.Log.Newest}: {copy.Node} has upgraded {wal}");
        if (!wal.StartsWith(world.Acknowledged, StringComparison.Ordinal))
            world.Fail($"the upgraded data have {wal}, but {world.Acknowledged} was acknowledged");
    }

    private void Append(ClusterEvent happened, string why)
    {
        if (world.Log.Append(new ReasonedEvent(happened, why)))
            world.Tell($"log {world.Log.Newest}: {why}");
    }
}
