using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Replicas.Drbd;

/// <summary><c>drcm drbd accept-loss</c>: lets a node take over although only a lost host has the newest writes. Asks
/// for confirmation if the input is a terminal.</summary>
internal static class DrbdAcceptLossCommand
{
    private const string ConfirmationWord = "lost";

    public static Command Create()
    {
        var disk = new Argument<string>("RESOURCE") { Description = "name of the DRBD resource, for example r0" };
        var node = new Argument<string>("NODE") { Description = "the node that continues with its older copy" };
        var yes = new Option<bool>("--yes") { Description = "do not ask" };
        const string explanation =
            "let a node take over although its copy lacks the newest writes, because the node that has them is lost";
        return new Command("accept-loss", explanation) { disk, node, yes }.Moving(
            async (parsed, client, cancellationToken) =>
            {
                var request = new DiskAcceptLossRequest(parsed.GetRequiredValue(disk), parsed.GetRequiredValue(node));
                // Scripts written for earlier releases call the command without --yes.
                if (!parsed.GetValue(yes) && !parsed.GetValue<bool>("--dry-run") && !parsed.Terminal.IsInputRedirected)
                    Ask(parsed.Terminal, await client.ForecastAsync(request, cancellationToken));
                return request;
            }
        );
    }

    /// <exception cref="ControlException">The user did not confirm.</exception>
    private static void Ask(Terminal terminal, ForecastAnswer answer)
    {
        // The forecast is a dry run. If it is refused, the real request follows without a question.
        if (!answer.Refused.IsEmpty)
            return;
        Confirmation.Ask(
            terminal,
            "drbd accept-loss",
            $"{string.Join('\n', answer.Notes.Select(n => $"{n}."))}\nIf the other host returns with its disk, "
                + "the copies are in a split brain.",
            ConfirmationWord,
            "that you accept the loss of those writes",
            ""
        );
    }
}
