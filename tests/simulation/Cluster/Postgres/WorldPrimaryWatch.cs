using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>Rule 10 on one host, as <c>PrimaryWatch</c> and <c>GuardedPrimaries</c> carry it out.</summary>
internal sealed class WorldPrimaryWatch(World world, WorldData data)
{
    private readonly PrimaryDeadline _ofDaemon = PrimaryDeadline.OfDaemon();
    private readonly PrimaryDeadline _ofGuard = PrimaryDeadline.OfGuard();

    /// <summary>The listed run of the server, as <see cref="WorldData.Ends"/> counts them; null: none.</summary>
    private int? _listed;
    private TimeSpan _leasedUntil;
    private TimeSpan _confirmedAt;
    private TimeSpan _probeAt;

    /// <summary>End of the commit that waits for replicas, and the daemon that has made it; null: none does.</summary>
    private (int End, long Life)? _probe;

    private TimeSpan Clock => data.Host.Clock;

    private TimeSpan BackedUntil => _leasedUntil > _confirmedAt ? _leasedUntil : _confirmedAt;

    public void LeaseMoved(TimeSpan? end) => _leasedUntil = PrimaryDeadline.LeasedUntil(_leasedUntil, end, Clock);

    public void See(bool needsBacking)
    {
        if (needsBacking && _listed != data.Ends)
            (_confirmedAt, _probe) = (Clock, null);
        _listed = needsBacking ? data.Ends : null;
    }

    public void Advance()
    {
        if (_listed != data.Ends || data.Host.IsFrozen)
            return;
        if (data.Host.IsTakingPart && world.Rules.ProbesStandbys)
            Probe();
        if (!data.Host.IsTakingPart)
            _ofDaemon.Forget();
        else if (world.Rules.DaemonEndsPrimary && _ofDaemon.IsDue(Clock, BackedUntil))
            Stop("daemon");
        if (data.Host.Guard.IsOutOfAction)
            _ofGuard.Forget();
        else if (world.Rules.GuardEndsPrimary && _ofGuard.IsDue(Clock, BackedUntil))
            Stop("guard");
    }

    private void Probe()
    {
        if (Clock < _probeAt || data.Server.Role != ReplicaRole.Primary || data.IsHung)
            return;
        _probeAt = Clock + PrimaryDeadline.ProbeInterval;
        if (_probe is var (end, life) && life == data.Host.Life)
        {
            if (data.Server.Acknowledged!.Length < end)
                return;
            _confirmedAt = Clock;
        }
        _probe = null;
        if (Clock < _leasedUntil)
            return;
        data.Server.Write();
        _probe = (data.Server.Wal.Length, data.Host.Life);
    }

    private void Stop(string by)
    {
        if (!data.IsRunning)
            return;
        world.Say($"{data.Host.Id} the {by} stops the primary, which has neither a lease nor confirmations");
        world.Database!.Ends.Stopped(data);
        data.Stop();
    }
}
