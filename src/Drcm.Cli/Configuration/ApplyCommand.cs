using Drcm.Cli.Shell.Acting;
using Drcm.Cli.Shell.Forecasts;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model.Ocf;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.Cli.Configuration;

/// <summary><c>drcm config apply</c>: applies a file to the whole running cluster.</summary>
internal static class ApplyCommand
{
    private const string Explanation =
        "apply a changed cm.cfg to the whole running cluster. The file is checked on every node, committed in the log, "
        + "and written to every node "
        + "(the former one is kept as cm.cfg.previous). Nodes and voters are added and removed one by one; "
        + "removed resources are stopped first. "
        + "A changed file has no effect before it is applied: the cluster uses the configuration in its log";

    public static Command Create()
    {
        var file = new Argument<string>("FILE") { Description = "the new cm.cfg" };
        var options = new ApplyOptions();
        var command = options.AddTo(new Command("apply", Explanation) { file }, mayCopy: true);
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var path = parsed.GetRequiredValue(file);
                return await RunAsync(
                    parsed.Terminal,
                    path,
                    ConfigFiles.Text(path),
                    options.Of(parsed),
                    client,
                    cancellationToken
                );
            }
        );
    }

    /// <summary>Checks the file, shows its consequences, asks for confirmation where needed, and applies it.</summary>
    /// <param name="path">Name of the file, for people.</param>
    public static async Task<int> RunAsync(
        Terminal terminal,
        string path,
        string file,
        ApplyOptions.Choices choices,
        ControlClient client,
        CancellationToken cancellationToken
    )
    {
        var (isDryRun, waits, asJson, isSure) = choices;
        var definition = Check(terminal, path, CmConfigReader.Read(file));
        var host = new LinuxHost();
        if (OcfCheck.WhyNotRun(definition, host) is { } whyNot)
            throw ControlException.Invalid(whyNot, "nothing was changed");
        var preview = await client.PreviewAsync(file, cancellationToken);
        var status = await client.StatusAsync(cancellationToken);
        var cluster = status.Cluster;
        CheckDaemon(file, definition, preview, cluster);
        var basis = choices.Basis;
        if (basis is not null)
            await basis.RequireAsync(client, cancellationToken);
        var onlyTells = isSure || isDryRun || basis is not null;
        Ask(terminal, preview.Dropped, onlyTells);
        var leftBehind = OnlyCopies.LeftBehind(definition, status);
        AskAboutData(terminal, leftBehind, onlyTells);
        // The forecast of a dry run has these sentences.
        if (!isDryRun)
            AskAboutData(terminal, preview.Waits, onlyTells);
        var files = choices.WithFiles ? await FileCopies.PlanAsync(client, file, cancellationToken) : FileCopies.None;
        var lacks = Lacks(terminal, choices, file, definition, status, files);
        Ask(terminal, [.. files.LeftOut, .. lacks], onlyTells);
        var uses = AssumedRows.Of(definition, host, preview.Uses);
        // Older releases do not know the option 'with', so nothing is added for them.
        var found = cluster.FeatureLevel >= FeatureLevel.Second ? FoundOptions.Of(definition, host, uses.Kept) : [];
        var text = FoundOptions.Add(file, found);
        var request = new ConfigApplyRequest(text, BasedOn: basis?.Index ?? 0);
        if (!asJson)
            ShowLines(terminal, choices, path, text);
        if (isDryRun && await files.CopyAsync(terminal, client, request, choices, cancellationToken) is { } code)
            return code;
        var others = await OtherDataWarnings.OfAsync(client, definition, file, cancellationToken);
        if (isDryRun)
            return ShowDryRun(terminal, await client.ForecastAsync(request, cancellationToken), others, asJson);
        foreach (var other in others)
            terminal.Complain($"drcm: warning: {other}");
        var plan = asJson ? null : await ShowPlanAsync(terminal, client, request, cancellationToken);
        // drcm node remove is the command that prepares, and has a warning of its own.
        if (choices.Prepare is null && plan is not { Refused.IsEmpty: false })
            AskAboutNodes(terminal, definition, status, onlyTells);
        if (basis is not null && !isSure)
        {
            if (plan is { Refused.IsEmpty: false })
                return OperatorAction.Foretell(terminal, plan, isJson: false);
            await ConfirmChangeAsync(terminal, choices, files, losesNothing: leftBehind.IsEmpty && others.IsEmpty);
            await basis.RequireAsync(client, cancellationToken);
        }
        AskAboutOutages(terminal, plan, preview, onlyTells);
        if (choices.Prepare is not null || (!isSure && !terminal.IsInputRedirected))
            await RecheckAsync(terminal, client, choices, definition, leftBehind, isSure, cancellationToken);
        if (await files.CopyAsync(terminal, client, request, choices, cancellationToken) is { } exit)
            return exit;
        var waiting = waits ? await Waiting.BeginAsync(client, request, cancellationToken) : null;
        var answer = await client.CommandAsync(request, cancellationToken);
        return waiting is null
            ? Report(answer)
            : await waiting.EndAsync(terminal, answer, asJson, Report, cancellationToken);

        int Report(CommandAnswer told) =>
            OperatorAction.Report(terminal, told, asJson, $"whether {path} is in force", "apply it again", () =>
                Print(terminal, basis?.Path ?? path, told, found, uses)
            );
    }

    /// <summary>What nodes lack for the file, or are not known to have.</summary>
    private static ImmutableArray<string> Lacks(
        Terminal terminal,
        ApplyOptions.Choices choices,
        string file,
        ClusterDefinition definition,
        ClusterStatus status,
        FileCopies files
    )
    {
        if (choices.Config is not { } config)
            return [];
        var directory = Path.GetDirectoryName(Path.GetFullPath(config))!;
        string[] here = [.. TravellingFiles.Named(definition, directory, isWitness: false).Where(File.Exists)];
        return
        [
            .. ClusterCheck.Lacks(config, file, status, files, terminal.Error).Select(lack => WithAdvice(lack, here)),
            .. ClusterCheck.Unproven(definition, status.Nodes),
        ];
    }

    /// <param name="copyable">The files that this host has, and that <c>--with-files</c> would copy.</param>
    internal static string WithAdvice(string lack, string[] copyable) =>
        lack.Contains(" is missing", StringComparison.Ordinal)
        && copyable.Any(path => lack.Contains($" {path} ", StringComparison.Ordinal))
            ? $"{lack}; --with-files copies it from this host"
            : lack;

    private static int ShowDryRun(
        Terminal terminal,
        ForecastAnswer forecast,
        ImmutableArray<string> warnings,
        bool asJson
    ) => OperatorAction.Foretell(terminal, forecast with { Notes = [.. forecast.Notes, .. warnings] }, asJson);

    private static async Task ConfirmChangeAsync(
        Terminal terminal,
        ApplyOptions.Choices choices,
        FileCopies files,
        bool losesNothing
    )
    {
        foreach (var line in files.Written(isPlan: true))
            await terminal.Error.WriteLineAsync(line);
        Confirmation.Ask(terminal, "this command", choices.Warning, "yes", "this change", "add --yes", losesNothing);
    }

    /// <summary>Asks for confirmation if something stops and does not start again.</summary>
    private static void AskAboutOutages(Terminal terminal, ForecastAnswer? plan, ConfigPreview preview, bool onlyTells)
    {
        var staysDown = plan is { Refused.IsEmpty: true } && plan.Outages.Any(o => o.LastsMs is null);
        if (staysDown && preview.Dropped.IsEmpty && !onlyTells && !terminal.IsInputRedirected)
            Confirmation.Ask(
                terminal,
                "config apply",
                "With this file, not everything that stops starts again.",
                "yes",
                "that it is to stay down",
                "",
                losesNothing: true
            );
    }

    /// <summary>Reads the status again, because a question may have been open for a long time. Then runs the command's
    /// preparation, and asks about further data that would be left behind.</summary>
    private static async Task RecheckAsync(
        Terminal terminal,
        ControlClient client,
        ApplyOptions.Choices choices,
        ClusterDefinition definition,
        ImmutableArray<string> leftBehind,
        bool isSure,
        CancellationToken cancellationToken
    )
    {
        var status = await client.StatusAsync(cancellationToken);
        if (choices.Prepare is { } prepare)
            await prepare(status);
        AskAboutData(terminal, OnlyCopies.LeftBehind(definition, status).RemoveRange(leftBehind), isSure);
    }

    /// <exception cref="ControlException">The daemon does not know something in the file. It would ignore that, and
    /// apply the rest.</exception>
    private static void CheckDaemon(
        string file,
        ClusterDefinition definition,
        ConfigPreview preview,
        ClusterLine cluster
    )
    {
        // Daemons without a preview know the second feature level if they report one.
        var known =
            preview.Level > 0 ? preview.Level
            : cluster.FeatureLevel > 0 ? FeatureLevel.Second
            : FeatureLevel.First;
        var missing = FeatureTable
            .Missing(FeatureTable.All, definition, known)
            .AddRange(CmConfigReader.Missing(file, known));
        if (missing.IsEmpty)
            return;
        var names = string.Join(", ", missing.Select(f => f.Name));
        throw ControlException.NeedsUpgrade(
            $"the daemon of {cluster.Node} ({cluster.Version}) is too old for {names}, nothing was changed",
            "upgrade drcm there; if it is upgraded, restart drcmd"
        );
    }

    /// <summary>Prints the lines that differ from the configuration in force, if this user can read its text.</summary>
    private static void ShowLines(Terminal terminal, ApplyOptions.Choices choices, string path, string text)
    {
        var former =
            choices.Basis is { } basis ? (basis.Text, basis.Index)
            : choices.Config is { } config && VersionFiles.Newest(config) is { } kept
                ? (kept.Text, Index: kept.Index.Value)
            : (Text: text, Index: 0);
        if (former.Text == text)
            return;
        DiffCommand.PrintLines(terminal, former.Text, $"configuration {former.Index}", text, path);
        terminal.Out.WriteLine();
    }

    /// <summary>Prints what will stop, start and move. A daemon of an earlier release cannot tell; the file is applied
    /// all the same.</summary>
    /// <returns>Null: there is no forecast.</returns>
    private static async Task<ForecastAnswer?> ShowPlanAsync(
        Terminal terminal,
        ControlClient client,
        ControlRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var plan = await client.ForecastAsync(request, cancellationToken);
            if (plan.Refused.IsEmpty && !plan.Steps.IsEmpty)
                terminal.Out.Write(terminal.Fit(ForecastPage.Of(plan with { Notes = [] })));
            return plan;
        }
        catch (ControlException)
        {
            // If there is no leader either, the command itself says so.
            return null;
        }
    }

    /// <exception cref="ControlException">The file has errors.</exception>
    private static ClusterDefinition Check(Terminal terminal, string path, CmConfigFile read)
    {
        var errors = 0;
        foreach (var finding in read.Diagnostics)
        {
            terminal.Complain(finding.Render(path));
            if (finding.Severity == Severity.Error)
                errors++;
        }
        return errors == 0
            ? read.Definition!
            : throw ControlException.Invalid(
                $"{path} has {(errors == 1 ? "1 error" : $"{errors} errors")}, nothing was changed",
                "correct the file and apply it again"
            );
    }

    /// <summary>Lists what will run nowhere. Asks for confirmation if there is a terminal.</summary>
    /// <exception cref="ControlException">The user did not confirm.</exception>
    private static void Ask(Terminal terminal, ImmutableArray<DroppedLine> dropped, bool isSure)
    {
        if (dropped.IsEmpty)
            return;
        var lines = dropped.Select(d =>
            $"  {d.Name}{(d.RunsOn.IsEmpty ? "" : $", now on {string.Join(", ", d.RunsOn)}")}: {d.Why}"
        );
        var list = $"With this file, no node runs these any more:\n{string.Join('\n', lines)}";
        Ask(terminal, list, "that they are to stop", isSure);
    }

    /// <summary>Lists what nodes lack for the file. Asks for confirmation if there is a terminal.</summary>
    /// <exception cref="ControlException">The user did not confirm.</exception>
    private static void Ask(Terminal terminal, ImmutableArray<string> lacks, bool isSure)
    {
        if (lacks.IsEmpty)
            return;
        var list =
            $"Not every node has what this file needs:\n{string.Join('\n', lacks.Select(l => $"  {l}"))}\n"
            + "The plan does not know that: a start that needs any of it will fail.";
        Ask(terminal, list, "that the file is to be applied all the same", isSure);
    }

    /// <summary>Warns of nodes that the file removes, and asks for confirmation. A join creates a version of the
    /// configuration, so undoing an edit could otherwise remove a node unnoticed.</summary>
    /// <exception cref="ControlException">The user did not confirm.</exception>
    private static void AskAboutNodes(Terminal terminal, ClusterDefinition next, ClusterStatus status, bool isSure)
    {
        string[] leaving = [.. status.Nodes.Select(n => n.Name).Except(next.Nodes.Select(n => n.Id.Value))];
        if (leaving is not [var first, .. var others])
            return;
        var leave = $"{string.Join(", ", leaving)} {(others is [] ? "leaves" : "leave")} the cluster";
        Ask(
            terminal,
            $"With this file, {leave}: what runs there is stopped, and drcm keeps running there without a say.\n"
                + $"To move the resources first and end the daemon, use drcm node remove {ShellWords.Quoted(first)}.",
            $"that {leave}",
            isSure
        );
    }

    private static void AskAboutData(Terminal terminal, ImmutableArray<string> leftBehind, bool isSure)
    {
        if (leftBehind.IsEmpty)
            return;
        Ask(
            terminal,
            string.Join('\n', leftBehind),
            "that the file is to be applied all the same",
            isSure,
            losesNothing: false
        );
    }

    private static void Ask(Terminal terminal, string warning, string agreed, bool isSure, bool losesNothing = true)
    {
        if (isSure || terminal.IsInputRedirected)
            terminal.Complain(warning);
        else
            Confirmation.Ask(terminal, "config apply", warning, "yes", agreed, "", losesNothing);
    }

    private static void Print(
        Terminal terminal,
        string path,
        CommandAnswer answer,
        ImmutableArray<FoundOption> found,
        AssumedRows uses
    )
    {
        terminal.Out.WriteLine($"{path} is in force as number {answer.Index}.");
        foreach (var line in answer.Lines)
            terminal.Say($"  {line}");
        if (answer.Lines.IsEmpty)
            terminal.Say("  no node, resource or timing has changed; every node has the new text now");
        foreach (var use in found)
            terminal.Out.WriteLine($"added to [CM_OPTIONS] on every node: {use.Row} ({use.Why})");
        foreach (var line in uses.Advice())
            terminal.Out.WriteLine(line);
        terminal.Out.WriteLine("drcm status shows how the nodes follow.");
    }
}
