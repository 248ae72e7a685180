using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Reading.Places;

/// <summary>Checks <c>boot_alone</c>. A node that boots alone may have an old log, so the cluster must have nothing
/// that keeps data or runs jobs (T8).</summary>
internal static class BootAloneCheck
{
    public static void Check(ClusterDefinition definition, KeyValues server)
    {
        if (!definition.BootsAlone)
            return;
        const string Key = ClusterKeys.BootAlone;
        var other = definition.Resources.FirstOrDefault(r => r is not IpAddressDefinition)?.Id.ToString();
        if ((other ?? (definition.Replications.IsEmpty ? null : "[CM_REPLICATION]")) is { } refused)
        {
            server.Bag.Fatal(
                server.PositionOf(Key),
                $"{Key} allows only floating addresses and checks, but the file has {refused}",
                $"remove {Key}, or let systemd run the services on both nodes and watch them with [CM_CHECKS]"
            );
        }
        else if (definition is not { IsPair: true, GoesAlone: true })
        {
            server.Bag.Warn(
                server.PositionOf(Key),
                $"{Key} has no effect: it is for two nodes with a tie-breaker address and no witness",
                "remove the line"
            );
        }
    }
}
