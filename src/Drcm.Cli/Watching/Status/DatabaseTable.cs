using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Cli.Watching.Status;

/// <summary>The copies of replicated databases in <c>drcm status</c>: who is primary, and who could take
/// over.</summary>
internal static class DatabaseTable
{
    public static TableModel Of(ClusterStatus status) =>
        new(
            ["DATABASE", "NODE", "ROLE", "BEHIND", "DATA FROM", "TAKES OVER", "WHY NOT"],
            [
                .. status.Databases.SelectMany(line =>
                    line.Copies.Select(
                        (copy, index) =>
                            (Cell[])[index == 0 ? line.Database : "", copy.Node, .. Cells(status, line, copy)]
                    )
                ),
            ]
        );

    public static Cell Role(DatabaseLine line, CopyLine copy) =>
        copy switch
        {
            { SilentMs: not null } => new Cell("unknown", Tone.Bad),
            { Copied: { } part } => new Cell($"copying, {part} %", Tone.Warn),
            { Role: null } => new Cell("-", Tone.Bad),
            { Role: ReplicaRole.Primary } when copy.Node == line.Primary => new Cell("primary", Tone.Good),
            { Role: ReplicaRole.Primary } => new Cell("former primary", Tone.Bad),
            { Role: ReplicaRole.Promoting } => new Cell("becomes primary", Tone.Warn),
            { Role: ReplicaRole.Standby, IsRemote: true } => new Cell(
                "remote replica",
                copy.DelayMs <= line.RemoteDelayMs ? Tone.Good : Tone.Warn
            ),
            { Role: ReplicaRole.Standby } => new Cell("replica", copy.Note.Length == 0 ? Tone.Good : Tone.Warn),
            { Role: ReplicaRole.Down } => new Cell("stopped", Tone.Bad),
            { Role: var role } => new Cell($"{role}", Tone.Warn),
        };

    public static Cell Behind(CopyLine copy) => copy.Behind is { } bytes ? DatabaseFindings.Size(bytes) : "-";

    /// <summary>How old the data are that queries on a replica see.</summary>
    public static Cell Age(CopyLine copy) =>
        copy.DelayMs switch
        {
            null => "-",
            < 1000 => "now",
            { } delay => Ago(TimeSpan.FromMilliseconds(delay)),
        };

    public static Cell TakesOver(DatabaseLine line, CopyLine copy) =>
        copy.Node == line.Primary ? "-"
        : copy.IsRemote ? "no"
        : line.IsUncertain || copy.SilentMs is not null ? new Cell("unknown", Tone.Warn)
        : !line.Successors.Contains(copy.Node) ? new Cell("no", Tone.Bad)
        : line.WhyHeld is not null ? new Cell("not now", Tone.Warn)
        : copy.Note.Length > 0 ? new Cell("yes, but", Tone.Warn)
        : new Cell("yes", Tone.Good);

    public static string WhyNot(DatabaseLine line, CopyLine copy) =>
        copy.Note.Length == 0 && line.Successors.Contains(copy.Node) ? line.WhyHeld ?? "" : copy.Note;

    /// <summary>Without a quorum, a node knows only its own server: the others may have another primary.</summary>
    private static Cell[] Cells(ClusterStatus status, DatabaseLine line, CopyLine copy) =>
        status.Cluster.HasQuorum
            ? [Role(line, copy), Behind(copy), Age(copy), TakesOver(line, copy), WhyNot(line, copy)]
        : copy.Node == status.Cluster.Node ? [Role(line, copy), "-", "-", "-", copy.Note]
        : [new Cell("unknown", Tone.Warn), "-", "-", "-", ""];

    private static string Ago(TimeSpan time) =>
        time switch
        {
            { TotalMinutes: < 2 } => $"{(int)time.TotalSeconds} s ago",
            { TotalHours: < 2 } => $"{(int)time.TotalMinutes} min ago",
            _ => $"{(int)time.TotalHours} h ago",
        };
}
