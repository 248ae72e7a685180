namespace Drcm.Cli.Help.Completion;

/// <summary>The commands for completions and the manual page. Each has its full name, in the order of its family.
/// Hidden commands are left out.</summary>
internal static class CommandTree
{
    /// <param name="Path">All words of the command, beginning with <c>drcm</c>.</param>
    internal sealed record Entry(string Path, Command Command)
    {
        public IEnumerable<Command> Subcommands => Command.Subcommands.Where(c => !c.Hidden);

        /// <summary>The options of the command, without <c>--help</c> and <c>--version</c>.</summary>
        public IEnumerable<Option> Options =>
            Command.Options.Where(o => !o.Hidden && o.Name is not ("--help" or "--version"));
    }

    public static IEnumerable<Entry> Of(RootCommand root) => Below(new Entry("drcm", root));

    /// <summary>Both spellings of an option, the long one first.</summary>
    public static IEnumerable<string> Spellings(Option option) =>
        option.Aliases.Prepend(option.Name).Distinct(StringComparer.Ordinal);

    /// <summary>Placeholder of the option's value in help texts; null: it has no value.</summary>
    public static string? ValueName(Option option) =>
        option.ValueType == typeof(bool) ? null : option.HelpName ?? "VALUE";

    private static IEnumerable<Entry> Below(Entry entry) =>
        entry.Subcommands.SelectMany(c => Below(new Entry($"{entry.Path} {c.Name}", c))).Prepend(entry);
}
