using Drcm.StateMachine.Replicas.Databases.Takeovers;

namespace Drcm.StateMachine.Views.Status;

/// <summary>Removes from the lines of replicated data what rests on old reports, or on unreliable voters.</summary>
internal static class ReplicaDoubts
{
    private const string NoQuorum = "the other nodes would have no quorum";

    public static DatabaseLine Applied(DatabaseLine line, DatabaseOutlook seen, ClusterStatus status)
    {
        if (
            line.Primary is { } owner
            && status.Cluster.Pair is { LacksRouter: true }
            && !VoterMargin.HasQuorumWithout(status, owner)
        )
            line = line with { WhyHeld = line.WhyHeld ?? NoQuorum };
        var silent = SilentAmong(status, line.Copies.Select(copy => copy.Node));
        var primary = silent.Find(node => node.Name == seen.State?.Last.Node.Value);
        NodeLine[] unable = [.. silent, .. TroubledAmong(status, line.Successors)];
        var heard = seen with
        {
            View = seen.View with { Up = seen.View.Up.Except(unable.Select(node => new NodeId(node.Name))) },
        };
        var why = primary?.Doubt ?? VoterMargin.DoubtWithout(status, line.Primary);
        ImmutableArray<string> successors = why is null ? [.. heard.FailoverCandidates.Select(node => node.Value)] : [];
        why ??= unable.FirstOrDefault()?.Doubt;
        if (why is null)
            return line;
        // "If the primary fails now" would claim that a silent one still works.
        var isUncertain =
            line.Primary is not null && successors.IsEmpty && (line.WhyNoSuccessor is null || primary is not null);
        return line with
        {
            Successors = successors,
            IsUncertain = isUncertain,
            WhyNoSuccessor = isUncertain ? why : line.WhyNoSuccessor,
            Missing = heard.SmallestLagBytes,
            Copies = [.. line.Copies.Select(Aged)],
        };

        CopyLine Aged(CopyLine copy) =>
            silent.Find(node => node.Name == copy.Node) is { } own
                ? copy with
                {
                    SilentMs = own.SilentMs,
                    Behind = null,
                    DelayMs = null,
                    Note = own.Doubt!,
                }
                : copy with
                {
                    Behind = primary is null ? copy.Behind : null,
                    DelayMs = primary is null ? copy.DelayMs : null,
                    Note = isUncertain && copy.Node != line.Primary && copy.Note.Length == 0 ? why : copy.Note,
                };
    }

    public static DiskLine Applied(DiskLine line, ClusterStatus status)
    {
        var silent = SilentAmong(status, line.Copies.Select(copy => copy.Node));
        var why = silent.Find(node => node.Name == line.Owner)?.Doubt ?? VoterMargin.DoubtWithout(status, line.Owner);
        var isBlocked = why is null && line.Owner is { } owner && !VoterMargin.HasQuorumWithout(status, owner);
        return line with
        {
            Copies = [.. line.Copies.Select(Aged)],
            WhyHeld = line.WhyHeld ?? (isBlocked ? NoQuorum : null),
        };

        DiskCopyLine Aged(DiskCopyLine copy) =>
            silent.Find(node => node.Name == copy.Node) is { } own
                ? new DiskCopyLine(copy.Node, null, null, false, null, null, own.Doubt) { IsUncertain = true }
            : copy.Node != line.Owner
            && copy.WhyNot is null
            && (why ?? TroubledAmong(status, [copy.Node]).FirstOrDefault()?.Doubt) is { } doubt
                ? copy with
                {
                    WhyNot = doubt,
                    IsUncertain = true,
                }
            : copy;
    }

    private static List<NodeLine> SilentAmong(ClusterStatus status, IEnumerable<string> names) =>
        [.. status.Nodes.Where(node => node.SilentMs is not null && names.Contains(node.Name, StringComparer.Ordinal))];

    /// <summary>The nodes that cannot write their disk, and so take nothing over.</summary>
    private static IEnumerable<NodeLine> TroubledAmong(ClusterStatus status, IEnumerable<string> names) =>
        status.Nodes.Where(node => node.HasTrouble && names.Contains(node.Name, StringComparer.Ordinal));
}
