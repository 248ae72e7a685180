namespace Drcm.Cli.Replicas.Postgres;

/// <summary><c>drcm postgres switchover</c>: a planned move of the primary to a replica. The daemon's
/// <c>SwitchoverPlan</c> carries it out.</summary>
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
