using System.Text.Json.Serialization;
using Drcm.StateMachine.Nodes;

namespace Drcm.StateMachine.Views.Status;

/// <summary>Keep-alives of one node to another that got no answer in about the last 30 s.</summary>
/// <param name="Percent">Their share over the worst path. Losses in both directions count.</param>
/// <param name="IsLasting">True if the losses are many, and keep coming.</param>
public sealed record LossLine(string From, string To, int Percent, bool IsLasting)
{
    /// <summary>An address in the network of that path; null if there is only one path.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Network { get; init; }

    /// <summary>What this node has measured, and what the others have reported to it.</summary>
    internal static ImmutableArray<LossLine> Of(NodeSnapshot seen) =>
        [
            .. from node in seen.View.Reports.Keys
            from loss in seen.RecentReportOf(node)?.Losses ?? []
            select new LossLine(node.Value, loss.To.Value, loss.Percent, loss.IsLasting)
            {
                Network = loss.Network.Length > 0 ? loss.Network : null,
            },
        ];

    /// <summary>The share between the answering node and another; null if it is not measured: only voters answer
    /// keep-alives.</summary>
    public static int? PercentWith(ClusterStatus status, NodeLine other)
    {
        var self = status.Cluster.Node;
        var isMeasured =
            status.Cluster.FeatureLevel >= FeatureLevel.Sixth
            && other.Name != self
            && (other.IsVoter || status.Nodes.Any(node => node.Name == self && node.IsVoter));
        return isMeasured
            ? status.Losses.Where(l => l.Has(self) && l.Has(other.Name)).Max(l => (int?)l.Percent) ?? 0
            : null;
    }

    internal bool Has(string node) => From == node || To == node;

    internal string Without(string node) => From == node ? To : From;
}
