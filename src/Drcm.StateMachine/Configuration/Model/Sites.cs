using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>The sites of a cluster: sets of nodes that can fail together. A node without <c>site</c> is a site of its
/// own. Sites decide only among safe choices, so a wrong one costs availability, and never safety.</summary>
public sealed class Sites(IEnumerable<NodeDefinition> nodes)
{
    /// <summary>Marks a site where a command or an option takes nodes: <c>site:oslo</c>.</summary>
    public const string Prefix = "site:";

    private readonly NodeDefinition[] _nodes = [.. nodes.Where(node => node.Site.Length > 0)];

    public static Sites None { get; } = new([]);

    /// <summary>No node has the key.</summary>
    public bool IsEmpty => _nodes.Length == 0;

    /// <summary>The names, in the order of cm.cfg.</summary>
    public ImmutableArray<string> Names => [.. _nodes.Select(node => node.Site).Distinct(StringComparer.Ordinal)];

    public static bool IsName(string text) =>
        text is { Length: > 0 and <= CmLimits.NameLengthMax }
        && text.All(c => char.IsLetterOrDigit(c) || c is '.' or '-' or '_');

    /// <summary>The name in <c>site:NAME</c>; null for any other word.</summary>
    public static string? NameIn(string? word) =>
        word?.StartsWith(Prefix, StringComparison.Ordinal) == true ? word[Prefix.Length..] : null;

    /// <returns>Null: the node has no <c>site</c>.</returns>
    public string? Of(NodeId node) => Array.Find(_nodes, each => each.Id == node)?.Site;

    /// <summary>The nodes of a site, in the order of cm.cfg; empty if there is no such site.</summary>
    public ImmutableArray<NodeId> NodesAt(string site) =>
        [.. _nodes.Where(node => node.Site == site).Select(node => node.Id)];

    /// <summary>Whether the nodes can fail together. A node is together with itself.</summary>
    public bool AreTogether(NodeId one, NodeId other) => one == other || (Of(one) is { } site && site == Of(other));
}
