using System.Text.Json;
using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Changing.Drills;

/// <summary><c>drcm drill</c>: rehearses a failover on the real cluster.</summary>
internal sealed class DrillCommand
{
    public const string Name = "drill";

    /// <summary>Each probe starts about ten processes a second.</summary>
    private const int ProbesMax = 32;

    /// <summary>A drill is no way to keep a node on standby.</summary>
    private static readonly TimeSpan TimeMax = TimeSpan.FromDays(1);

    private readonly Argument<string> _node = NodeCommand.NameOrSite();

    private readonly Option<string[]> _probe = new("--probe")
    {
        Description =
            "a shell command that succeeds while clients are served, such as 'curl -fsm 1 http://web/'. "
            + "It runs on this host, again and again. May be repeated",
        HelpName = "COMMAND",
    };

    private readonly Option<string> _hold = Time("--hold", "10s", "how long the resources stay on their backup nodes");

    private readonly Option<string> _grace = Time(
        "--grace",
        "30s",
        "how long a probe may fail after they have started"
    );

    private readonly Option<string> _timeout = Time(
        "--timeout",
        "10m",
        "limit for each direction. The standby ends then, even if drcm is killed"
    );

    private readonly Option<bool> _force = new("--force")
    {
        Description = "also if the cluster is degraded, or a resource has no backup node",
    };

    private readonly Option<bool> _yes = new("--yes") { Description = "do not ask" };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "change nothing; show the plan" };
    private readonly Option<bool> _json = CommonOptions.Json();

    public static Command Create()
    {
        var drill = new DrillCommand();
        return new Command(Name, "rehearse a failover: move the resources of a node away and back, and measure it")
        {
            drill._node,
            drill._probe,
            drill._hold,
            drill._grace,
            drill._timeout,
            drill._force,
            drill._yes,
            drill._dryRun,
            drill._json,
        }.Asking(drill.RunAsync);
    }

    private static Option<string> Time(string name, string usual, string description) =>
        new(name)
        {
            Description = description,
            HelpName = "TIME",
            DefaultValueFactory = _ => usual,
        };

    private async Task<int> RunAsync(ParseResult parsed, ControlClient client, CancellationToken cancellationToken)
    {
        var (options, isJson, isDry) = (OptionsOf(parsed), parsed.GetValue(_json), parsed.GetValue(_dryRun));
        var plan = await DrillPlan.MakeAsync(client, options, cancellationToken);
        var report = Planned(options, plan);
        if (report.Outcome == DrillOutcome.Planned && !isJson)
            DrillPage.PrintPlan(parsed.Terminal, report, options, parsed.Terminal.Out);
        if (report.Outcome == DrillOutcome.Planned && !isDry && !parsed.GetValue(_yes))
        {
            if (!parsed.Terminal.IsInputRedirected && (isJson || parsed.Terminal.IsOutputRedirected))
                DrillPage.PrintPlan(parsed.Terminal, report, options, parsed.Terminal.Error);
            plan = await ConfirmAsync(parsed.Terminal, client, options, plan, cancellationToken);
            report = Planned(options, plan);
        }
        var mayForce = report.Outcome == DrillOutcome.Refused && plan.Obstacles.IsEmpty;
        if (report.Outcome == DrillOutcome.Planned && !isDry)
            report = await DrillAsync(parsed.Terminal, client, options, plan, report);
        if (isJson)
            parsed.Terminal.Out.WriteLine(JsonSerializer.Serialize(report, DrillJson.Default.DrillReport));
        if (report.Outcome == DrillOutcome.Refused)
            DrillPage.PrintRefusal(report, mayForce, parsed.Terminal.Error);
        else if (!isJson && isDry)
            parsed.Terminal.Out.WriteLine("Nothing has changed.");
        else if (!isJson && report.Away is not null)
            DrillPage.PrintResult(report, parsed.Terminal.Out);
        return report.Outcome switch
        {
            DrillOutcome.Planned or DrillOutcome.Passed => ExitCodes.Success,
            DrillOutcome.Interrupted => ExitCodes.Interrupted,
            _ => plan.Before.Cluster.HasQuorum ? ExitCodes.Failed : ExitCodes.Unavailable,
        };
    }

    private static async Task<DrillReport> DrillAsync(
        Terminal terminal,
        ControlClient client,
        DrillOptions options,
        DrillPlan plan,
        DrillReport planned
    )
    {
        using var interruption = new Interruption();
        try
        {
            return await new Drill(client, options, plan, terminal.ComplainIfThere).RunAsync(
                planned,
                interruption.Token
            );
        }
        catch (OperationCanceledException) when (interruption.Token.IsCancellationRequested)
        {
            return planned with { Outcome = DrillOutcome.Interrupted };
        }
    }

    /// <returns>The plan after the answer: the operator may have taken a long time.</returns>
    private static async Task<DrillPlan> ConfirmAsync(
        Terminal terminal,
        ControlClient client,
        DrillOptions options,
        DrillPlan shown,
        CancellationToken cancellationToken
    )
    {
        Confirmation.Ask(
            terminal,
            Name,
            "This stops real resources.",
            options.Node,
            "the drill",
            "read the plan, then give --yes"
        );
        var plan = await DrillPlan.MakeAsync(client, options, cancellationToken);
        return plan.Forecast is null || plan.Moving.SequenceEqual(shown.Moving)
            ? plan
            : plan with
            {
                Obstacles = ["The plan has changed meanwhile; run the command again."],
            };
    }

    private static DrillReport Planned(DrillOptions options, DrillPlan plan)
    {
        var refusals = plan.Refusals(options.IsForced);
        return new DrillReport(
            options.Node,
            refusals.IsEmpty ? DrillOutcome.Planned : DrillOutcome.Refused,
            plan.Before.At,
            refusals,
            options.IsForced ? plan.Warnings : [],
            plan.Forecast
        );
    }

    private DrillOptions OptionsOf(ParseResult parsed)
    {
        var probes = parsed.GetValue(_probe) ?? [];
        if (probes.Length > ProbesMax)
            throw new ControlException($"more than {ProbesMax} probes", "join some in a script", ExitCodes.Usage);
        if (probes.Any(string.IsNullOrWhiteSpace))
            throw new ControlException("--probe is empty", "write a shell command in quotes", ExitCodes.Usage);
        return new DrillOptions(
            parsed.GetRequiredValue(_node),
            [.. probes],
            Span(parsed, _hold, mayBeZero: true),
            Span(parsed, _grace, mayBeZero: true),
            Span(parsed, _timeout, mayBeZero: false),
            parsed.GetValue(_force)
        );
    }

    private static TimeSpan Span(ParseResult parsed, Option<string> option, bool mayBeZero)
    {
        var text = parsed.GetRequiredValue(option);
        if (mayBeZero && text is ("0" or "0s"))
            return TimeSpan.Zero;
        return TimeReader.ReadSpan(text) is { } span && span <= TimeMax
            ? span
            : throw new ControlException(
                $"{option.Name} {text} is not a duration of at most a day",
                "write 30s, 5m or 1h",
                ExitCodes.Usage
            );
    }
}
