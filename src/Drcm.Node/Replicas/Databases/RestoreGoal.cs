using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Node.Replicas.Databases;

/// <summary>What a restore has to reach: a time, or the target in its options. It has no target if another tool has
/// restored the data.</summary>
/// <param name="Timeline">The timeline whose history has the target.</param>
internal sealed record RestoreGoal(DateTimeOffset? Time, RestoreOptions Options, int Timeline)
{
    /// <summary>The target, for a sentence; null: there is none.</summary>
    public string? Target =>
        Time is { } time ? TimeText.Exact(time)
        : Options.Lsn is { } lsn ? $"the WAL position {lsn}"
        : Options.Xid is { } xid ? $"the moment before transaction {xid}"
        : Options.Point is { } point ? $"the restore point '{point}'"
        : null;
}

/// <summary>The backup from which a restore starts.</summary>
/// <param name="Label">The backup's name in the repository.</param>
/// <param name="Repository">The number of that repository; null: the tool knows only one.</param>
internal sealed record ChosenBackup(string Label, long Bytes, int? Repository, RestoreGoal Goal)
{
    public string Name => Repository > 1 ? $"{Label} of repository {Repository}" : Label;
}

/// <summary>Restored data whose server is open, and whose databases are usable.</summary>
/// <param name="Findings">Sentences about what they contain, and what was checked.</param>
/// <param name="HowToInspect">A sentence with the command that shows their rows.</param>
internal sealed record OpenedData(ImmutableArray<string> Findings, string HowToInspect);
