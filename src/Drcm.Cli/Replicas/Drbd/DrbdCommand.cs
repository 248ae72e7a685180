namespace Drcm.Cli.Replicas.Drbd;

/// <summary><c>drcm drbd</c>: the commands for disks that DRBD replicates.</summary>
internal static class DrbdCommand
{
    public static Command Create() =>
        CommandAction.Family(
            "drbd",
            "disks that replicate themselves with DRBD",
            DrbdInitCommand.Create(),
            DrbdAcceptLossCommand.Create(),
            FencePeerCommand.Create()
        );
}
