namespace Drcm.StateMachine.Nodes;

/// <summary>Trouble of this node: it cannot write its disk, so it cannot keep promises, and other nodes have to run its
/// slots.</summary>
internal sealed class OwnTrouble(NodeCoreOptions options, INodeEffects effects)
{
    /// <summary>How long a problem must last before it causes a handover: a write that fails once is only tried
    /// again.</summary>
    private static readonly TimeSpan LastsMin = TimeSpan.FromSeconds(1);

    private TimeSpan? _since;
    private TimeSpan _seenAt;

    /// <summary>The trouble as a clause for people; null: none.</summary>
    public string? What { get; private set; }

    /// <summary>The disk works again, and the node only waits to see whether that lasts.</summary>
    public bool IsOver { get; private set; }

    private string Memory => $"{options.TroubleMemory.TotalSeconds:0} s";

    /// <param name="isNeeded">A slot runs nowhere, so the node does not wait to see whether its disk lasts.</param>
    /// <returns>True: <see cref="What"/> has changed.</returns>
    public bool Follow(TimeSpan now, string? what, bool isNeeded) =>
        what is null ? Works(now, isNeeded) : Fails(now, what);

    private bool Fails(TimeSpan now, string what)
    {
        _since ??= now;
        _seenAt = now;
        var isNew = What is null;
        if (isNew ? now - _since < LastsMin : !IsOver)
            return false;
        (What, IsOver) = (what.Length <= Limits.DetailCharsMax ? what : what[..Limits.DetailCharsMax], false);
        if (isNew)
        {
            effects.Note(
                $"trouble of this node: {What}; it asks other nodes to run its resources until that has "
                    + $"been over for {Memory}"
            );
        }
        return true;
    }

    private bool Works(TimeSpan now, bool isNeeded)
    {
        _since = null;
        var isRemembered = !isNeeded && now - _seenAt < options.TroubleMemory;
        if (What is null || (IsOver && isRemembered))
            return false;
        IsOver = isRemembered;
        What = isRemembered ? $"its disk works again after a write error in the last {Memory}" : null;
        if (!isRemembered)
            effects.Note("the trouble of this node has ended");
        return true;
    }
}
