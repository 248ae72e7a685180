namespace Drcm.Cli.Help.Completion;

/// <summary>What a shell may offer where a value is expected.</summary>
internal enum ValueKind
{
    /// <summary>A value that the shell cannot know: a number, a time, a reason.</summary>
    Free,
    File,
    Directory,
    Node,
    Resource,
    NodeOrResource,
    NodeOrSite,
    Agent,
}

/// <summary>Derives the kind of a value from its placeholder in the help text. There are few placeholders, and each has
/// one meaning.</summary>
internal static class ValueKinds
{
    public static ValueKind Of(Option option) =>
        (option.Name, CommandTree.ValueName(option)) switch
        {
            ("--resource", _) => ValueKind.Resource,
            ("--node", _) => ValueKind.Node,
            (_, "FILE" or "PATH") => ValueKind.File,
            (_, "NODE|SITE" or "NODE|SITE|RESOURCE") => ValueKind.NodeOrSite,
            (_, "DIR") => ValueKind.Directory,
            _ => ValueKind.Free,
        };

    public static ValueKind Of(Argument argument) =>
        argument.Name switch
        {
            "FILE" => ValueKind.File,
            "NODE" => ValueKind.Node,
            "NODE|SITE" => ValueKind.NodeOrSite,
            "RESOURCE" => ValueKind.Resource,
            "NAME" => ValueKind.NodeOrResource,
            "AGENT" => ValueKind.Agent,
            _ => ValueKind.Free,
        };

    /// <summary>Kind of an argument, by its position in the command line.</summary>
    public static ValueKind At(Command command, int place) =>
        place < command.Arguments.Count ? Of(command.Arguments[place]) : ValueKind.Free;

    /// <summary>Name of a kind in the scripts.</summary>
    public static string Word(ValueKind kind) =>
        kind switch
        {
            ValueKind.File => "files",
            ValueKind.Directory => "directories",
            ValueKind.Node => "nodes",
            ValueKind.Resource => "resources",
            ValueKind.NodeOrResource => "names",
            ValueKind.NodeOrSite => "places",
            ValueKind.Agent => "agents",
            _ => "nothing",
        };
}
