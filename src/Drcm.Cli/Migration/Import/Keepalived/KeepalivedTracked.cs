namespace Drcm.Cli.Migration.Import.Keepalived;

/// <summary>A program, process, file or interface that an instance or a sync group tracks.</summary>
/// <param name="Block">The block that lists it, such as <c>track_script</c>.</param>
/// <param name="Lines">The lines that name it. Each file may have one.</param>
internal sealed record KeepalivedTracked(string Block, ImmutableArray<KeepalivedEntry> Lines)
{
    public const string Interface = "track_interface";

    private const string Reverse = "reverse";

    /// <summary>What keepalived accepts. Files may have greater weights, which mean the same.</summary>
    private const int WeightMax = 254;

    public static readonly ImmutableArray<string> Blocks = ["track_script", "track_process", "track_file", Interface];

    /// <summary>The blocks that say what it is, each with its file. An interface needs none.</summary>
    public required ImmutableArray<(
        KeepalivedEntry Entry,
        ImmutableArray<KeepalivedEntry> File
    )> Definitions { get; init; }

    public string Name => Lines[0].Name;

    /// <summary>What its failure does to the priority. 0: the node cannot have the address at all.</summary>
    public int Weight
    {
        get
        {
            var given = Lines[0].After("weight") ?? Default?.Value;
            if (int.TryParse(given, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var weight))
                return Math.Clamp(weight, -WeightMax, WeightMax);
            // The manual of keepalived names 1 for a process, too, but its source has 0.
            return Block == "track_file" ? 1 : 0;
        }
    }

    /// <summary>True if its failure is what the node needs.</summary>
    public bool IsReverse => (Lines[0].Words.Length > 1 ? Lines[0] : Default)?.Words.Contains(Reverse) == true;

    private KeepalivedEntry? Default => Definitions.Select(d => d.Entry.Find("weight")).FirstOrDefault();

    /// <summary>True for a block that says what the entries of <paramref name="block"/> are.</summary>
    public static bool IsDefinition(string name, string block) =>
        block switch
        {
            "track_script" => name == "vrrp_script",
            Interface => false,
            _ => name == block || name == $"vrrp_{block}",
        };
}
