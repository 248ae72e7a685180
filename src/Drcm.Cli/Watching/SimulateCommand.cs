using System.Text.Json;
using Drcm.Cli.Configuration;
using Drcm.Cli.Shell.Forecasts;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.Status;
using Command = System.CommandLine.Command;

namespace Drcm.Cli.Watching;

/// <summary><c>drcm simulate</c>: what would happen if a node or resource failed, or a command were given. Nothing
/// changes, and no cluster is needed.</summary>
internal static class SimulateCommand
{
    private const string Explanation =
        "what would happen if nodes or resources fail, return or stand by, or another cm.cfg is applied. "
        + "Changes nothing. "
        + "Several options are played one after the other. Asks the running cluster, unless --config "
        + "or --state is given";

    private static readonly Option<string[]> Fail = Of(
        "--fail",
        "NODE|SITE|RESOURCE",
        "a node loses its power (n1,n2 or site:NAME: all at the same moment), "
            + "or a resource fails for good where it runs"
    );

    private static readonly Option<string[]> Return = Of("--return", "NODE|SITE", "a node or site:NAME boots again");

    private static readonly Option<string[]> Standby = Of("--standby", "NODE|SITE", "as drcm node standby");

    private static readonly Option<string[]> Apply = Of("--apply", "FILE", "as drcm config apply");

    public static Command Create()
    {
        var config = new Option<string?>("--config")
        {
            Description = "a cluster with this cm.cfg, in which everything runs at home",
            HelpName = "FILE",
        };
        var state = new Option<string?>("--state")
        {
            Description = "the cluster whose drcm report or drcm status --state wrote this file",
            HelpName = "FILE",
        };
        var each = new Option<bool>("--each") { Description = "for every node and site: what its loss would do" };
        var json = new Option<bool>("--json") { Description = "one JSON object for each step, one per line" };
        var command = new Command("simulate", Explanation) { Fail, Return, Standby, Apply, each, config, state, json };
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var cluster =
                    parsed.GetValue(config) is { } file
                        ? new Imagined(PredictedView.AfterStart(Definition(file)), RunTimes.None, DateTimeOffset.UtcNow)
                    : parsed.GetValue(state) is { } stored ? Read(stored)
                    : Warned(
                        parsed.Terminal,
                        await client.StateAsync(cancellationToken),
                        await client.StatusAsync(cancellationToken)
                    );
                if (cluster.State.Definition is null)
                    throw new ControlException(
                        "the cluster is not configured yet",
                        "name a file: --config",
                        ExitCodes.Failed
                    );
                var answers = parsed.GetValue(each)
                    ? [.. Losses.Of(cluster).Select(l => ($"if {l.Name} is lost", l.Answer))]
                    : Play(cluster, [.. Asked(parsed, cluster.State)]);
                if (answers.IsEmpty)
                    throw new ControlException(
                        "nothing to simulate",
                        "add --fail, --standby or --each",
                        ExitCodes.Usage
                    );
                Print(parsed.Terminal, answers, parsed.GetValue(json), parsed.GetValue(each));
                return ExitCodes.Success;
            },
            hasConfig: false
        );
    }

    private static Imagined Warned(Terminal terminal, StateFile state, ClusterStatus status)
    {
        foreach (var doubt in ForecastDoubts.OfLoss(status))
            terminal.Error.WriteLine($"warning: this forecast may be wrong, because {doubt}; see drcm status");
        return Of(state) with { LacksGateway = status.Cluster.Pair is { LacksRouter: true } };
    }

    private static Option<string[]> Of(string name, string value, string description) =>
        new(name)
        {
            Description = description,
            HelpName = value,
            AllowMultipleArgumentsPerToken = true,
        };

    private static ImmutableArray<(string What, ForecastAnswer Answer)> Play(
        Imagined cluster,
        ImmutableArray<(string What, WhatIf Happens)> asked
    )
    {
        var forecast = cluster.Begin();
        return [.. asked.Select(a => (a.What, ForecastAnswer.Of(forecast.After(a.Happens))))];
    }

    private static void Print(
        Terminal terminal,
        ImmutableArray<(string What, ForecastAnswer Answer)> answers,
        bool isJson,
        bool isShort
    )
    {
        foreach (var (what, answer) in answers)
        {
            if (isJson)
                terminal.Out.WriteLine(JsonSerializer.Serialize(answer, ControlJson.Default.ForecastAnswer));
            else if (isShort)
                terminal.Out.WriteLine($"{what}: {ForecastPage.Summary(answer)}");
            else
            {
                terminal.Out.WriteLine($"== {what}");
                foreach (var line in answer.Refused)
                    terminal.Out.WriteLine($"refused: {line}");
                terminal.Out.Write(terminal.Fit(ForecastPage.Of(answer)));
                terminal.Out.WriteLine();
            }
        }
    }

    /// <summary>What the options say, in the order in which they were typed.</summary>
    private static IEnumerable<(string What, WhatIf Happens)> Asked(ParseResult parsed, ClusterState now)
    {
        var option = "";
        foreach (var token in parsed.Tokens)
        {
            if (token.Type == System.CommandLine.Parsing.TokenType.Option)
                option = token.Value;
            else if (option == Fail.Name && token.Value.Contains(',', StringComparison.Ordinal))
                yield return Together(token.Value, now);
            else if (option == Fail.Name)
                yield return ($"if {token.Value} fails", Failing(token.Value, now));
            else if (option == Return.Name)
                yield return ($"if {token.Value} boots again", new WhatIf.NodesBack(Nodes(token.Value, now)));
            else if (option == Standby.Name)
                yield return ($"if {token.Value} stands by", StandingBy(token.Value, now));
            else if (option == Apply.Name)
                yield return (
                    $"if {token.Value} is applied",
                    new WhatIf.Commanded(new Configure(CanonicalText.Render(Definition(token.Value)), "applied"))
                );
        }
    }

    private static (string What, WhatIf Happens) Together(string list, ClusterState now)
    {
        var names = list.Split(',', StringSplitOptions.TrimEntries);
        if (names.Any(name => name.Length == 0))
            throw new ControlException($"'{list}' has an empty name", "write it as --fail n1,n2", ExitCodes.Usage);
        ImmutableArray<NodeId> nodes = [.. names.SelectMany(name => Nodes(name, now)).Distinct()];
        return ($"if {string.Join(" and ", nodes)} fail at the same moment", new WhatIf.NodesLost(nodes));
    }

    private static WhatIf Failing(string name, ClusterState now)
    {
        if (NamedNodes.IsSite(name) || now.Nodes.ContainsKey(new NodeId(name)))
            return new WhatIf.NodesLost(Nodes(name, now));
        var resources = now.Slots.Keys.Select(s => s.Resource).Distinct().ToArray();
        var named = resources.Where(r => r.ToString() == name || r.Nickname == name).ToArray();
        return named switch
        {
            [var one] => new WhatIf.ResourceBroken(one),
            [] => throw Unknown(
                $"node or resource {name}",
                name,
                [.. now.Nodes.Keys.Select(n => n.Value), .. resources.Select(r => r.ToString())],
                now
            ),
            _ => throw new ControlException(
                $"{name} is more than one resource",
                $"name one: {string.Join(", ", named)}",
                ExitCodes.Usage
            ),
        };
    }

    private static WhatIf.Commanded StandingBy(string name, ClusterState now) =>
        new(new SetStandby(Nodes(name, now) is [var only] ? only : new NodeId(name)));

    private static ImmutableArray<NodeId> Nodes(string name, ClusterState now) =>
        NamedNodes.Of(now, name) is [_, ..] nodes
            ? nodes
            : throw Unknown(NamedNodes.Described(name), name, [.. now.Nodes.Keys.Select(n => n.Value)], now);

    private static ControlException Unknown(string what, string name, ImmutableArray<string> known, ClusterState now) =>
        new($"there is no {what}", NamedNodes.Remedy(name, known, NamedNodes.SitesOf(now).Names), ExitCodes.Usage);

    private static ClusterDefinition Definition(string path)
    {
        var read = ConfigFiles.Read(path);
        if (read.Definition is { } definition && read.Diagnostics.All(d => d.Severity != Severity.Error))
            return definition;
        var errors = read.Diagnostics.Where(d => d.Severity == Severity.Error).Select(d => $"\n{d.Render(path)}");
        throw new ControlException($"{path} has errors:{string.Concat(errors)}", "", ExitCodes.Failed);
    }

    private static Imagined Read(string path)
    {
        try
        {
            using var file = new MemoryStream(LimitedFile.Bytes(path, 2 * ReportArchive.BytesMax));
            using var stream = ReportArchive.IsOne(file) ? StateIn(file) : file;
            return Of(JsonSerializer.Deserialize(stream, ControlJson.Default.StateFile) ?? throw new JsonException());
        }
        catch (JsonException)
        {
            throw new ControlException(
                $"{path} is no state of a cluster",
                "name an archive of drcm report, or a file that drcm status --state has written",
                ExitCodes.Failed
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ControlException($"{path} cannot be read: {e.Message}", "", ExitCodes.Failed);
        }
    }

    private static Stream StateIn(Stream archive)
    {
        var state = new MemoryStream();
        _ = ReportArchive.Copy(archive, ReportArchive.State, state)
            ?? throw new IOException("it has no state of a cluster; the README.txt of a report says why");
        state.Position = 0;
        return state;
    }

    private static Imagined Of(StateFile file)
    {
        if (file.Format > StateFile.NewestFormat)
            throw new ControlException(
                $"drcm {file.Release} wrote the state",
                "use the drcm of that release",
                ExitCodes.Failed
            );
        if (!file.HasSoundTimes())
            throw new ControlException(
                "the state is damaged: its times of starts and stops are wrong",
                "copy it again",
                ExitCodes.Failed
            );
        try
        {
            return new Imagined(file.ToState(), file.ToTimes(), file.At);
        }
        catch (StateSnapshotException e)
        {
            throw new ControlException(
                $"the state cannot be read: {e.Message}",
                $"use drcm {file.Release}, which wrote it",
                ExitCodes.Failed
            );
        }
    }
}
