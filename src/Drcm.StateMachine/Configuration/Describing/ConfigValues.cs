using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Stored;
using KeyValues = System.Collections.Immutable.ImmutableSortedDictionary<
    string,
    System.Collections.Immutable.ImmutableArray<string>
>;

namespace Drcm.StateMachine.Configuration.Describing;

/// <summary>All keys with their values, spelt as in the <see cref="CanonicalText"/>, for programs. A key without a
/// value is left out.</summary>
public static class ConfigValues
{
    public static KeyValues Of(ClusterDefinition cluster) => Of(ClusterKeys.All, cluster);

    /// <summary>Of each node, without the secrets of its fence agent. Groups are listed, not their members.</summary>
    public static ImmutableArray<KeyValues> OfNodes(ClusterDefinition cluster) =>
        [.. GroupListing.Of(cluster).Nodes.Select(n => Of(NodeKeys.All, n with { Fence = n.Fence?.WithoutSecrets() }))];

    public static KeyValues Of(ResourceDefinition resource) => Of(OptionKeys.All, resource);

    private static KeyValues Of<TOwner>(IEnumerable<ConfigKey<TOwner>> keys, TOwner owner) =>
        keys.Select(k => KeyValuePair.Create(k.Name, k.Write(owner)))
            .Where(k => !k.Value.IsEmpty)
            .ToImmutableSortedDictionary(StringComparer.Ordinal);
}
