using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>A node's report about its data, on the way to the leader. One of the parts is set.</summary>
public sealed record DataReport(
    SetAsideData? SetAside = null,
    RemovedData? Removed = null,
    ReplacedPath? Replaced = null
)
{
    /// <returns>Null: the report is empty, or a path does not fit into an event.</returns>
    public Command? CommandOf(NodeId node) =>
        this switch
        {
            { SetAside: { Path.Length: <= SetAsideData.PathCharsMax, Bytes: >= 0 } d } => new ReportSetAside(
                node,
                d with
                {
                    Subject = Words.Clip(d.Subject),
                    Reason = Words.Clip(d.Reason),
                }
            ),
            { Removed: { Path.Length: <= SetAsideData.PathCharsMax } d } => new ReportRemoved(node, d.Path, d.How),
            { Replaced: { } d } => new ReportReplaced(
                node,
                Words.Clip(d.Subject),
                Words.Clip(d.Path, SetAsideData.PathCharsMax),
                d.Ground,
                d.Why
            ),
            _ => null,
        };
}

/// <summary>The values of <see cref="ReportRemoved"/>.</summary>
public sealed record RemovedData(string Path, string How);

/// <summary>The values of <see cref="ReportReplaced"/>.</summary>
public sealed record ReplacedPath(string Subject, string Path, ReplacementGround Ground, string Why);
