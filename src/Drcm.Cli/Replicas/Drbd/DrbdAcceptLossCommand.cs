using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Replicas.Drbd;

/// <summary><c>drcm drbd accept-loss</c>: a node continues although only a lost host has the newest writes. Asks on a
/// terminal.</summary>
internal static class DrbdAcceptLossCommand
{
    /// <summary>The word that confirms the command.</summary>
    private const string Word = "lost";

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
                // Scripts for earlier releases call it without --yes.
                if (!parsed.GetValue(yes) && !parsed.GetValue<bool>("--dry-run") && !Console.IsInputRedirected)
                    Ask(await client.ForecastAsync(request, cancellationToken));
                return request;
            }
        );
    }

    /// <exception cref="ControlException">The user did not confirm.</exception>
    private static void Ask(ForecastAnswer answer)
    {
        if (!answer.Refused.IsEmpty)
            return;
        Confirmation.Ask(
            "drbd accept-loss",
            $"{string.Join('\n', answer.Notes.Select(n => $"{n}."))}\nIf the other host returns with its disk, "
                + "the copies are in a split brain.",
            Word,
            "that you give up those writes",
            ""
        );
    }
}
