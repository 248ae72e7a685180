namespace Drcm.Cli.Replicas.Drbd;

/// <summary><c>drcm drbd</c>: disks that replicate themselves.</summary>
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
