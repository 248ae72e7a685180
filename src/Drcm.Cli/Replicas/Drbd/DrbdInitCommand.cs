using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;

namespace Drcm.Cli.Replicas.Drbd;

/// <summary><c>drcm drbd init</c>: two empty disks become a DRBD resource with a file system. Shows the plan, asks, and
/// then shows the progress of the first synchronisation.</summary>
internal static class DrbdInitCommand
{
    private const string ConfirmationWord = "init";

    private const string Explanation =
        "make a new DRBD resource of two empty disks: writes its file on both hosts, and begins to synchronise them. "
        + "Existing resources need no init";

    public static Command Create()
    {
        var name = new Argument<string>("RESOURCE") { Description = "name of the new DRBD resource, for example r0" };
        var disk = new Option<string>("--disk")
        {
            Description =
                "the empty disk, partition or logical volume; if the hosts have different names for it, "
                + "both with a comma",
            HelpName = "PATH",
        };
        var nodes = new Option<string>("--nodes")
        {
            Description = "the two nodes, home node first: n1,n2",
            HelpName = "NODES",
        };
        var type = new Option<string>("--type")
        {
            Description = "file system to make (default ext4)",
            HelpName = "TYPE",
            DefaultValueFactory = _ => "ext4",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "only show what would be done" };
        var yes = new Option<bool>("--yes") { Description = "do not ask" };
        return new Command("init", Explanation) { name, disk, nodes, type, dryRun, yes }.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var asked = ParseSetup(
                    parsed.GetRequiredValue(name),
                    parsed.GetValue(disk) ?? "",
                    parsed.GetValue(nodes) ?? "",
                    parsed.GetRequiredValue(type)
                );
                var work = new DrbdInit(parsed.Terminal, client, asked);
                var (setup, lines) = await work.PlanAsync(cancellationToken);
                if (parsed.GetValue(dryRun))
                {
                    foreach (var line in lines)
                        parsed.Terminal.Out.WriteLine(line);
                    return ExitCodes.Success;
                }
                if (!parsed.GetValue(yes))
                    Confirmation.Ask(
                        parsed.Terminal,
                        "drbd init",
                        string.Join('\n', lines),
                        ConfirmationWord,
                        "that",
                        "see it with --dry-run, then give --yes"
                    );
                await work.RunAsync(setup, cancellationToken);
                return ExitCodes.Success;
            }
        );
    }

    /// <exception cref="ControlException">The command line is wrong.</exception>
    private static DrbdSetup ParseSetup(string name, string disk, string nodes, string type)
    {
        if (DrbdSetup.WhyNot(name) is { } whyNot)
            throw new ControlException(whyNot, "", ExitCodes.Usage);
        if (!DrbdSetup.IsType(type))
            throw new ControlException(
                $"'{type}' is not a type of file systems",
                "write --type ext4 or --type xfs",
                ExitCodes.Usage
            );
        var (hosts, disks) = (SplitAtCommas(nodes), SplitAtCommas(disk));
        if (hosts is not [var one, var other] || one == other)
            throw new ControlException($"'{nodes}' does not name two nodes", "write --nodes n1,n2", ExitCodes.Usage);
        if (disks.Length is not (1 or 2))
            throw new ControlException(
                $"'{disk}' does not name a disk for each node",
                "write --disk /dev/vdb, or --disk /dev/vdb,/dev/sdc",
                ExitCodes.Usage
            );
        return new DrbdSetup(
            name,
            type,
            0,
            0,
            0,
            [.. hosts.Select((h, i) => new DrbdSetupHost(h, "", disks[i % disks.Length], ""))]
        );
    }

    private static string[] SplitAtCommas(string list) =>
        list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
