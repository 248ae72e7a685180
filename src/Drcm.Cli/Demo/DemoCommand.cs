namespace Drcm.Cli.Demo;

/// <summary><c>drcm demo</c>: runs a real cluster on this machine, and shows what it does when a host dies.</summary>
internal static class DemoCommand
{
    public static Command Create()
    {
        var command = new Command(
            "demo",
            "a real cluster on loopback addresses: healthy, owner killed, takeover, failback"
        );
        var nodes = new Option<int>("--nodes")
        {
            Description = $"daemons to start, {DemoOptions.NodesMin} to {DemoOptions.NodesMax} (default 3)",
            HelpName = "N",
            DefaultValueFactory = _ => 3,
        };
        var config = new Option<string>("--config")
        {
            Description =
                "take nodes, resources and backups from this cm.cfg, and nothing else: "
                + "nothing outside of the demo is touched",
            HelpName = "FILE",
        };
        var fault = new Option<string>("--fault")
        {
            Description = "fault of the owner: host (the whole host dies at once)",
            HelpName = "KIND",
            DefaultValueFactory = _ => "host",
        };
        var json = new Option<bool>("--json") { Description = "one result object, no pauses" };
        var keep = new Option<bool>("--keep")
        {
            Description = "keep the temporary directory, with the logs and the journal of the scripts",
        };
        var stay = new Option<bool>("--stay")
        {
            Description = "show the status page, and keep the cluster running afterwards until Ctrl-C",
        };
        foreach (var option in new Option[] { nodes, config, fault, json, keep, stay })
            command.Options.Add(option);
        command.SetBody(
            async (parsed, cancellationToken) =>
            {
                CheckFault(parsed.GetValue(fault)!);
                var count = parsed.GetValue(nodes);
                CheckNodeCount(count);
                var options = new DemoOptions(
                    count,
                    parsed.GetValue(config),
                    parsed.GetValue(json),
                    parsed.GetValue(keep),
                    parsed.GetValue(stay)
                );
                if (options is { IsJson: true, Stays: true })
                    throw new ControlException(
                        "--json and --stay exclude each other",
                        "leave one of them out",
                        ExitCodes.Usage
                    );
                return await DemoRun.RunAsync(parsed.Terminal, options, cancellationToken);
            }
        );
        return command;
    }

    private static void CheckNodeCount(int count)
    {
        if (count is < DemoOptions.NodesMin or > DemoOptions.NodesMax)
        {
            throw new ControlException(
                $"--nodes {count} is out of range",
                $"use {DemoOptions.NodesMin} to {DemoOptions.NodesMax}",
                ExitCodes.Usage
            );
        }
    }

    private static void CheckFault(string fault)
    {
        if (fault == "host")
            return;
        throw fault is "daemon" or "freeze"
            ? new ControlException($"--fault {fault} is not built yet", "use --fault host", ExitCodes.Usage)
            : new ControlException($"--fault {fault} is unknown", "use --fault host", ExitCodes.Usage);
    }
}
