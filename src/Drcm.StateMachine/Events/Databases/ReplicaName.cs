namespace Drcm.StateMachine.Events.Databases;

/// <summary>What the name of a copy tells.</summary>
public static class ReplicaName
{
    /// <summary>Ends the names of copies that always receive through a replication slot of their own.</summary>
    public const string WithSlot = "_slot";

    private const int NodeCharsMax = 40;

    /// <summary>Whether the copy has at most one connection at a time. Otherwise, one that has broken may still count
    /// beside its successor, as if there were two copies (rule 7).</summary>
    public static bool HasSlot(string copy) => copy.EndsWith(WithSlot, StringComparison.Ordinal);

    /// <summary>How the names of a node's copies begin. Eight letters and digits follow.</summary>
    public static string BeginOn(NodeId node) =>
        $"{string.Concat(node.Value.Take(NodeCharsMax).Select(c => IsPlain(c) ? c : '_'))}_";

    /// <summary>Whether PostgreSQL takes the name as it is, in a list and as an <c>application_name</c>.</summary>
    public static bool IsPlain(string copy) => copy.All(IsPlain);

    private static bool IsPlain(char c) => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.';

    public static bool IsOn(NodeId node, string copy)
    {
        var (begin, end) = (BeginOn(node), HasSlot(copy) ? copy.Length - WithSlot.Length : copy.Length);
        return copy.StartsWith(begin, StringComparison.Ordinal) && copy.LastIndexOf('_', end - 1) == begin.Length - 1;
    }
}
