using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Loop;

/// <summary>Reports about DRBD on their way to the leader.</summary>
internal static class DiskReports
{
    public static ControlRequest Request(ReportDisk report) => new(
        ControlProtocol.Version, ControlProtocol.DiskReport, After: report.At.Value, Node: report.Node.Value, Resource: report.Slot.ToString(), Name: report.Disk,
        Type: $"{report.News}".ToLowerInvariant());

    /// <returns>Null: it is no report.</returns>
    public static ReportDisk? Read(ControlRequest request) =>
        request is { Name: { } disk, Node: { } node } && SlotId.TryParse(request.Resource ?? "", out var slot) && Enum.TryParse<DiskNews>(request.Type, ignoreCase: true, out var news)
            ? new ReportDisk(news, disk, new NodeId(node), slot, new LogIndex(request.After))
            : null;
}
