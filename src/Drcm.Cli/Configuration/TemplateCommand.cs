using System.Text.Json;
using Drcm.StateMachine.Configuration.Describing;

namespace Drcm.Cli.Configuration;

/// <summary><c>drcm config template</c>: prints or writes a commented file to start from. It never overwrites a
/// file.</summary>
internal static class TemplateCommand
{
    public static Command Create()
    {
        var output = new Option<string>("--output")
        {
            Description = "write it there instead of printing it",
            HelpName = "FILE",
        };
        var json = CommonOptions.Json();
        var command = new Command("template", "print a commented configuration of two nodes to start from")
        {
            output,
            json,
        };
        command.SetBody(parsed => Run(parsed.Terminal, parsed.GetValue(output), parsed.GetValue(json)));
        return command;
    }

    private static int Run(Terminal terminal, string? output, bool asJson)
    {
        if (output is not null)
            ConfigFiles.Create(output, ConfigTemplate.Text);
        if (asJson)
            terminal.Out.WriteLine(
                JsonSerializer.Serialize(
                    new TemplateReport(output, ConfigTemplate.Text),
                    ConfigJson.Default.TemplateReport
                )
            );
        else if (output is null)
            terminal.Out.Write(ConfigTemplate.Text);
        else
            terminal.Out.WriteLine($"{output} written; edit it, then drcm config check --config {output}");
        return ExitCodes.Success;
    }
}

/// <param name="Output">Path of the written file; null: it was only printed.</param>
internal sealed record TemplateReport(string? Output, string Text);
