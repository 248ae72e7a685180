namespace Drcm.StateMachine.Events.Databases;

/// <summary>The format of a copy's name, which its replica uses as <c>application_name</c>: the node's name, a unique
/// part, and perhaps <see cref="WithSlot"/>.</summary>
public static class ReplicaName
{
    /// <summary>The suffix for replicas that always stream through a replication slot of their own.</summary>
    public const string WithSlot = "_slot";

    private const int NodeCharsMax = 40;

    /// <summary>Whether the replica uses a replication slot, which allows one connection at a time. Without one, a
    /// broken connection may still count beside the new one, as if there were two replicas (rule 7).</summary>
    public static bool HasSlot(string copy) => copy.EndsWith(WithSlot, StringComparison.Ordinal);

    /// <summary>The prefix of the names of a node's copies. Eight letters and digits follow.</summary>
    public static string PrefixFor(NodeId node) =>
        $"{string.Concat(node.Value.Take(NodeCharsMax).Select(c => IsPlain(c) ? c : '_'))}_";

    /// <summary>Whether PostgreSQL takes the name as it is, in a list and as an <c>application_name</c>.</summary>
    public static bool IsPlain(string copy) => copy.All(IsPlain);

    private static bool IsPlain(char c) => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.';

    public static bool IsOn(NodeId node, string copy)
    {
        var (begin, end) = (PrefixFor(node), HasSlot(copy) ? copy.Length - WithSlot.Length : copy.Length);
        return copy.StartsWith(begin, StringComparison.Ordinal) && copy.LastIndexOf('_', end - 1) == begin.Length - 1;
    }
}
