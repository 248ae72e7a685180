namespace Drcm.StateMachine.Leases.Guarding;

/// <summary>Actions that a <see cref="GuardCore"/> requests. Each call takes one step and checks the result, without
/// waiting. The core repeats the call until it returns true. The guard acts on real processes, a simulator on simulated
/// ones. Entries are numbered by their place in the table.</summary>
public interface IGuardEffects
{
    /// <summary>Kills the daemon.</summary>
    /// <returns>True: a check has shown that the daemon is gone.</returns>
    bool EndDaemon();

    /// <summary>Kills every start and monitor that is running for the entry.</summary>
    /// <returns>True: none of them is left.</returns>
    bool EndStarts(int entry);

    /// <summary>Releases the resource. Does no harm if the resource is gone, or if the daemon releases it at the same
    /// time.</summary>
    /// <returns>True: a check has shown that the resource is gone.</returns>
    bool Release(int entry);

    /// <summary>The entry is still here past its limit: start what ends this host, and do nothing else. Called at every
    /// check until the entry is gone. The code that feeds a watchdog uses <see cref="GuardCore.IsOverdue"/>.</summary>
    void EndHost(int entry);
}
