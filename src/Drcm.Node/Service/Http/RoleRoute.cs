using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Http;

/// <summary><c>/KIND/NICKNAME/primary</c> and <c>/KIND/NICKNAME/standby</c>: a load balancer asks whether to send
/// clients of a database to this node.</summary>
internal sealed record RoleRoute(string Database, bool IsOfPrimary)
{
    /// <summary>Seconds by which the data of a standby may be old, unless the request has <c>max_delay</c>.</summary>
    public const double DelayDefault = 10;

    /// <returns>Null: it is another path.</returns>
    public static RoleRoute? Of(string? path) =>
        path?.Split('/') is ["", var word, var nickname, ("primary" or "standby") and var role]
        && ResourceKinds.TryParse(word, out var kind)
        && kind.IsDatabase()
            ? new RoleRoute(new ResourceId(kind, nickname).ToString(), role == "primary")
            : null;

    /// <param name="delay">In seconds.</param>
    public NodeHealth Judge(ClusterStatus status, double delay) => NodeHealth.Unless(status, WhyNot(status, delay));

    private string? WhyNot(ClusterStatus status, double delay)
    {
        var (self, line) = (status.Cluster.Node, status.Databases.FirstOrDefault(d => d.Database == Database));
        if (line?.Copies.FirstOrDefault(c => c.Node == self) is not { } copy)
            return $"It has no copy of {Database}, or an operator has stopped that.";
        if (IsOfPrimary)
        {
            return line.Primary != self ? $"It is not the primary of {Database}."
                : status.Cluster.LeaseRemainingMs <= 0 ? "It has no lease."
                : null;
        }
        return copy switch
        {
            { Role: not ReplicaRole.Standby } => $"It has no replica of {Database} that runs.",
            { DelayMs: null } => "It is not known how old its data are.",
            _ when copy.DelayMs > delay * 1000 => $"Its data are more than {delay} s old.",
            _ => null,
        };
    }
}
