using System.Runtime.CompilerServices;

namespace Drcm.Consensus.Entries;

/// <summary>An append whose outcome is not known yet.</summary>
internal sealed class Proposal(Guid id)
{
    private volatile bool _isWritten;
    private volatile StrongBox<AppendOutcome>? _outcome;

    public Guid Id { get; } = id;

    /// <summary>Set when the entry is in the log. From then on it may commit, even if the caller gets an
    /// error.</summary>
    public bool IsWritten
    {
        get => _isWritten;
        set => _isWritten = value;
    }

    /// <summary>Null until this member has applied the entry.</summary>
    public AppendOutcome? Outcome => _outcome?.Value;

    public void Complete(AppendOutcome outcome) => _outcome = new(outcome);
}
