using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.Linq;

namespace Drcm.StateMachine.Configuration.Model.Ocf;

/// <param name="Type"><c>string</c>, <c>integer</c>, <c>boolean</c>, or another word that the agent uses.</param>
/// <param name="Default">Empty if there is none.</param>
/// <param name="Short">One line.</param>
/// <param name="Long">Paragraphs, separated by empty lines.</param>
public sealed record OcfParameter(string Name, string Type, string Default, bool IsRequired, string Short, string Long);

/// <param name="Timeout">The shortest timeout that the agent advises; null if it advises none.</param>
public sealed record OcfAction(string Name, TimeSpan? Timeout);

/// <summary>What an agent reports about itself (<c>AGENT meta-data</c>).</summary>
/// <param name="Problem">Why there is no metadata; null if there is.</param>
public sealed partial record OcfMetadata(
    string Version,
    string Short,
    string Long,
    ImmutableArray<OcfParameter> Parameters,
    ImmutableArray<OcfAction> Actions,
    string? Problem = null
)
{
    /// <summary>An agent answers within this time, or counts as broken.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(10);

    private const string Root = "resource-agent";

    /// <summary>The largest agent of the package resource-agents prints 13 KB.</summary>
    private const int CharsMax = 1024 * 1024;

    private static readonly XmlReaderSettings Settings = new()
    {
        DtdProcessing = DtdProcessing.Ignore,
        XmlResolver = null,
        MaxCharactersInDocument = CharsMax,
    };

    /// <summary>Agents that can be promoted, but do all their work without it.</summary>
    private static readonly ImmutableArray<string> RunPlain = ["SAPInstance", "db2", "mysql", "pgsql", "redis"];

    public static OcfMetadata None(string problem) => new("", "", "", [], [], problem);

    /// <param name="exitCode">Null if the agent did not end within <see cref="Timeout"/>, or was not started.</param>
    /// <param name="output">What it printed; warnings may stand before and after the metadata.</param>
    public static OcfMetadata Read(int? exitCode, string output)
    {
        if (exitCode is null)
            return None($"did not print its metadata within {Timeout.TotalSeconds:0} s");
        var (begin, end) = (
            output.IndexOf($"<{Root}", StringComparison.Ordinal),
            output.LastIndexOf($"</{Root}>", StringComparison.Ordinal)
        );
        if (begin < 0 || end < begin)
            return None($"prints no metadata (exit {exitCode})");
        try
        {
            using var reader = XmlReader.Create(new StringReader(output[begin..(end + Root.Length + 3)]), Settings);
            return Read(XElement.Load(reader));
        }
        catch (XmlException e)
        {
            return None($"prints damaged metadata: {e.Message}");
        }
    }

    /// <summary>The timeout that the agent advises for an action; null if there is none.</summary>
    public TimeSpan? TimeoutOf(string action) => Actions.Where(a => a.Name == action).Max(a => a.Timeout);

    /// <summary>True if the agent works only when a cluster manager promotes one of several instances.</summary>
    /// <param name="type">The agent's type.</param>
    public bool NeedsPromotion(string type) => Actions.Any(a => a.Name == "promote") && !RunPlain.Contains(type);

    private static OcfMetadata Read(XElement agent) =>
        new(
            agent.Attribute("version")?.Value ?? Text(agent, "version"),
            Text(agent, "shortdesc"),
            Text(agent, "longdesc"),
            [
                .. from parameter in agent.Descendants("parameter")
                let content = parameter.Element("content")
                select new OcfParameter(
                    Name(parameter),
                    content?.Attribute("type")?.Value ?? "string",
                    content?.Attribute("default")?.Value ?? "",
                    parameter.Attribute("required")?.Value is "1" or "true",
                    Text(parameter, "shortdesc"),
                    Text(parameter, "longdesc")
                ),
            ],
            [
                .. agent
                    .Descendants("action")
                    .Select(a => new OcfAction(Name(a), Time(a.Attribute("timeout")?.Value ?? ""))),
            ]
        );

    private static string Name(XElement element) => element.Attribute("name")?.Value ?? "";

    /// <summary>Joins lines that were broken by hand. Only paragraphs and items of lists stay separate.</summary>
    private static string Text(XElement parent, string name)
    {
        var lines = string.Join('\n', (parent.Element(name)?.Value ?? "").Split('\n', StringSplitOptions.TrimEntries));
        return string.Join(
            "\n\n",
            lines
                .Split("\n\n", StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
                .Select(p => BrokenLine().Replace(p, " "))
        );
    }

    private static TimeSpan? Time(string text)
    {
        var digits = text.TakeWhile(char.IsAsciiDigit).Count();
        if (!int.TryParse(text[..digits], out var number) || number == 0)
            return null;
        return text[digits..].Trim() switch
        {
            "" or "s" or "sec" => TimeSpan.FromSeconds(number),
            "ms" or "msec" => TimeSpan.FromMilliseconds(number),
            "m" or "min" => TimeSpan.FromMinutes(number),
            "h" or "hr" => TimeSpan.FromHours(number),
            _ => null,
        };
    }

    [GeneratedRegex(@"\n(?![-*])", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex BrokenLine();
}
