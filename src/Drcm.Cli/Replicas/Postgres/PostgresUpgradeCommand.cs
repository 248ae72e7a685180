using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary><c>drcm postgres upgrade</c>: checks all nodes, shows the plan, asks, and has the daemon upgrade a
/// replicated database to a new major version of PostgreSQL.</summary>
internal static class PostgresUpgradeCommand
{
    public static Command Create()
    {
        var version = new Argument<string>("VERSION") { Description = "the new major version, such as 18" };
        var check = new Option<bool>("--check")
        {
            Description = "only try the new version on each node, with pg_upgrade --check, and show the plan",
        };
        var yes = new Option<bool>("--yes") { Description = "upgrade without a question, if all checks pass" };
        var command = PostgresJobCommands.Create(
            DatabaseJobs.Upgrade,
            "upgrade to another major version: check all nodes, ask, upgrade the primary, and copy the replicas again"
        );
        command.Arguments.Add(version);
        foreach (var option in (Option[])[check, yes])
            command.Options.Add(option);
        return command.Asking(
            async (parsed, client, stop) =>
            {
                var request = new UpgradeRequest(
                    PostgresJobCommands.DatabaseIn(parsed),
                    DatabaseJobs.Upgrade,
                    parsed.GetRequiredValue(version)
                );

                Task<int> RunAsync(string job) =>
                    PostgresJobCommands.RunAsync(parsed, client, request with { Job = job }, stop);

                if (parsed.GetValue(check))
                    return await RunAsync(DatabaseJobs.CheckUpgrade);
                if (!parsed.GetValue(yes) && !PostgresJobCommands.IsDryRun(parsed))
                {
                    if (await RunAsync(DatabaseJobs.CheckUpgrade) is not ExitCodes.Success and var failure)
                        return failure;
                    Confirmation.Ask(
                        parsed.Terminal,
                        "postgres upgrade",
                        "After the point of no return, the way back loses all new rows.",
                        DatabaseJobs.Upgrade,
                        $"that {request.Database} stops now",
                        "read the plan, then add --yes"
                    );
                }
                return await RunAsync(DatabaseJobs.Upgrade);
            }
        );
    }
}
