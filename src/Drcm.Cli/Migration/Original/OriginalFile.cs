using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Migration.Original;

/// <summary>The text of cm.cfg, for output in the original's format. Rows and lists are unchanged, even if they are
/// wrong.</summary>
internal sealed class OriginalFile
{
    /// <summary>The kinds in the order in which the original lists them.</summary>
    public static readonly ImmutableArray<OriginalKind> Kinds =
    [
        new(ResourceKind.Cron, "crontabs", "crontab", "crons", "crontab", "crontab resouce"),
        new(
            ResourceKind.Ip,
            "floating IP addresses",
            "floating IP",
            "floating IP addr",
            "floating IP address",
            "IP address resouce"
        ),
        new(ResourceKind.Service, "services", "service", "service", "service", "service resouce"),
        new(
            ResourceKind.Application,
            "applications",
            "application",
            "application",
            "application",
            "application resouce"
        ),
        new(ResourceKind.Filesystem, "file systems", "file system", "file system", "file system", "filesystem resouce"),
    ];

    private readonly ImmutableArray<CmSection> _sections;

    public OriginalFile(string text)
    {
        _sections = CmConfigReader.Cut(text);
        Server = Pairs(_sections.Where(s => s.Name.Text == "CM_SERVER").SelectMany(s => s.Lines));
        Nodes = [.. _sections.Where(s => s.Name.Text == "CM_NODE").Select(s => Pairs(s.Lines))];
    }

    public IReadOnlyDictionary<string, string> Server { get; }

    public ImmutableArray<IReadOnlyDictionary<string, string>> Nodes { get; }

    public IEnumerable<OriginalRow> Rows(OriginalKind kind) =>
        _sections
            .Where(s => s.Name.Text == kind.Section)
            .SelectMany(s => s.Lines)
            .Select(line => new OriginalRow(kind, Unescaped(line.Raw), [.. line.Values().Select(v => v.Text)]));

    /// <summary>Nicknames of the rows without errors.</summary>
    public ImmutableArray<string> Nicknames(OriginalKind kind) =>
        [.. Rows(kind).Where(r => r.Fault is null).Select(r => r.Values[0])];

    /// <summary>A number in <c>[CM_SERVER]</c>. Text after the digits is ignored, as in <c>60;</c>.</summary>
    public string Number(string key, int otherwise) => Digits(Server.GetValueOrDefault(key, ""), otherwise);

    public static string Digits(string value, int otherwise)
    {
        var digits = new string([.. value.TakeWhile(char.IsAsciiDigit)]);
        return digits.Length > 0 ? digits : otherwise.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>True for a number other than 0, and for words that begin with t or y.</summary>
    public static bool IsTrue(string? value, bool otherwise) =>
        value?.Trim().ToLowerInvariant() switch
        {
            null or "" => otherwise,
            ['t' or 'y', ..] => true,
            var text => text.TrimEnd(';') is { } digits && digits.All(char.IsAsciiDigit) && digits.Any(d => d != '0'),
        };

    private static Dictionary<string, string> Pairs(IEnumerable<CmLine> lines)
    {
        var pairs = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in lines)
        {
            if (line.KeyAndValue() is not var (key, value))
                continue;
            pairs[
                key.Text is "ipaddr_check" or "ipapddrs_check" ? "ipaddrs_check"
                : key.Text == "logfile_name" ? "logfile"
                : key.Text
            ] = value.Text;
        }
        return pairs;
    }

    private static string Unescaped(string raw) => raw.Replace("\\#", "#", StringComparison.Ordinal);
}

/// <summary>The original's words for one kind of resource.</summary>
/// <param name="Plural">Printed after "Installing CM".</param>
/// <param name="Adding">Printed before a row.</param>
/// <param name="NodeWord">Printed before an entry of a node's list.</param>
/// <param name="ListWord">Printed for an entry that has no row.</param>
/// <param name="ScriptWord">Printed for a missing script, in the original's spelling.</param>
internal sealed record OriginalKind(
    ResourceKind Kind,
    string Plural,
    string Adding,
    string NodeWord,
    string ListWord,
    string ScriptWord
)
{
    public KindLayout Layout => KindLayout.Of(Kind);

    public string Section => Layout.Section;

    public string HomeKey => Layout.HomeKey;

    public string BackupKey => Layout.BackupKey;
}

/// <param name="Text">The row without its comment.</param>
internal sealed record OriginalRow(OriginalKind Kind, string Text, ImmutableArray<string> Values)
{
    /// <summary>The error message of the original; null: no error.</summary>
    public string? Fault
    {
        get
        {
            if (Values.Length < Kind.Layout.FieldsMin || Values.Length > Kind.Layout.Fields.Length)
                return $"ERROR - missing or extra values on line: {Text}";
            return
                Kind.Kind == ResourceKind.Application && Values[1].Split(':') is not [{ Length: > 0 }, { Length: > 0 }]
                ? $"ERROR - Bad user:group on line: {Text}"
                : null;
        }
    }

    /// <summary>The script without its own arguments; empty for an application.</summary>
    public string Script => Kind.Kind == ResourceKind.Application ? "" : Values[^1].Split(' ')[0];
}
