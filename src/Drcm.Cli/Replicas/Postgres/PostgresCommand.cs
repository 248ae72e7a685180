namespace Drcm.Cli.Replicas.Postgres;

/// <summary><c>drcm postgres</c>: replicated databases.</summary>
internal static class PostgresCommand
{
    public static Command Create() =>
        CommandAction.Family(
            "postgres",
            "PostgreSQL with streaming replicas ([CM_POSTGRES]): its copies, and what a takeover would lose",
            PostgresInitCommand.Create(),
            PostgresStatusCommand.Create(),
            PostgresJobCommands.Reload(),
            PostgresJobCommands.Restart(),
            PostgresSwitchoverCommand.Create(),
            PostgresJobCommands.Reinit(),
            PostgresRestoreCommand.Create(),
            PostgresUpgradeCommand.Create(),
            PostgresJobCommands.Cancel(),
            PostgresAcceptLossCommand.Create()
        );
}
