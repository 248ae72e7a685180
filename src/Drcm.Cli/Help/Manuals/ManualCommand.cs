namespace Drcm.Cli.Help.Manuals;

/// <summary><c>drcm manual</c>: prints the manual pages that are generated from the program. A package installs
/// them.</summary>
internal static class ManualCommand
{
    /// <param name="root">Called only when the page is requested, because the command tree is complete then.</param>
    public static Command Create(Func<RootCommand> root)
    {
        var command = new Command("manual", "print a manual page for man(1)") { Hidden = true };
        command.Add(Page("drcm", () => DrcmPage.Of(root())));
        command.Add(Page("cm.cfg", CmCfgPage.Text));
        return command;
    }

    private static Command Page(string name, Func<string> text)
    {
        var command = new Command(name);
        command.SetAction(parsed =>
        {
            parsed.Terminal.Out.Write(text());
            return ExitCodes.Success;
        });
        return command;
    }
}
