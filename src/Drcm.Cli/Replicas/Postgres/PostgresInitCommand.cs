using System.Text.Json;
using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol.Postgres;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary><c>drcm postgres init</c>: initialises a replicated database from the data of this node. Shows the plan,
/// asks for confirmation, and then shows the progress of the base backups.</summary>
internal static class PostgresInitCommand
{
    private const string ConfirmationWord = "init";

    private const string Explanation =
        "begin a database with the PostgreSQL of this node. Run it on the node that has the data: "
        + "PostgreSQL restarts there once, "
        + "and the other nodes copy the data by themselves";

    public static Command Create()
    {
        var nickname = new Argument<string>("NICKNAME") { Description = "first value of its row in [CM_POSTGRES]" };
        var json = CommonOptions.Json();
        var dryRun = new Option<bool>("--dry-run") { Description = "only show what would be done" };
        var yes = new Option<bool>("--yes") { Description = "do not ask" };
        var create = new Option<bool>("--create") { Description = "create an empty database, if no node has data" };
        return new Command("init", Explanation) { nickname, create, dryRun, yes, json }.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var (name, isJson) = (parsed.GetValue(nickname)!, parsed.GetValue(json));
                var isNew = parsed.GetValue(create);
                var plan = isNew
                    ? await client.PostgresCreationPlanAsync(name, cancellationToken)
                    : await client.PostgresPlanAsync(name, cancellationToken);
                if (parsed.GetValue(dryRun))
                    return Show(parsed.Terminal, plan, isNew, isJson);
                // A new database replaces nothing, and has no clients.
                if (plan.WhyNot.IsEmpty && !parsed.GetValue(yes) && !isNew)
                    Confirmation.Ask(
                        parsed.Terminal,
                        "postgres init",
                        string.Join('\n', PostgresPlanText.Of(plan)),
                        ConfirmationWord,
                        "that",
                        "see it with --dry-run, then give --yes"
                    );
                else if (plan.WhyNot.IsEmpty)
                    foreach (var warning in PostgresPlanText.Warnings(plan))
                        parsed.Terminal.Error.WriteLine($"drcm: warning: {warning}");
                // The confirmation, or --yes, is also the consent to replace the databases that other nodes have. Those
                // nodes keep their data until they receive it.
                foreach (
                    var host in plan.Others.Where(o => plan.WhyNot.IsEmpty && o.DataName.Length > 0 && !o.IsReplica)
                )
                    await OtherDatabases.AgreeAsync(client, name, host, job: null, cancellationToken);
                var answer = isNew
                    ? await client.CommandAsync(new PostgresCreateRequest(name), cancellationToken)
                    : await client.InitPostgresAsync(name, cancellationToken);
                if (isJson || answer.Outcome != CommandOutcome.Committed)
                    return OperatorAction.Report(parsed.Terminal, answer, isJson);
                foreach (var line in answer.Lines)
                    parsed.Terminal.Out.WriteLine($"{line}.");
                if (
                    await new BaseBackupProgress(parsed.Terminal, client, plan).ShowAsync(cancellationToken)
                    is not { } why
                )
                    return ExitCodes.Success;
                parsed.Terminal.Error.WriteLine($"drcm: {plan.Database} did not get a primary on {plan.Node}: {why}");
                parsed.Terminal.Error.WriteLine(
                    "drcm: the nodes put everything back, and try to start PostgreSQL as before. CHECK THAT IT RUNS: "
                        + "the same cause may keep it down."
                );
                parsed.Terminal.Error.WriteLine(
                    "drcm: correct the cause, start PostgreSQL if it is down, and repeat the command."
                );
                return ExitCodes.Failed;
            }
        );
    }

    private static int Show(Terminal terminal, PostgresPlan plan, bool isNew, bool isJson)
    {
        if (isJson)
            terminal.Out.WriteLine(JsonSerializer.Serialize(plan, ControlJson.Default.PostgresPlan));
        else if (plan.WhyNot.IsEmpty)
            foreach (var line in isNew ? PostgresPlanText.OfCreation(plan) : PostgresPlanText.Of(plan))
                terminal.Out.WriteLine(line);
        else
            foreach (var why in plan.WhyNot)
                terminal.Error.WriteLine($"drcm: would be refused: {why}");
        return plan.WhyNot.IsEmpty ? ExitCodes.Success : ExitCodes.Failed;
    }
}
