using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Meters;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status.Building;

/// <summary>The nodes of a status: what the log says, and what their keep-alives add to that.</summary>
internal static class NodeLines
{
    /// <param name="digest">Of the configuration in force; null: there is none.</param>
    public static ImmutableArray<NodeLine> Of(DaemonFacts daemon, NodeSnapshot seen, string? digest) =>
        [
            .. daemon.Definition.Nodes.Select(node =>
                WithRoundTrip(WithReports(Node(daemon, seen, node, digest), seen), daemon, seen)
            ),
        ];

    /// <summary>Whether a node's own file equals the configuration in force; null: unknown.</summary>
    public static bool? Matches(string? inForce, string? own) => inForce is null || own is null ? null : own == inForce;

    public static double Milliseconds(TimeSpan time) => Math.Round(time.TotalMilliseconds, 1);

    /// <summary>The log lacks these facts while it cannot be written, and while no majority agrees on them.</summary>
    private static NodeLine WithReports(NodeLine line, NodeSnapshot seen)
    {
        var id = new NodeId(line.Name);
        if (seen.RecentReportOf(id) is { } report)
            line = WithDisk(line, report);
        if (seen.State.Level >= FeatureLevel.Sixth && seen.Heard.GetValueOrDefault(id) is { IsRestarting: true })
        {
            var trouble = $"its daemon has started {RestartMeter.Starts} times within a minute";
            line = line with { Trouble = line.Trouble ?? trouble, IsRestarting = true };
        }
        if (line.Status != NodeStatus.Up)
            return line;
        var expiredBy = seen.State.Voters.Where(voter =>
            seen.RecentReportOf(voter)
                ?.Expiries.Any(expiry => expiry.Node == id && expiry.Round >= seen.State.Nodes[id].Round) == true
        );
        return line with
        {
            SilentMs = seen.Silent.TryGetValue(id, out var silence) ? Milliseconds(silence) : null,
            ExpiredBy = [.. expiredBy.Select(voter => voter.Value)],
        };
    }

    private static NodeLine WithDisk(NodeLine line, NodeReport report)
    {
        var isHanging = report.Flushes?.Pace == DiskPace.Hanging;
        return line with
        {
            Trouble = report.AnyTrouble,
            IsTroubleOver = report.IsTroubleOver && !isHanging,
            FlushMs = report.Flushes?.Usual is { } usual ? Milliseconds(usual) : null,
            IsDiskSlow = report.Flushes?.Pace == DiskPace.Slow,
            IsDiskHanging = isHanging,
        };
    }

    private static NodeLine WithRoundTrip(NodeLine line, DaemonFacts daemon, NodeSnapshot seen)
    {
        if (seen.Links.FirstOrDefault(link => link.To.Value == line.Name)?.Least is not { } time)
            return line;
        line = line with { RoundTripMs = Milliseconds(time) };
        var (trip, timing) = (new RoundTrip(time), daemon.Definition.Timing);
        return daemon.LogTiming is { } used && !(trip.Fits(used) && trip.Fits(timing))
            ? line with
            {
                RoundTripRemedy = trip.Remedy(timing),
                IsTooFar = trip.IsTooLong(used),
            }
            : line;
    }

    private static NodeLine Node(DaemonFacts daemon, NodeSnapshot seen, NodeDefinition node, string? digest)
    {
        var state = seen.State.Nodes.GetValueOrDefault(node.Id);
        var isSelf = node.Id == daemon.Self;
        var heard = isSelf ? null : seen.Heard.GetValueOrDefault(node.Id);
        return new NodeLine(
            node.Id.Value,
            node.Hostname,
            node.KeepAliveAddresses[0],
            state?.Status ?? NodeStatus.Pending,
            state?.Standby ?? StandbyKind.None,
            node.IsActive,
            node.IsWitness,
            seen.State.Voters.IsEmpty ? node.IsVoter : seen.State.Voters.Contains(node.Id),
            state is null || state.Since == default ? null : state.Since,
            state?.Reason ?? "",
            state?.Incarnation.Value ?? 0,
            state?.Epoch.Value ?? 0,
            heard is null ? null : Milliseconds(heard.Ago),
            isSelf ? seen.State.Version.Value : heard?.Report.Applied.Value,
            Matches(digest, isSelf ? seen.OwnConfigDigest : heard?.Report.ConfigDigest)
        )
        {
            Version = isSelf ? daemon.ShortVersion : heard?.Report.Release,
            RunsOriginal =
                state?.OriginalSince is not null
                || (state?.Status != NodeStatus.Up && seen.Originals.Contains(node.Id)),
            IsTooOld = heard?.Report.Level < seen.State.Level,
            Site = node.Site.Length > 0 ? node.Site : null,
            ShallVote = node.IsVoter,
            Handover = state?.Handover ?? default,
            IsStranded = state?.IsStranded == true,
            DelaysFailback = state?.DelaysFailback == true,
            FailbackWaitsUntil = state?.FailbackWaitsUntil,
        };
    }
}
