using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Commands;

/// <summary>The nodes that an operator means by a nodename or by <c>site:NAME</c>. No nodename has a colon.</summary>
public static class NamedNodes
{
    public static bool IsSite(string word) => Sites.NameIn(word) is not null;

    /// <returns>Empty: the cluster has no such node or site.</returns>
    public static ImmutableArray<NodeId> Of(ClusterState state, string word)
    {
        ImmutableArray<NodeId> named = Sites.NameIn(word) is { } site ? SitesOf(state).NodesAt(site) : [new(word)];
        return [.. named.Where(state.Nodes.ContainsKey)];
    }

    public static Sites SitesOf(ClusterState state) =>
        state.Definition is { } definition ? Topology.Of(definition).Sites : Sites.None;

    /// <summary>An unknown word in an error message: <c>node n9</c> or <c>site olso</c>.</summary>
    public static string Described(string word) => Sites.NameIn(word) is { } site ? $"site {site}" : $"node {word}";

    /// <summary>The end of the error message about an unknown word.</summary>
    /// <param name="names">The other words that the command takes.</param>
    /// <param name="sites">Names of sites; null is left out.</param>
    public static string Remedy(string word, IEnumerable<string> names, IEnumerable<string?> sites)
    {
        string[] known = [.. sites.OfType<string>().Distinct(StringComparer.Ordinal).Select(s => Sites.Prefix + s)];
        if (IsSite(word))
            return known.Length == 0 ? "no node has the key site in cm.cfg" : Nearest.Remedy(word, known);
        return known.Contains(Sites.Prefix + word, StringComparer.Ordinal)
            ? Nearest.Remedy(Sites.Prefix + word, known)
            : Nearest.Remedy(word, [.. names]);
    }

    /// <summary>The answer to a command with an unknown word.</summary>
    internal static Refusal NotFound(ClusterState state, string word) =>
        new(
            RefusalCode.NotFound,
            IsSite(word) || !SitesOf(state).NodesAt(word).IsEmpty
                ? $"there is no {Described(word)}; {Remedy(word, [], SitesOf(state).Names)}"
                : $"{word} is not a node of this cluster; its nodes are {Words.List([.. state.Nodes.Keys])}"
        );
}
