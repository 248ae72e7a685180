using System.Runtime.CompilerServices;
using Drcm.StateMachine.Configuration.Model.Uses;

namespace Drcm.StateMachine.Views.History;

/// <summary>The clients of a slot or group get no answer while another slot does not run.</summary>
/// <param name="Subject">A slot, or <c>group:nickname</c>; with <c>@home</c> if the group has several homes.</param>
/// <param name="IsCopy">Several nodes run the resource of <paramref name="Slot"/>. Only the copy on the node of the
/// subject counts.</param>
public sealed record ClientNeed(string Subject, SlotId Slot, bool IsCopy);

internal sealed record NeedIndex(ILookup<SlotId, ClientNeed> BySlot, ILookup<string, ClientNeed> BySubject);

/// <summary>What has to run so that clients get an answer. The audit history and the metrics use the same rule
/// (docs/events.md).</summary>
public static class ClientNeeds
{
    private static readonly ConditionalWeakTable<ClusterDefinition, ClientNeed[]> Known = [];
    private static readonly ConditionalWeakTable<IReadOnlyList<ClientNeed>, NeedIndex> Indexes = [];

    /// <summary>Includes indirect needs, so one look at each is enough.</summary>
    public static IReadOnlyList<ClientNeed> Of(ClusterDefinition? definition) =>
        definition is null ? [] : Known.GetValue(definition, d => [.. Find(Topology.Of(d))]);

    internal static NeedIndex Indexed(ClusterDefinition? definition) =>
        Indexes.GetValue(Of(definition), all =>
            new(all.ToLookup(n => n.Slot), all.ToLookup(n => n.Subject, StringComparer.Ordinal))
        );

    public static bool IsGroup(string subject) => GroupDefinition.NicknameIn(subject) is not null;

    /// <summary>True for kinds that answer clients themselves, and cease to do so when their stop begins.</summary>
    public static bool Answers(ResourceKind kind) =>
        kind is not (ResourceKind.Ip or ResourceKind.Filesystem or ResourceKind.Cron);

    private static IEnumerable<ClientNeed> Find(Topology topology)
    {
        var users = topology
            .Uses.Where(u => Answers(u.Key.Kind))
            .SelectMany(u => u.Value, (u, used) => (Used: used, User: u.Key))
            .ToLookup(u => u.Used, u => u.User);
        foreach (var slot in topology.InOrder)
        {
            foreach (var needed in NeededBy(topology, slot, users).Distinct().Order())
            {
                var isMember = slot.Group?.Members.Contains(needed) == true;
                SlotId[] copies = [.. topology.SlotsOf(needed).Where(c => !isMember || c.Home == slot.Id.Home)];
                foreach (var copy in copies)
                    yield return new ClientNeed($"{slot.Id}", copy, copies.Length > 1);
            }
            if (slot.Group is not { } group)
                continue;
            var hasOnlyCrontabs = group.Members.All(m => m.Kind == ResourceKind.Cron);
            if (slot.Id.Resource.Kind == ResourceKind.Cron && !hasOnlyCrontabs)
                continue;
            var home = topology.SlotsOf(slot.Id.Resource).Skip(1).Any() ? $"@{slot.Id.Home}" : "";
            yield return new ClientNeed(group.Name + home, slot.Id, IsCopy: false);
        }
    }

    /// <param name="users">The services that name a resource in <c>with</c>.</param>
    private static IEnumerable<ResourceId> NeededBy(
        Topology topology,
        SlotTopology slot,
        ILookup<ResourceId, ResourceId> users
    )
    {
        var (self, members) = (slot.Id.Resource, slot.Group?.Members ?? []);
        var before = StartOrder.AllBefore(topology.After, self);
        var needed =
            self.Kind == ResourceKind.Ip
                ? before.Concat(members).Concat(users[self]).Where(r => r.Kind != ResourceKind.Ip)
            : Answers(self.Kind) ? before.Concat(members.Where(m => m.Kind == ResourceKind.Ip))
            : before.Where(r => r.Kind != ResourceKind.Ip);
        return needed.Where(r => r != self && r.Kind != ResourceKind.Cron);
    }
}
