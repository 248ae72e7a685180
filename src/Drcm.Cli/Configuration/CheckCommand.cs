using System.Text.Json;
using Drcm.Cli.Shell.Forecasts;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Cli.Configuration;

/// <summary><c>drcm config check</c>: prints every finding in the file and on this host, then a summary of the
/// cluster.</summary>
internal static class CheckCommand
{
    private const int LabelWidth = 14;

    public static Command Create()
    {
        var file = new Argument<string?>("FILE")
        {
            Description = "the file to check, in place of --config",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var config = CommonOptions.Config();
        var json = CommonOptions.Json();
        var node = new Option<string>("--node")
        {
            Description = "check as this node, whatever the hostname",
            HelpName = "NODENAME",
        };
        var cluster = new Option<bool>("--cluster")
        {
            Description =
                "also have every running node check its host, and the clocks, ports and packet sizes between the nodes",
        };
        var command = new Command("check", "report every problem of a configuration file, and its time budget")
        {
            file,
            config,
            node,
            cluster,
            json,
        };
        command.SetBody(
            (parsed, cancellationToken) =>
                RunAsync(
                    parsed.Terminal,
                    parsed.Connect,
                    PathOf(parsed, file, config),
                    parsed.GetValue(node),
                    parsed.GetValue(cluster),
                    parsed.GetValue(json),
                    cancellationToken
                )
        );
        return command;
    }

    private static string PathOf(ParseResult parsed, Argument<string?> file, Option<string> config) =>
        parsed.GetValue(file) switch
        {
            null => parsed.GetRequiredValue(config),
            ['-', ..] option => throw new ControlException(
                $"there is no option {option}",
                "see drcm config check --help",
                ExitCodes.Usage
            ),
            _ when parsed.GetResult(config) is { Implicit: false } => throw new ControlException(
                "config check takes one file",
                "give either FILE or --config",
                ExitCodes.Usage
            ),
            var path => path,
        };

    private static async Task<int> RunAsync(
        Terminal terminal,
        Connect connect,
        string path,
        string? node,
        bool asksNodes,
        bool asJson,
        CancellationToken cancellationToken
    )
    {
        var text = ConfigFiles.Text(path);
        var file = CmConfigReader.Read(text);
        var linux = new LinuxHost();
        linux.ShowUnits(file.Definition?.Resources.OfType<ServiceDefinition>().Select(s => s.ServiceName) ?? []);
        var here = node is null ? null : (NodeId?)new NodeId(node);
        var host = HostCheck.Check(file, Path.GetFullPath(path), here, linux);
        ImmutableArray<Diagnostic> findings =
        [
            .. Diagnostic.InOrder(file.Diagnostics.Concat(host).Concat(FoundOptions.Findings(file, linux))),
        ];
        if (file.Definition is not null && RequestSize.WhyTooLarge(text) is { } why)
            findings = findings.Add(Diagnostic.Warning(default, why, RequestSize.Remedy));
        here ??= HostCheck.OwnNode(file.Definition, linux)?.Id;
        var distances = new Distances(status: null);
        if (asksNodes && file.Definition is not null)
        {
            distances = await Distances.AskAsync(connect, file, cancellationToken);
            findings = findings.AddRange(ClusterCheck.Findings(path, here, findings)).AddRange(distances.Warnings);
        }
        ImmutableArray<FenceMeans> fencing = file.Definition is { } definition
            ? FenceCheck.Means(definition, here, linux)
            : [];
        if (asJson)
        {
            var report = CheckReport.Of(path, findings, file.Definition, fencing, linux);
            terminal.Out.WriteLine(JsonSerializer.Serialize(report, ConfigJson.Default.CheckReport));
        }
        else
            Print(terminal, path, findings, file.Definition, fencing, linux, distances);
        if (!asJson && file.Definition is { } read && here is { } own)
        {
            var daemon = connect(Path.Combine(file.Local.RunDir, ControlProtocol.SocketName));
            await SinglePath.AdviseAsync(terminal, read, own, linux, daemon, cancellationToken);
        }
        return ExitCodeOf(findings);
    }

    private static int ExitCodeOf(ImmutableArray<Diagnostic> findings) =>
        findings.Any(d => d.Severity == Severity.Error) ? ExitCodes.Failed
        : findings.IsEmpty ? ExitCodes.Success
        : ExitCodes.Warnings;

    private static void Print(
        Terminal terminal,
        string path,
        ImmutableArray<Diagnostic> findings,
        ClusterDefinition? definition,
        ImmutableArray<FenceMeans> fencing,
        LinuxHost host,
        Distances distances
    )
    {
        foreach (var finding in findings)
            terminal.Out.WriteLine(Coloured(terminal, finding, path));
        if (!findings.IsEmpty)
            terminal.Out.WriteLine();
        var errors = findings.Count(d => d.Severity == Severity.Error);
        terminal.Out.WriteLine(
            $"{terminal.Bold(path)}: {Count(errors, "error")}, {Count(findings.Length - errors, "warning")}"
        );
        if (definition is null)
        {
            terminal.Out.WriteLine("drcmd cannot start with this file.");
            return;
        }
        var summary = ConfigSummary.On(host, definition, fencing.All(f => f.EndsHost));
        var lacksArbitrator = distances.IgnoresGateways && Arbitrators.AreGateways(definition);
        if (lacksArbitrator)
            summary = summary with { Arbitrator = "" };
        var lines = summary.Lines().Concat(fencing.Select(f => ("fencing", f.Words)));
        if (!lacksArbitrator && Losses.Worst(definition, host) is { Length: > 0 } loss)
            lines = lines.Append(("worst loss", $"{loss} (drcm simulate --config {path} --each)"));
        if (!lacksArbitrator && Arbitrators.Words(definition, host) is { Length: > 0 } arbitrators)
            lines = lines.Append(("arbitrator", arbitrators));
        foreach (var (label, text) in lines.Concat(distances.Lines()))
        {
            // Escape sequences have no width, so they are added after the wrapping.
            var first = $"  {label.PadRight(LabelWidth)}";
            var wrapped = Wrapping.Fill(first, text, first.Length, terminal.Width);
            terminal.Out.WriteLine($"  {terminal.Bold(first[2..])}{wrapped[first.Length..]}");
        }
    }

    private static string Count(int number, string noun) => number == 1 ? $"1 {noun}" : $"{number} {noun}s";

    private static string Coloured(Terminal terminal, Diagnostic finding, string path)
    {
        var line =
            terminal.Width > 0 ? Wrapping.Fill("", finding.Render(path), 2, terminal.Width) : finding.Render(path);
        return finding.Severity == Severity.Error
            ? line.Replace(" error:", $" {terminal.Red("error")}:", StringComparison.Ordinal)
            : line.Replace(" warning:", $" {terminal.Yellow("warning")}:", StringComparison.Ordinal);
    }
}
