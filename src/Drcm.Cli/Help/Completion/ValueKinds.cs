namespace Drcm.Cli.Help.Completion;

/// <summary>What a shell may offer where a value is expected.</summary>
/// <param name="Lists">Lists of <c>drcm completion</c>; <c>files</c> and <c>directories</c> are the shell's own.</param>
/// <param name="Words">Fixed words, separated by blanks.</param>
internal sealed record ValueKind(string Lists, string Words = "")
{
    /// <summary>A value that the shell cannot know: a number, a time, a reason.</summary>
    public static ValueKind Free { get; } = new("");

    public static ValueKind File { get; } = new("files");

    public static ValueKind Directory { get; } = new("directories");
}

/// <summary>Derives the kind of a value from its placeholder in the help text, and from its command.</summary>
internal static class ValueKinds
{
    public static ValueKind Of(Option option) =>
        (option.Name, CommandTree.ValueName(option)) switch
        {
            ("--resource", _) => new("resources"),
            ("--node", _) or (_, "NODE" or "NODES") => new("nodes"),
            ("--format", _) => new("", "table json csv"),
            (_, "FILE" or "PATH") => ValueKind.File,
            (_, "NODE|SITE") => new("places"),
            (_, "NODE|SITE|RESOURCE") => new("places resources"),
            (_, "DIR") => ValueKind.Directory,
            _ => ValueKind.Free,
        };

    /// <param name="path">All words of the argument's command.</param>
    public static ValueKind Of(string path, Argument argument) =>
        (path, argument.Name) switch
        {
            ("drcm sync run", "NAME") => new("replications"),
            ("drcm drbd init", "RESOURCE") => ValueKind.Free,
            ("drcm drbd accept-loss", "RESOURCE") => new("disks"),
            ("drcm alerts silence", "NAME") => new("nodes resources", "all"),
            ("drcm logs", "RESOURCE") => new("resources checks"),
            (_, "FILE" or "[NODENAME=]FILE" or "DRAFT" or "PATH") => ValueKind.File,
            (_, "NODE") => new("nodes"),
            (_, "NODE|SITE") => new("places"),
            (_, "RESOURCE") => new("resources"),
            (_, "NAME") => new("nodes resources"),
            (_, "NICKNAME") => new("databases"),
            (_, "AGENT") => new("agents"),
            _ => ValueKind.Free,
        };
}
