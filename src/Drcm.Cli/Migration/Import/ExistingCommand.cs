using System.Text.Json;
using Drcm.Cli.Configuration;
using Drcm.Cli.Migration.Import.Common;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.HostChecks;

namespace Drcm.Cli.Migration.Import;

/// <summary><c>drcm import drcm</c>: checks the <c>/etc/drcm</c> of the original, and reports what changes. It writes
/// nothing, because drcm uses the directory as it is.</summary>
internal static class ExistingCommand
{
    public static Command Create()
    {
        var directory = new Option<string>("--dir")
        {
            Description = "the directory of the original",
            HelpName = "DIR",
            DefaultValueFactory = _ => "/etc/drcm",
        };
        var json = CommonOptions.Json();
        var command = new Command(
            "drcm",
            "check an existing /etc/drcm of the original, and say what changes; writes nothing"
        )
        {
            directory,
            json,
        };
        command.SetBody(parsed =>
            Run(parsed.Terminal, Path.GetFullPath(parsed.GetRequiredValue(directory)), parsed.GetValue(json))
        );
        return command;
    }

    private static int Run(Terminal terminal, string directory, bool asJson)
    {
        var path = $"{directory}/cm.cfg";
        if (!ConfigFiles.TryRead(path, out var file, out var problem))
            throw new ControlException(problem, "", ExitCodes.Failed);
        var host = new LinuxHost();
        var findings = file
            .Diagnostics.Concat(HostCheck.Check(file, path, node: null, host))
            .OrderBy(d => d.Line)
            .ThenBy(d => d.Column)
            .ToList();
        var tree = new ExistingTree(directory, LimitedFile.Config(path), file, host);
        var report = new ExistingReport(
            directory,
            findings.All(d => d.Severity != Severity.Error),
            [.. tree.Keeps()],
            [.. tree.Changes()],
            [.. findings.Select(d => d.Render(path))]
        );
        if (asJson)
        {
            terminal.Out.WriteLine(JsonSerializer.Serialize(report, ImportJson.Default.ExistingReport));
        }
        else
        {
            foreach (var line in report.Keeps)
                terminal.Out.WriteLine($"as before: {line}");
            foreach (var line in report.Changes)
                terminal.Out.WriteLine($"changes: {line}");
            foreach (var finding in report.Findings)
                terminal.Out.WriteLine(finding);
        }
        return !report.Ok ? ExitCodes.Failed
            : findings.Count > 0 ? ExitCodes.Usage
            : ExitCodes.Success;
    }
}
