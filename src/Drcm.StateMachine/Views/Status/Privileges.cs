namespace Drcm.StateMachine.Views.Status;

/// <summary>Privileges that drcmd and its guard request but do not need. Containers often refuse them. The numbers are
/// the same in all releases.</summary>
[Flags]
public enum Privileges
{
    None = 0,

    /// <summary>The guard's memory is not swapped out when memory is short.</summary>
    LockedMemory = 1,

    /// <summary>The guard has priority over ordinary processes.</summary>
    RealTime = 2,

    /// <summary>When memory is short, the kernel kills the guard last.</summary>
    LastToBeKilled = 4,

    /// <summary>drcmd can send and receive frames of ARP and neighbour discovery.</summary>
    RawSockets = 8,

    /// <summary>drcmd stays in memory, so it runs while the disks hang.</summary>
    LockedProgram = 16,
}

/// <summary>A privilege that the host refuses to the answering node.</summary>
/// <param name="What">Its name, as in "without real-time priority".</param>
/// <param name="Effect">The consequence, as a clause.</param>
/// <param name="Capability">The capability that grants it, see capabilities(7).</param>
public sealed record RefusalLine(string What, string Effect, string Capability)
{
    private const string LateGuard = "its guard may be late on a busy host";

    /// <summary>The capability for locked memory. An ordinary user needs a higher limit instead.</summary>
    public const string MemoryLock = "CAP_IPC_LOCK";

    /// <summary>Only privileges that matter on this node: those of the guard if it may own exclusive resources, raw
    /// sockets if it may own addresses, and the daemon's own everywhere.</summary>
    public static ImmutableArray<RefusalLine> Of(Privileges refused, ClusterDefinition definition, NodeId self)
    {
        if (definition.Nodes.FirstOrDefault(n => n.Id == self) is not { } node)
            return [];
        var mine = definition.Resources.Where(r => r.IsExclusive && ReleaseRules.MayRun(node, r.Id)).ToList();
        var lines = ImmutableArray.CreateBuilder<RefusalLine>();
        if (mine.Count > 0)
        {
            if (refused.HasFlag(Privileges.RealTime))
                lines.Add(new RefusalLine("real-time priority", LateGuard, "CAP_SYS_NICE"));
            if (refused.HasFlag(Privileges.LockedMemory))
                lines.Add(new RefusalLine("locked memory", LateGuard, MemoryLock));
            if (refused.HasFlag(Privileges.LastToBeKilled))
                lines.Add(
                    new RefusalLine(
                        "protection from the out-of-memory killer",
                        "its guard may be killed when memory is short",
                        "CAP_SYS_RESOURCE"
                    )
                );
        }
        if (refused.HasFlag(Privileges.LockedProgram))
            lines.Add(
                new RefusalLine("its program locked in memory", "drcmd may stand still while a disk hangs", MemoryLock)
            );
        if (refused.HasFlag(Privileges.RawSockets) && mine.Any(r => r is IpAddressDefinition))
            lines.Add(
                new RefusalLine(
                    "raw sockets",
                    "neighbours do not learn at once that a floating address has moved, "
                        + "and address conflicts are not detected",
                    "CAP_NET_RAW"
                )
            );
        return lines.ToImmutable();
    }
}
