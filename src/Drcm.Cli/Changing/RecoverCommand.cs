using System.Text.Json;
using Drcm.Cli.Shell.Acting;

namespace Drcm.Cli.Changing;

/// <summary><c>drcm cluster recover</c>: an operator confirms that most hosts are lost for good, and the remaining
/// nodes continue. A wrong confirmation lets resources run twice, so the command shows the effect and asks.</summary>
internal static class RecoverCommand
{
    private const string Explanation =
        "continue with the nodes that are left when a majority of the voters is lost for good. "
        + "Only after you have seen that the missing hosts are off: "
        + "if one still runs, its resources run twice. Keeps log, history and configuration. "
        + "Refused while a majority is reachable";

    /// <summary>The word that confirms the command.</summary>
    private const string Word = "recover";

    public static Command Create()
    {
        var json = CommonOptions.Json();
        var dryRun = new Option<bool>("--dry-run") { Description = "only show what would be done" };
        var yes = new Option<bool>("--yes") { Description = "do not ask" };
        var reason = new Option<string?>("--reason")
        {
            Description =
                $"what happened to the missing hosts, for the log; at most {ControlProtocol.ReasonCharsMax} characters",
            HelpName = "TEXT",
        };
        return new Command("recover", Explanation) { dryRun, reason, yes, json }.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var plan = await client.RecoveryAsync(cancellationToken);
                if (parsed.GetValue(dryRun))
                    return Show(parsed.Terminal, plan, parsed.GetValue(json));
                if (plan.WhyNot.Length > 0 && !parsed.GetValue(json))
                    throw new ControlException($"refused: {plan.WhyNot}", plan.Remedy, ExitCodes.Failed);
                if (plan.WhyNot.Length == 0 && !parsed.GetValue(yes))
                    Ask(parsed.Terminal, plan);
                var request = new ClusterRecoverRequest([.. plan.Missing.Select(m => m.Node)], parsed.GetValue(reason));
                return OperatorAction.Report(
                    parsed.Terminal,
                    await client.CommandAsync(request, cancellationToken),
                    parsed.GetValue(json)
                );
            }
        );
    }

    private static int Show(Terminal terminal, RecoveryPlan plan, bool isJson)
    {
        if (isJson)
            terminal.Out.WriteLine(JsonSerializer.Serialize(plan, ControlJson.Default.RecoveryPlan));
        else if (plan.WhyNot.Length > 0)
            terminal.Error.WriteLine($"drcm: refused: {plan.WhyNot}; {plan.Remedy}");
        else
            foreach (var line in RecoveryText.Before(plan, DateTimeOffset.UtcNow).Concat(RecoveryText.Afterwards(plan)))
                terminal.Out.WriteLine(line);
        return plan.WhyNot.Length == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }

    /// <exception cref="ControlException">The user did not confirm, or there is no terminal.</exception>
    private static void Ask(Terminal terminal, RecoveryPlan plan)
    {
        var gone = plan.Missing.Where(m => !m.HasNewSpool).Select(m => m.Node).ToArray();
        Confirmation.Ask(
            terminal,
            "cluster recover",
            string.Join(
                '\n',
                [
                    .. RecoveryText.Before(plan, DateTimeOffset.UtcNow),
                    "If a missing host still runs, its resources run twice.",
                ]
            ),
            Word,
            gone.Length > 0 ? $"that these hosts are switched off for good: {string.Join(", ", gone)}" : "it",
            "give --yes when you have seen that the missing hosts are off"
        );
    }
}
