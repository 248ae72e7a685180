using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Simulation.Broken;

/// <summary>Effects of a guard that skip each step whose rule is off, and report it as done.</summary>
internal sealed class BrokenGuard(IGuardEffects host, GuardRules rules) : IGuardEffects
{
    private bool TakesForGone => !rules.LooksAfterKilling || !rules.TriesUntilGone;

    public bool EndDaemon() => !rules.KillsDaemonFirst || host.EndDaemon() || TakesForGone;

    public bool EndStarts(int entry) => !rules.KillsStarts || host.EndStarts(entry) || TakesForGone;

    public bool Release(int entry) => !rules.Releases || host.Release(entry) || !rules.TriesUntilGone;

    public void EndHost(int entry) => host.EndHost(entry);
}
