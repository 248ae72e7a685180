using Drcm.StateMachine.Commands;

namespace Drcm.Simulation.Cluster.Drbd;

/// <summary>Clusters that follow an earlier version of one rule of docs/internals/drbd.md. Each of these has lost
/// writes.</summary>
internal static class OldDiskRules
{
    /// <summary>The log learns of an old copy only through DRBD's handler.</summary>
    public static WorldRules OnlyTheHandlerTells { get; } =
        WorldRules.All with
        {
            TellsOfDisk = (_, report) => report.News != DiskNews.Behind,
        };

    /// <summary>The owner reports the other copy, but never its own.</summary>
    public static WorldRules OwnCopyIsTheNewest { get; } =
        WorldRules.All with
        {
            TellsOfDisk = (self, report) => report.News != DiskNews.Behind || report.Node != self,
        };

    /// <summary>If DRBD is busy, the former look counts again.</summary>
    public static WorldRules LookIsUsedAgain { get; } = WorldRules.All with { UsesALookOnce = false };

    /// <summary>A node that has not watched waits only while it is alone.</summary>
    public static WorldRules DoubtEndsWithSolo { get; } =
        WorldRules.All with
        {
            FirstState = (before, first) =>
                first.Pair is { IsSolo: true } ? first with { Disks = before.Disks } : first,
        };

    /// <summary>A recovery takes an old log for complete.</summary>
    public static WorldRules RecoveryTrustsItsLog { get; } =
        WorldRules.All with
        {
            FirstState = (before, first) => first.Pair is null ? first with { Disks = before.Disks } : first,
        };
}
