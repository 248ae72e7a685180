namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>Decides whether one node's copy of a directory may overwrite another: only if its history includes that of
/// the other copy. So a node that lacks the changes of an owner never overwrites them. Changes after the last complete
/// push are unknown.</summary>
/// <remarks>The receiver checks it before each push (rsync run). A history lists fencing tokens, one for each period in
/// which a node was the directory's active writer (its owner).</remarks>
public static class CopyRule
{
    /// <param name="source">History of the pushing node's copy, including its present token.</param>
    /// <param name="target">History of the receiving node's copy.</param>
    /// <returns>Null: the push is allowed. Otherwise the changes that only the other node has; the caller adds how to
    /// overwrite them.</returns>
    public static string? WhyNot(NodeId from, CopyLineage source, NodeId to, CopyLineage target)
    {
        ArgumentNullException.ThrowIfNull(source);
        ArgumentNullException.ThrowIfNull(target);
        if (target.Newest == LogIndex.None || source.Contains(target.Newest))
            return null;
        return target.Newest > source.Newest
            ? $"{to} has written as the owner since, and {from} lacks those changes"
            : $"{to} has changes that {from} lacks";
    }
}
