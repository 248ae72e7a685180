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

    /// <returns>True: the trouble has begun or ended.</returns>
    public bool Follow(TimeSpan now, string? what)
    {
        if (what is not null)
        {
            _since ??= now;
            _seenAt = now;
            if (What is not null || now - _since < LastsMin)
                return false;
            What = what.Length <= Limits.DetailCharsMax ? what : what[..Limits.DetailCharsMax];
            effects.Note(
                $"trouble of this node: {What}; it asks other nodes to run its resources until that has "
                    + $"been over for {options.TroubleMemory.TotalSeconds:0} s"
            );
            return true;
        }
        if (What is null)
            _since = null;
        if (What is null || now - _seenAt < options.TroubleMemory)
            return false;
        What = null;
        _since = null;
        effects.Note("the trouble of this node has ended");
        return true;
    }
}
