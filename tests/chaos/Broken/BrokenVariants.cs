using Drcm.Chaos.Faults;

namespace Drcm.Chaos.Broken;

/// <summary>A product that is broken on purpose, with the one fault that must show it.</summary>
/// <param name="Environment">Additional environment variables of the daemons.</param>
/// <param name="HasIdleGuard">Each host has a guard that releases nothing, see <see cref="IdleGuard"/>.</param>
/// <param name="Fault">Injected on the home node of the address that has a script of its own.</param>
/// <param name="IsForgetful">Before its restart, the daemon's record of what runs also loses the service on the
/// disk.</param>
internal sealed record BrokenVariant(
    string What,
    Func<string, string[]> Environment,
    bool HasIdleGuard,
    FaultKind Fault,
    bool IsForgetful = false
);

internal static class BrokenVariants
{
    /// <summary>The loader uses the first libnftables.so.1 that it finds. This file is not a library, so the daemon has
    /// no nftables.</summary>
    private static string WithoutGate(string empty) => $"LD_LIBRARY_PATH={empty}";

    public static readonly SortedDictionary<string, BrokenVariant> All = new(StringComparer.Ordinal)
    {
        ["no-guard"] = new(
            "a guard that does nothing, on kernels without a gate: the kernel ends the frozen daemon, "
                + "and nobody releases",
            empty => [WithoutGate(empty), "DRCM_GUARD=external"],
            HasIdleGuard: true,
            FaultKind.StopDaemon
        ),
        ["no-gate"] = new(
            "kernels without a gate, and daemon and guard frozen together",
            empty => [WithoutGate(empty)],
            HasIdleGuard: false,
            FaultKind.StopBoth
        ),
        ["no-record"] = new(
            "a daemon that does not know after its restart that it had started the service on the disk; "
                + "both rows are gone meanwhile",
            _ => [],
            HasIdleGuard: false,
            FaultKind.KillDaemon,
            IsForgetful: true
        ),
    };
}
