using DiffPlex.Renderer;
using Drcm.Node.Host.Files;

namespace Drcm.Cli.Configuration;

/// <summary><c>drcm config diff</c>: compares two configurations, by what they mean and by their text. Secrets are
/// hidden.</summary>
internal static class DiffCommand
{
    public static Command Create()
    {
        var from = VersionFiles.Number("FROM", "index of a version; default: the one in force");
        var to = VersionFiles.Number(
            "TO",
            "index of another version; default: the one in force, or without FROM this node's cm.cfg"
        );
        var config = CommonOptions.Config();
        var command = new Command(
            "diff",
            "compare two configurations of the cluster, or the one in force with this node's cm.cfg"
        )
        {
            from,
            to,
            config,
        };
        command.SetBody(parsed =>
            Run(parsed.Terminal, parsed.GetValue(from), parsed.GetValue(to), parsed.GetRequiredValue(config))
        );
        return command;
    }

    /// <summary>Prints the lines in which two different texts differ, as <c>diff -u</c> does.</summary>
    public static void PrintLines(
        Terminal terminal,
        string former,
        string formerName,
        string present,
        string presentName
    )
    {
        (former, present) = (Secrets.Shown(former), Secrets.Shown(present));
        var lines =
            former == present
                ? "The texts differ only in secrets, which are not shown."
                : UnidiffRenderer.GenerateUnidiff(former, present, formerName, presentName);
        foreach (var line in lines.TrimEnd().Split('\n'))
            terminal.Out.WriteLine(line.TrimEnd('\r'));
    }

    /// <returns>As diff(1): 1 if they differ.</returns>
    private static int Run(Terminal terminal, string? from, string? to, string config)
    {
        var versions = VersionFiles.Read(config);
        var (former, formerName) = TextOf(versions, from);
        var (present, presentName) = from is null ? (LimitedFile.Config(config), config) : TextOf(versions, to);
        if (former == present)
        {
            terminal.Out.WriteLine($"{formerName} and {presentName} are the same");
            return ExitCodes.Success;
        }
        var changes = VersionFiles.Changes(former, present);
        terminal.Out.WriteLine(changes.IsEmpty ? "Both have the same effect." : "What changes:");
        foreach (var change in changes)
            terminal.Out.WriteLine($"  {change}");
        terminal.Out.WriteLine();
        PrintLines(terminal, former, formerName, present, presentName);
        if (from is null)
        {
            terminal.Out.WriteLine();
            terminal.Out.WriteLine(
                $"'drcm config apply {config}' brings this file into force; 'drcm config restore' replaces it with "
                    + "the one in force."
            );
        }
        return ExitCodes.Failed;
    }

    private static (string Text, string Name) TextOf(ImmutableArray<ConfigurationVersion> versions, string? number)
    {
        var version = number is null ? versions[0] : VersionFiles.Find(versions, number);
        return (version.Text, $"configuration {version.Index}");
    }
}
