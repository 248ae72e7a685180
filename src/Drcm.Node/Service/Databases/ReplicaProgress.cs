using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Service.Databases;

/// <summary>What the report of a replica proves to a job. Role and delay prove nothing: the report may be from before
/// the job's action, and a replica keeps both while it has no primary.</summary>
internal static class ReplicaProgress
{
    /// <summary>Whether the replica receives WAL from the primary of that promotion.</summary>
    public static bool Streams(ReplicaReport? report, Promotion promotion) =>
        report is { Receipt: StreamState.Streaming } && report.Entry == promotion.At;

    /// <summary>Whether it has also replayed all WAL from before that promotion.</summary>
    public static bool HasReplayed(ReplicaReport? report, Promotion promotion) =>
        Streams(report, promotion) && report?.Replayed >= promotion.From.Position;
}
