using System.Xml;

namespace Drcm.StateMachine.Configuration.Model.Fencing;

/// <summary>Result of asking a fence agent for its metadata (<c>AGENT -o metadata</c>).</summary>
/// <param name="Facts">Null if the agent cannot be used, because it is unknown whether the host still runs after its
/// <c>off</c>.</param>
/// <param name="Problem">What is wrong with the agent, for example <c>is not installed</c>; null if nothing is.</param>
/// <param name="Remedy">An instruction; empty without a problem.</param>
public sealed record AgentMetadata(AgentFacts? Facts, string? Problem, string Remedy)
{
    public static AgentMetadata Missing { get; } =
        new(null, "is missing", "install it on every node, or correct its name");

    public static AgentMetadata NotExecutable(string agent) =>
        new(null, "is not executable", $"chmod 755 {ShellWords.Quoted(agent)}");

    /// <summary>An agent answers within this time, or counts as broken. Interpreters that load the modules of a cloud
    /// provider take 2 to 3 s.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(10);

    public static ImmutableArray<string> Arguments { get; } = ["-o", "metadata"];

    /// <summary>The same action on stdin, for a program that reads its action only there. Without an action, it might
    /// fence.</summary>
    public const string Input = "action=metadata\n";

    private const string Root = "resource-agent";

    /// <summary>ClusterLabs' largest agent prints 19 KB.</summary>
    private const int CharsMax = 1024 * 1024;

    /// <summary>What Python, Perl and the shells print if they cannot load or continue a program.</summary>
    private static readonly ImmutableArray<string> InterpreterErrors =
    [
        "Traceback (most recent call last)",
        "SyntaxError",
        "IndentationError",
        "TabError",
        "syntax error",
        "compilation aborted",
        "No such file",
    ];

    private static readonly XmlReaderSettings Settings = new()
    {
        DtdProcessing = DtdProcessing.Prohibit,
        XmlResolver = null,
        MaxCharactersInDocument = CharsMax,
    };

    public static AgentMetadata NotStarted(string agent, string why) =>
        new(null, $"cannot be started: {why}", RemedyOf(agent));

    /// <param name="agent">Name or path.</param>
    /// <param name="exitCode">Null if the agent did not end within <see cref="Timeout"/>.</param>
    /// <param name="output">What it printed; warnings may stand before and after the metadata.</param>
    public static AgentMetadata Read(string agent, int? exitCode, string output)
    {
        var remedy = RemedyOf(agent);
        if (exitCode is null)
            return new(null, $"did not print its metadata within {Timeout.TotalSeconds:0} s", remedy);
        var begin = output.IndexOf($"<{Root}", StringComparison.Ordinal);
        if (begin < 0)
        {
            // A program of the site that follows the convention may ignore or refuse an action that it does not know.
            if (!CannotRun(exitCode.Value, output))
                return new(AgentFacts.Undeclared(agent), null, "");
            var last = output
                .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .LastOrDefault();
            return new(
                AgentFacts.Undeclared(agent),
                $"cannot run (exit {exitCode}{(last is null ? "" : $": {last}")})",
                remedy
            );
        }
        try
        {
            var end = output.LastIndexOf($"</{Root}>", StringComparison.Ordinal);
            using var reader = XmlReader.Create(
                new StringReader(end < begin ? output[begin..] : output[begin..(end + Root.Length + 3)]),
                Settings
            );
            return Read(agent, reader) is { } facts
                ? new(facts, null, "")
                : new(null, "has neither off nor reboot among its actions", "choose an agent that fences");
        }
        catch (XmlException e)
        {
            return new(null, $"prints damaged metadata: {e.Message}", remedy);
        }
    }

    /// <summary>Exit codes 126 to 192 mean that a command is missing, or that a signal has ended the agent.
    /// Interpreters exit with 1 or 2, as a refusal does, so only their messages show a broken agent. Python's
    /// <c>KeyError</c> is no fault, because the question has none of the agent's options.</summary>
    private static bool CannotRun(int exitCode, string output) =>
        exitCode is >= 126 and <= 192
        || (
            exitCode != 0
            && InterpreterErrors.Any(error => output.Contains(error, StringComparison.OrdinalIgnoreCase))
            && !output.Contains("\nKeyError: ", StringComparison.Ordinal)
        );

    private static string RemedyOf(string agent) => $"run {agent} -o metadata by hand, and install what it needs";

    /// <returns>Null if the agent cannot fence.</returns>
    private static AgentFacts? Read(string agent, XmlReader reader)
    {
        var actions = ImmutableSortedSet.CreateBuilder<string>(StringComparer.Ordinal);
        var defaults = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var (parameter, isUnfenced) = ("", false);
        while (reader.Read())
        {
            if (reader.NodeType != XmlNodeType.Element)
                continue;
            switch (reader.Name)
            {
                case "parameter":
                    parameter = Name(reader);
                    break;
                case "content" when reader.GetAttribute("default") is { } value:
                    defaults[parameter] = value;
                    break;
                case "action":
                    actions.Add(Name(reader));
                    isUnfenced |= Name(reader) == "on" && reader.GetAttribute("automatic") == "1";
                    break;
            }
        }
        if (!actions.Contains("off") && !actions.Contains("reboot"))
            return null;
        // By the convention, an agent that cuts a node off its storage must not have a reboot.
        var isFabric = isUnfenced || (actions.Contains("on") && !actions.Contains("reboot"));
        return new AgentFacts(
            AgentFacts.ReachOf(agent, isFabric ? FenceReach.Storage : FenceReach.Power),
            actions.ToImmutable(),
            defaults.ToImmutable()
        );
    }

    private static string Name(XmlReader reader) => (reader.GetAttribute("name") ?? "").Replace('-', '_');
}
