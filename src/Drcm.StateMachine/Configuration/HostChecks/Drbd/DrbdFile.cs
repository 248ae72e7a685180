using System.Xml;
using System.Xml.Linq;

namespace Drcm.StateMachine.Configuration.HostChecks.Drbd;

/// <summary>A DRBD resource as <c>drbdadm -d dump-xml</c> prints it. Without <c>-d</c>, the options of <c>common {
/// }</c> would be missing.</summary>
/// <param name="File">Its file, with the line of the resource.</param>
/// <param name="Hosts">Names of the hosts that have a copy, or vote without one.</param>
public sealed record DrbdFile(string Name, string File, ImmutableArray<string> Hosts)
{
    /// <summary>The handler that asks drcm.</summary>
    public const string Handler = "drcm drbd fence-peer";

    private const string End = "</resource>";

    private const int CharsMax = 1024 * 1024;

    private static readonly XmlReaderSettings Settings = new()
    {
        DtdProcessing = DtdProcessing.Ignore,
        XmlResolver = null,
        MaxCharactersInDocument = CharsMax,
    };

    private ImmutableSortedDictionary<string, string> _options = ImmutableSortedDictionary.Create<string, string>(
        StringComparer.Ordinal
    );

    /// <summary>Numbers of its devices.</summary>
    public ImmutableArray<int> Minors { get; private init; } = [];

    /// <summary>Its TCP ports.</summary>
    public ImmutableArray<int> Ports { get; private init; } = [];

    /// <summary>The address of each host for DRBD.</summary>
    public ImmutableArray<(string Host, string Address)> Addresses { get; private init; } = [];

    /// <summary>Hosts that only vote.</summary>
    public ImmutableArray<string> Diskless { get; private init; } = [];

    /// <summary>DRBD freezes the writes of a primary that has lost its peer, until drcm has the loss in its
    /// log.</summary>
    public bool AsksDrcm =>
        (Option("disk fencing") ?? Option("net fencing")) == "resource-and-stonith"
        && FencePeer.Contains(Handler, StringComparison.Ordinal);

    /// <summary>Only a majority of at least three hosts writes (DRBD 9). This proves as much as the handler.</summary>
    public bool HasQuorum =>
        Hosts.Length >= 3
        && Option("options quorum") is { } quorum
        && (
            quorum is "majority" or "all"
            || (int.TryParse(quorum, CultureInfo.InvariantCulture, out var votes) && 2 * votes > Hosts.Length)
        );

    /// <summary>The protocol as a capital. Only with C, the default, has the peer stored a write when it is
    /// acknowledged.</summary>
    public string Protocol => (Option("net protocol") ?? "C").ToUpperInvariant();

    /// <summary>DRBD would let a second host write beside an owner that is only believed dead.</summary>
    public bool AllowsTwoPrimaries => Option("net allow-two-primaries") is not (null or "no");

    /// <summary>The peer has every acknowledged write, unless the log calls its copy outdated.</summary>
    public bool IsGuarded => Protocol == "C" && !AllowsTwoPrimaries && (AsksDrcm || HasQuorum);

    /// <summary>The command in <c>fence-peer</c>; empty: there is none.</summary>
    public string FencePeer => Option("handlers fence-peer") ?? "";

    /// <summary>Value of an option by its section and name, for example <c>net protocol</c>; null: the resource does
    /// not set it.</summary>
    public string? Option(string name) => _options.GetValueOrDefault(name);

    /// <summary>The resource as <c>drbdadm</c> prints it, followed by its errors; empty without that program.</summary>
    public static string Shown(IHostFacts host, string resource) => host.Show("drbdadm", "-d", "dump-xml", resource);

    /// <param name="output">May have warnings before the XML.</param>
    /// <returns>Null: it is no resource.</returns>
    public static DrbdFile? Read(string output)
    {
        ArgumentNullException.ThrowIfNull(output);
        var (from, to) = (
            output.IndexOf("<resource ", StringComparison.Ordinal),
            output.IndexOf(End, StringComparison.Ordinal)
        );
        if (from < 0 || to < from)
            return null;
        try
        {
            using var reader = XmlReader.Create(new StringReader(output[from..(to + End.Length)]), Settings);
            return Read(XElement.Load(reader));
        }
        catch (XmlException)
        {
            return null;
        }
    }

    /// <summary>The first fault that <c>drbdadm</c> has found in its files, with file and line; null: it names
    /// none.</summary>
    public static string? FaultIn(string output)
    {
        ArgumentNullException.ThrowIfNull(output);
        var lines = output.Replace("\n\t", " ", StringComparison.Ordinal).Split('\n');
        return Array
            .Find(lines, line =>
                line.Split(':') is [_, var number, _, ..] && number.Length > 0 && number.All(char.IsAsciiDigit)
            )
            ?.Trim();
    }

    /// <summary>Reads the resources of the host, from <c>drbdadm dump-xml</c> without a name.</summary>
    public static IEnumerable<DrbdFile> ReadAll(string output) =>
        (output ?? "").Split(End).Select(part => Read(part + End)).OfType<DrbdFile>();

    /// <summary>Whether two names are those of one host. DRBD wants what <c>uname -n</c> prints, with or without its
    /// domain.</summary>
    public static bool AreSameHost(string one, string other) =>
        ShortName(one).Equals(ShortName(other), StringComparison.OrdinalIgnoreCase);

    private static string ShortName(string host) => host.Split('.')[0];

    private static DrbdFile Read(XElement resource) =>
        new(
            Text(resource, "name"),
            Text(resource, "conf-file-line"),
            [.. resource.Elements("host").Select(h => Text(h, "name"))]
        )
        {
            Minors = Numbers(resource, "device", "minor"),
            Ports = Numbers(resource, "address", "port"),
            Addresses =
            [
                .. resource
                    .Elements("host")
                    .SelectMany(h => h.Elements("address").Take(1).Select(a => (Text(h, "name"), a.Value.Trim()))),
            ],
            Diskless =
            [
                .. resource
                    .Elements("host")
                    .Where(h => h.Descendants("disk").Any() && h.Descendants("disk").All(d => d.Value.Trim() == "none"))
                    .Select(h => Text(h, "name")),
            ],
            _options = resource
                .Elements("section")
                .SelectMany(s =>
                    s.Elements("option")
                        .Select(o =>
                            (Name: $"{Text(s, "name")} {Text(o, "name")}", Value: o.Attribute("value")?.Value ?? "yes")
                        )
                )
                .DistinctBy(o => o.Name)
                .ToImmutableSortedDictionary(o => o.Name, o => o.Value, StringComparer.Ordinal),
        };

    private static ImmutableArray<int> Numbers(XElement resource, string element, string name) =>
        [
            .. resource
                .Descendants(element)
                .Select(e => int.TryParse(Text(e, name), CultureInfo.InvariantCulture, out var number) ? number : -1)
                .Where(n => n >= 0)
                .Distinct(),
        ];

    private static string Text(XElement element, string name) => element.Attribute(name)?.Value ?? "";
}
