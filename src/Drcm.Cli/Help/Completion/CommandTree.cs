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

        /// <summary>The options that its page describes. Those that select the daemon are described once.</summary>
        public IEnumerable<Option> OwnOptions => Options.Where(o => !SocketArguments.IsCommon(o));

        /// <summary>The command with the placeholders of its arguments.</summary>
        public string Usage => string.Join(' ', Command.Arguments.Select(Placeholder).Prepend(Path));

        private static string Placeholder(Argument argument) =>
            (argument.Arity.MinimumNumberOfValues == 0 ? $"[{argument.Name}]" : argument.Name)
            + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
    }

    public static Entry EntryOf(Command command) =>
        new(
            command.Parents.OfType<Command>().FirstOrDefault() is { } parent
                ? $"{EntryOf(parent).Path} {command.Name}"
                : "drcm",
            command
        );

    /// <summary>An option as help texts list it: <c>--lines, -n N</c>.</summary>
    public static string Term(Option option) => $"{string.Join(", ", Spellings(option))} {ValueName(option)}".TrimEnd();

    /// <summary>The description of an option, with its default value.</summary>
    public static string Meaning(Option option) =>
        option.HasDefaultValue && option.GetDefaultValue() is { } value and not (false or Array)
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{option.Description} (default {(value is true ? "true" : value)})"
            )
            : option.Description ?? "";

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
