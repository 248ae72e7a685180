using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary><c>drcm postgres accept-loss</c>: allows a failover although only a lost host has the newest commits. Shows
/// what is lost, and asks for confirmation.</summary>
internal static class PostgresAcceptLossCommand
{
    private const string ConfirmationWord = "lost";

    private const string Explanation =
        "let a replica take over although only the last primary has the newest rows, because that host is lost for "
        + "good and switched off. "
        + "The rows that the replica lacks are lost, and all other nodes copy its data";

    public static Command Create()
    {
        var nickname = new Argument<string>("NICKNAME") { Description = "first value of its row in [CM_POSTGRES]" };
        var node = new Argument<string>("NODE") { Description = "the node that continues with its copy" };
        var yes = new Option<bool>("--yes") { Description = "do not ask" };
        return new Command("accept-loss", Explanation) { nickname, node, yes }.Moving(
            async (parsed, client, cancellationToken) =>
            {
                var request = new PostgresAcceptLossRequest(
                    parsed.GetRequiredValue(nickname),
                    parsed.GetRequiredValue(node)
                );
                if (!parsed.GetValue(yes) && !parsed.GetValue<bool>("--dry-run"))
                    Ask(parsed.Terminal, await client.ForecastAsync(request, cancellationToken));
                return request;
            }
        );
    }

    /// <exception cref="ControlException">The user did not confirm, or there is no terminal.</exception>
    private static void Ask(Terminal terminal, ForecastAnswer answer)
    {
        // The forecast is a dry run. If it is refused, the real request follows without a question.
        if (!answer.Refused.IsEmpty)
            return;
        Confirmation.Ask(
            terminal,
            "postgres accept-loss",
            $"{string.Join('\n', answer.Notes.Select(n => $"{n}."))}\nIf the last primary still runs, it can still "
                + "acknowledge rows, and they are lost, too.",
            ConfirmationWord,
            "that its host is switched off and lost for good, or is the one that continues",
            "see it with --dry-run, then give --yes"
        );
    }
}
