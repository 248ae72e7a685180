namespace Drcm.StateMachine.Configuration.Stored;

/// <summary><see cref="ClusterDefinition.Rankings"/> in a canonical text: its last section, which cm.cfg does not have.
/// In the log, the section says that the cluster ranks by <c>nodes=</c>, even if it has no rows. Digests leave it out,
/// so that all releases compute the same digest for one file.</summary>
public static class StoredRanking
{
    internal const string Section = "CM_RANKING";

    private const string Header = $"\n[{Section}]\n";
    private const string Key = "backups";

    public static bool IsIn(string text) => text.Contains(Header, StringComparison.Ordinal);

    /// <summary>The text for a cluster that does not rank yet.</summary>
    public static string Without(string text) =>
        text.IndexOf(Header, StringComparison.Ordinal) is >= 0 and var place ? text[..place] : text;

    /// <summary>The text for a cluster that ranks.</summary>
    internal static string With(string text) => IsIn(text) ? text : text + Header;

    internal static IEnumerable<string[]> Rows(ClusterDefinition definition) =>
        definition.Rankings.Select(r => new[] { r.Key.ToString(), $"{Key}={string.Join(' ', r.Value)}" });

    /// <exception cref="StoredTextException">A row is damaged, or comes from a later release.</exception>
    internal static ImmutableSortedDictionary<ResourceId, ImmutableArray<NodeId>> Read(StoredSection section)
    {
        var rankings = ImmutableSortedDictionary.CreateBuilder<ResourceId, ImmutableArray<NodeId>>();
        foreach (var line in section.Lines)
        {
            if (
                line.Values() is not [var name, var value]
                || !ResourceId.TryParse(name, out var id)
                || value.Split('=', 2) is not [Key, var nodes]
            )
                throw line.Unknown("an unknown form of a ranking");
            rankings[id] = [.. nodes.Split(' ').Select(node => new NodeId(node)).Distinct()];
        }
        return rankings.ToImmutable();
    }
}
