namespace Drcm.Cli.Replicas.Postgres;

/// <summary><c>drcm postgres switchover</c>. The daemon carries it out in its <c>SwitchoverPlan</c>.</summary>
internal static class PostgresSwitchoverCommand
{
    public static Command Create()
    {
        var target = new Argument<string?>("NODE")
        {
            Description = "default: the first that can",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = PostgresJobCommands.Create(
            DatabaseJobs.Switchover,
            "move the primary to a replica. No row is lost, and no request stays behind"
        );
        command.Arguments.Add(target);
        return command.Asking(
            (parsed, client, stop) =>
            {
                var request = new SwitchoverRequest(PostgresJobCommands.DatabaseIn(parsed), parsed.GetValue(target));
                return PostgresJobCommands.RunAsync(parsed, client, request, stop);
            }
        );
    }
}
