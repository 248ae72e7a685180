using System.Text.Json;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Stored;

/// <summary>What operators asked for in the data of the releases from 7c04e8ed on: one group was moved, one service is
/// stopped, and alerts about the new node are silenced.</summary>
internal static class StoredWishes
{
    /// <param name="home">Home node of the group and of the service.</param>
    /// <param name="other">The node that the group was moved to.</param>
    public static void AssertHold(ClusterState state, NodeId home, NodeId other)
    {
        var group = Assert.Single(state.Definition!.Groups, g => g.Name == "group:shop");

        // The log has the request at one member, and it counts for all.
        Assert.Equal(
            other,
            Assert.Single(group.Members.Select(m => state.Slots[new SlotId(m, home)].MoveTarget).OfType<NodeId>())
        );
        Assert.All(group.Members, m => Assert.Equal(other, state.Slots[new SlotId(m, home)].Owner));
        Assert.Equal(
            new StopOrder(RestartOn: null),
            state.Slots[new SlotId(new ResourceId(ResourceKind.Service, "mail"), home)].Stop
        );
        Assert.Contains(other.Value, AlertState.Of(state).Silences.Keys);
    }

    /// <summary>Checks the stops and the maintenance that <c>drcm status --json</c> has listed, since release
    /// fc604ebd.</summary>
    public static void AssertAsPrinted(ClusterState state, JsonElement status)
    {
        var printed = status
            .GetProperty("wishes")
            .EnumerateArray()
            .Where(w => w.GetProperty("kind").GetString() is "stop" or "maintenance")
            .Select(w =>
                (
                    w.GetProperty("subject").GetString()!,
                    w.GetProperty("by").GetString()!,
                    Time(w, "since"),
                    Time(w, "until")
                )
            );
        var stored = Wishes.Of(state).Where(w => w.Kind is WishKind.Stop or WishKind.Maintenance).ToArray();

        Assert.Equal(printed, stored.Select(w => (w.Subject, w.By, w.Since, w.Until)));
        Assert.Contains(stored, w => w is { Kind: WishKind.Stop, Until: not null });
        Assert.Contains(stored, w => w.Kind == WishKind.Maintenance);
    }

    private static DateTimeOffset? Time(JsonElement wish, string name) =>
        wish.GetProperty(name) is { ValueKind: JsonValueKind.String } time ? time.GetDateTimeOffset() : null;
}
