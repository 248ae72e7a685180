using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Simulation.Broken;

/// <summary>One switch for each rule of the guard: <see cref="BrokenGuard"/> ignores the rules that are off.</summary>
internal sealed record GuardRules
{
    public static GuardRules All { get; } = new();

    /// <summary>O16: a daemon that has not acknowledged the end of its lease is killed at the deadline, before anything
    /// is released.</summary>
    public bool KillsDaemonFirst { get; init; } = true;

    /// <summary>O17: starts and monitors that still run at the deadline are killed.</summary>
    public bool KillsStarts { get; init; } = true;

    /// <summary>O16: every listed resource is released at the deadline.</summary>
    public bool Releases { get; init; } = true;

    /// <summary>A resource counts as gone only if it is checked after all processes that could start it were
    /// killed.</summary>
    public bool LooksAfterKilling { get; init; } = true;

    /// <summary>The guard retries an entry until its resource is seen to be gone.</summary>
    public bool TriesUntilGone { get; init; } = true;

    /// <summary>O19: if a resource is not seen to be gone within its limit, the guard ends the host; off: there is no
    /// limit.</summary>
    public bool EndsHost { get; init; } = true;

    /// <summary>The guard releases nothing before the deadline: an early release would cause an outage.</summary>
    public bool WaitsForDeadline { get; init; } = true;

    public IGuardEffects Over(IGuardEffects host) => this == All ? host : new BrokenGuard(host, this);
}
