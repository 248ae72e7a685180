using Drcm.Node.Host.Network;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>A floating address that runs together with a database, or on one of its replicas. drcm checks
/// <c>listen_addresses</c> against these, because PostgreSQL could otherwise refuse clients after a failover. A slot
/// here is a cluster resource, and its unit is the group that moves with it.</summary>
/// <param name="IsCertain">Clients certainly use the address for this database: no service, application or other
/// database runs with it. Only then is its absence from <c>listen_addresses</c> reported as a problem.</param>
internal sealed record ClientAddress(string Address, bool IsCertain)
{
    public static ImmutableArray<ClientAddress> Of(ClusterDefinition definition, ResourceId database)
    {
        var replicaChecks = definition.Checks.Where(c => IsOfReplica(c, database)).Select(c => c.Nickname).ToArray();
        return
        [
            .. from slot in Topology.Of(definition).Slots.Values
            where slot.Unit.Databases.Contains(database) || slot.Unit.Checks.Intersect(replicaChecks).Any()
            let address = OnThisHost(slot.Resource as IpAddressDefinition)?.Address
            where address is not null
            select new ClientAddress(address, !slot.Unit.Members.Any(MayServeInstead)),
        ];
    }

    /// <summary>The server need not listen on the addresses that a row has for other networks.</summary>
    private static IpAddressDefinition? OnThisHost(IpAddressDefinition? ip) =>
        ip is { HasSeveral: true } ? ip.In(BestEffort.Read(NetlinkAddresses.List, []).Select(a => a.Network)) : ip;

    private static bool IsOfReplica(CheckDefinition check, ResourceId database) =>
        CheckTarget.Parse(check.Target) is { Kind: CheckKind.Standby } target
        && CheckTarget.Standby(target.Of)?.Database == database.Nickname;

    /// <summary>Whether the address may be meant for another member of the group, such as pgbouncer or a second
    /// database.</summary>
    private static bool MayServeInstead(SlotTopology member) =>
        member.Id.Resource.Kind is ResourceKind.Service or ResourceKind.Application || member.Unit.Databases.Length > 1;
}
