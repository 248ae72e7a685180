using System.Text.Json;
using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.Cli.Configuration;

/// <summary><c>drcm config show</c>: prints the effective configuration with all defaults.</summary>
internal static class ShowCommand
{
    public static Command Create()
    {
        var config = CommonOptions.Config();
        var json = CommonOptions.Json();
        var command = new Command("show", "print the effective configuration, every default written out")
        {
            config,
            json,
        };
        command.SetBody(parsed => Run(parsed.Terminal, parsed.GetRequiredValue(config), parsed.GetValue(json)));
        return command;
    }

    private static int Run(Terminal terminal, string path, bool asJson)
    {
        var file = ConfigFiles.Read(path);
        foreach (var finding in file.Diagnostics.Where(d => d.Severity == Severity.Error))
            terminal.Error.WriteLine(finding.Render(path));
        if (file.Definition is not { } definition)
            return ExitCodes.Failed;
        if (asJson)
        {
            var report = ShowReport.Of(path, definition, file.Local);
            terminal.Out.WriteLine(JsonSerializer.Serialize(report, ConfigJson.Default.ShowReport));
        }
        else
        {
            terminal.Out.WriteLine($"# {path} in effect; cluster digest {ConfigDigest.Of(definition)}");
            terminal.Out.Write(CanonicalText.Render(definition, file.Local));
        }
        return ExitCodes.Success;
    }
}
