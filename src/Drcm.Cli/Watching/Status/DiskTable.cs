using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Cli.Watching.Status;

/// <summary>The copies of DRBD resources in <c>drcm status</c>.</summary>
internal static class DiskTable
{
    public static TableModel Of(ClusterStatus status) =>
        new(
            ["DISK", "NODE", "ROLE", "COPY", "CONNECTION", "TAKES OVER", "WHY NOT"],
            [
                .. status.Disks.SelectMany(line =>
                    line.Copies.Select(
                        (copy, index) =>
                            (Cell[])
                                [
                                    index == 0 ? DiskSource.NameOf(line.Disk) : "",
                                    copy.Node,
                                    copy.State is null ? "-"
                                    : copy.IsPrimary ? "primary"
                                    : "secondary",
                                    State(copy),
                                    Connection(copy),
                                    TakesOver(line, copy),
                                    copy.WhyNot ?? (copy.Node == line.Owner ? null : line.WhyHeld) ?? "",
                                ]
                    )
                ),
            ]
        );

    private static Cell State(DiskCopyLine copy) =>
        copy switch
        {
            { State: null } => new Cell("-", Tone.Bad),
            { Synchronised: { } part } => new Cell($"{copy.State}, {part} %", Tone.Warn),
            { State: "UpToDate" } => new Cell(copy.State, Tone.Good),
            _ => new Cell(copy.State, Tone.Warn),
        };

    private static Cell Connection(DiskCopyLine copy) =>
        copy.Connection is { } word ? new Cell(word, word == "Connected" ? Tone.Good : Tone.Bad) : "-";

    private static Cell TakesOver(DiskLine line, DiskCopyLine copy) =>
        copy.Node == line.Owner ? "-"
        : copy.IsUncertain ? new Cell("unknown", Tone.Warn)
        : copy.WhyNot is not null ? new Cell("no", Tone.Bad)
        : line.WhyHeld is not null ? new Cell("not now", Tone.Warn)
        : new Cell("yes", Tone.Good);
}
