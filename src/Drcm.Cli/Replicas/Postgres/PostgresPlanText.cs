using Drcm.StateMachine.Views.Protocol.Postgres;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary>The plan that <c>drcm postgres init</c> shows before it asks for confirmation, one line for each
/// fact.</summary>
internal static class PostgresPlanText
{
    public static IEnumerable<string> Of(PostgresPlan plan)
    {
        yield return $"{plan.Database} begins with the data of {plan.Node} ({DatabaseFindings.Size(plan.Bytes)}).";
        yield return $"PostgreSQL on {plan.Node} restarts once, which ends all sessions. "
            + $"It gets new values for {string.Join(", ", plan.Restarts)}; your files stay as they are.";
        if (plan.Unit.Length > 0)
            yield return $"From then on, only drcm starts PostgreSQL: {plan.Unit} is masked (to undo that: "
                + $"systemctl unmask {plan.Unit}).";
        foreach (var other in plan.Others)
            yield return Of(other);
        foreach (var warning in plan.Warnings)
            yield return $"{warning}.";
    }

    /// <summary>The plan of <c>--create</c>.</summary>
    public static IEnumerable<string> OfCreation(PostgresPlan plan) =>
        [
            $"{plan.Database} begins as an empty database on {plan.Node}.",
            .. plan.Others.Select(Of),
            .. plan.Warnings.Select(warning => $"{warning}."),
        ];

    /// <summary>The lines that are also shown with <c>--yes</c>.</summary>
    public static IEnumerable<string> Warnings(PostgresPlan plan) =>
        plan
            .Others.Where(o => o.IsSilent || (!o.IsReplica && (o.WasPrimary || o.HasUserData)))
            .Select(Of)
            .Concat(plan.Warnings);

    private static string Of(PostgresHost host) =>
        host switch
        {
            { IsSilent: true } => $"{host.Node} does not answer. When it returns, it copies the data. "
                + "If it has other data, the status says what to do. "
                + "If it has had the primary since this node, start it first: it has NEWER ROWS, and its replicas "
                + "would lose them too.",
            { IsReplica: true } => $"{host.Node} is a replica of this database already, and copies nothing.",
            { WasPrimary: true } => $"{host.Node} HAD A PRIMARY of this database, so it may have NEWER ROWS "
                + $"in {host.Directory}. They are replaced, and set aside until you remove them. "
                + $"To continue with them, run this command on {host.Node} instead.",
            { HasUserData: true } =>
                $"{host.Node} copies the data. It has OTHER DATABASES ({DatabaseFindings.Size(host.Bytes)}) in "
                    + $"{host.Directory}: "
                    + "they are replaced, and set aside until you remove them.",
            { Directory.Length: > 0 } =>
                $"{host.Node} copies the data, which replaces the empty PostgreSQL in {host.Directory}.",
            _ => $"{host.Node} copies the data. It has no PostgreSQL cluster yet, and gets one.",
        };
}
