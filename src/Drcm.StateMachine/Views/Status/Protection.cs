namespace Drcm.StateMachine.Views.Status;

/// <summary>Mechanisms besides the daemon that keep a node from running what another node owns.</summary>
public enum Protector
{
    /// <summary>The guard process (O16). It releases resources when the daemon cannot.</summary>
    Guard,

    /// <summary>The kernel gate for floating addresses (O18). It blocks them when neither daemon nor guard can remove
    /// them.</summary>
    Gate,

    /// <summary>The check of the lease in each line of an installed crontab (O21).</summary>
    CronGuard,

    /// <summary>The reset of a host on which something exclusive could not be stopped in time (O19).</summary>
    SelfFence,
}

public enum ProtectionState
{
    InForce,

    /// <summary>The node has nothing that needs this protection.</summary>
    NotNeeded,

    /// <summary>The configuration switches it off.</summary>
    Off,

    /// <summary>It is needed, but not available.</summary>
    Missing,
}

/// <param name="Why">The reason, as a clause; empty if there is nothing to explain.</param>
/// <param name="Remedy">How to bring the protection into force; empty if nothing has to be done.</param>
public sealed record ProtectionLine(Protector By, ProtectionState State, string Why, string Remedy)
{
    public static ProtectionLine InForce(Protector by) => new(by, ProtectionState.InForce, "", "");

    public static ProtectionLine NotNeeded(Protector by) => new(by, ProtectionState.NotNeeded, "", "");

    public static ProtectionLine Missing(Protector by, string why, string remedy) =>
        new(by, ProtectionState.Missing, why, remedy);
}

/// <summary>What a daemon knows about the protection of its node.</summary>
public sealed record ProtectionFacts
{
    /// <summary>Why the node has no guard; null if it has one.</summary>
    public required string? GuardProblem { get; init; }

    /// <summary>How to give the node a guard; empty if nothing has to be done for that.</summary>
    public required string GuardRemedy { get; init; }

    /// <summary>True if this node has floating addresses to gate.</summary>
    public required bool NeedsGate { get; init; }

    /// <summary>Why the kernel does not gate the floating addresses; null if it does.</summary>
    public required string? GateProblem { get; init; }

    /// <summary>True if installed crontab lines check the lease (<c>cron_guard</c>).</summary>
    public required bool GuardsCrontabs { get; init; }

    /// <summary>Why <c>self_fence</c> cannot work on this host; null if it can, or if it is not configured.</summary>
    public required string? FenceProblem { get; init; }

    /// <summary>Privileges that the host refuses to daemon and guard.</summary>
    public Privileges Refused { get; init; }

    /// <summary>One line for each <see cref="Protector"/>, in their order.</summary>
    /// <param name="definition">The configuration in force.</param>
    /// <param name="self">This node. If the configuration does not name it, it needs no protection, because nothing
    /// runs there.</param>
    public ImmutableArray<ProtectionLine> Lines(ClusterDefinition definition, NodeId self)
    {
        var mine = definition.Nodes.FirstOrDefault(n => n.Id == self) is { } node
            ? definition.Resources.Where(r => r.IsExclusive && ReleaseRules.MayRun(node, r.Id)).ToList()
            : [];
        return
        [
            Guard(mine.Count > 0),
            Gate(),
            CronGuard(mine.Any(r => r is CrontabDefinition)),
            SelfFence(ReleaseRules.SelfFenceOf(definition, self)),
        ];
    }

    private ProtectionLine Guard(bool isNeeded)
    {
        if (GuardProblem is null)
            return ProtectionLine.InForce(Protector.Guard);
        return isNeeded
            ? ProtectionLine.Missing(Protector.Guard, GuardProblem, GuardRemedy)
            : ProtectionLine.NotNeeded(Protector.Guard);
    }

    private ProtectionLine Gate() =>
        GateProblem switch
        {
            _ when !NeedsGate => ProtectionLine.NotNeeded(Protector.Gate),
            null => ProtectionLine.InForce(Protector.Gate),
            _ => ProtectionLine.Missing(
                Protector.Gate,
                GateProblem,
                "install libnftables on a kernel with nftables, and run drcmd as root"
            ),
        };

    private ProtectionLine CronGuard(bool isNeeded)
    {
        if (!isNeeded)
            return ProtectionLine.NotNeeded(Protector.CronGuard);
        return GuardsCrontabs
            ? ProtectionLine.InForce(Protector.CronGuard)
            : new ProtectionLine(
                Protector.CronGuard,
                ProtectionState.Off,
                "cron_guard = 0",
                "remove cron_guard = 0 from its cm.cfg and restart drcmd"
            );
    }

    private ProtectionLine SelfFence(SelfFence asked)
    {
        if (asked == Configuration.Model.SelfFence.Off)
            return ProtectionLine.NotNeeded(Protector.SelfFence);
        return FenceProblem is null
            ? ProtectionLine.InForce(Protector.SelfFence)
            : ProtectionLine.Missing(
                Protector.SelfFence,
                FenceProblem,
                "give the host its watchdog or sysrq, or set self_fence = off"
            );
    }
}
