using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Simulation.Cluster.Hosts;

/// <summary>A copy of a host with its spool, booted on the same network. It only sends keep-alives, with a later
/// incarnation and a boot of its own.</summary>
internal sealed class WorldClone(World world)
{
    /// <summary>Its clock is ahead, so that the next start of the original is not later by itself.</summary>
    private const int Ahead = 100;

    private TimeSpan _until;
    private Incarnation _run;

    public void Boot(WorldHost original, TimeSpan duration) =>
        (_until, _run) = (world.Now + duration, new Incarnation(original.Life + Ahead));

    /// <summary>Sends its own keep-alive with each one of the original.</summary>
    public void Imitate(Message message)
    {
        if (world.Now >= _until || message is not KeepAliveMessage alive)
            return;
        var report = alive.Report with { Incarnation = _run, BootId = $"clone-{_run}", Slots = [] };
        world.Network.Send(alive.From, alive.To, alive with { FromIncarnation = _run, Report = report });
    }
}
