using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary><c>drcm postgres restart</c>: new settings, or a new minor release, take effect on this node.</summary>
internal static class PostgresRestartCommand
{
    private const string Explanation =
        "restart PostgreSQL on this node, for settings that need it or after an update. Only a standby restarts: move the primary to another node first";

    public static Command Create()
    {
        var nickname = new Argument<string>("NICKNAME") { Description = "first value of its row in [CM_POSTGRES]" };
        var json = CommonOptions.Json();
        return new Command("restart", Explanation) { nickname, json }.Asking(async (parsed, client, cancellationToken) =>
            OperatorAction.Report(await client.RestartPostgresAsync(parsed.GetValue(nickname)!, cancellationToken), parsed.GetValue(json)));
    }
}
