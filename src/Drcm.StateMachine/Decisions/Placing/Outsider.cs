namespace Drcm.StateMachine.Decisions.Placing;

/// <summary>Something that runs on a node without drcm, or may run there.</summary>
/// <param name="Why">A clause: <c>n2 has it mounted on /mnt, not by drcm</c>.</param>
/// <param name="Remedy">What ends that, as a clause; empty: nobody has to do anything.</param>
/// <param name="IsSeen">False: the node has not looked yet.</param>
public sealed record Outsider(NodeId Node, string Why, string Remedy, bool IsSeen = true)
{
    /// <summary>Everything that the node is listed for, because its host runs the original program.</summary>
    public static Outsider Original(NodeId node) =>
        new(
            node,
            $"{node} still runs the DataReel Cluster Manager",
            $"upgrade {node} to drcm, or stop that program there and then run "
                + $"drcm node confirm-down {ShellWords.Quoted(node)}"
        );

    /// <param name="point">Empty: the node has more mounts than its report can name.</param>
    public static Outsider Mount(NodeId node, string point) =>
        point.Length == 0
            ? new(
                node,
                $"{node} has too many exclusive file systems mounted without drcm to name them",
                $"on {node}: unmount what drcm has not mounted"
            )
            : new(node, $"{node} has it mounted on {point}, not by drcm", $"on {node}: umount {point}");

    /// <param name="triggers">Units that would start the service again, separated by blanks; empty: none.</param>
    public static Outsider Service(ResourceDefinition service, NodeId node, string triggers)
    {
        var first = triggers.Length > 0 ? $"systemctl disable --now {triggers} && " : "";
        return new(
            node,
            $"{node} runs it, and drcm has not started it there",
            service.Foreign == ForeignPolicy.Stop
                ? $"{node} stops it"
                : $"on {node}: {first}{service.StopCommand} (or foreign=ignore, if it is meant to run there)"
        );
    }

    public static Outsider Unseen(NodeId node, string what) =>
        new(node, $"{node} has not checked yet whether it {what} there", "", IsSeen: false);

    public override string ToString() => Remedy.Length > 0 ? $"{Why}; {Remedy}" : Why;
}
