using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Settings;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class ReplicaSlotsTests
{
    private const string Copy = $"n2_0123abcd{ReplicaName.WithSlot}";
    private const string Slots = "select string_agg(slot_name, ' ') from pg_replication_slots";

    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public void Of_Copy_IsItsIdOrNothing() =>
        Assert.Equal(("drcm_0123abcd", ""), (ReplicaSlots.Of(Copy), ReplicaSlots.Of("n2_0123abcd")));

    /// <summary>Otherwise the replica would wait until PostgreSQL notices that the connection is dead.</summary>
    [Fact]
    public async Task PrepareAsync_FormerConnectionStillCounts_EndsIt()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var session = await primary.OpenAsync();
        await ReplicaSlots.PrepareAsync(session, ReplicaSlots.Of(Copy), None);
        await using var replica = await StartStandbyAsync(primary);
        await primary.UntilAsync("select active from pg_replication_slots", "t");
        foreach (var process in Postmaster.Processes(replica.Files).ToArray())
            _ = Posix.Kill(process, 19);

        await ReplicaSlots.PrepareAsync(session, ReplicaSlots.Of(Copy), None);

        await primary.UntilAsync("select active from pg_replication_slots", "f");
        Assert.Equal("drcm_0123abcd", await primary.AskAsync(Slots));
    }

    [Fact]
    public async Task RemoveUnusedAsync_CopyHasLeftTheList_RemovesItsSlotTheSecondTime()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var session = await primary.OpenAsync();
        await session.AskAsync("select pg_create_physical_replication_slot('of_others')", None);
        await ReplicaSlots.PrepareAsync(session, ReplicaSlots.Of(Copy), None);
        var slots = new ReplicaSlots();

        await slots.RemoveUnusedAsync(session, SyncList.Of([Copy], 1), None);
        await slots.RemoveUnusedAsync(session, SyncList.Nobody, None);
        Assert.Equal("of_others drcm_0123abcd", await primary.AskAsync(Slots));
        await slots.RemoveUnusedAsync(session, SyncList.Nobody, None);

        Assert.Equal("of_others", await primary.AskAsync(Slots));
    }

    private static async Task<TestDatabase> StartStandbyAsync(TestDatabase primary)
    {
        var replica = await primary.CopyAsync();
        replica.Settings.Write(primary.Address.ConnInfo(Copy), SyncList.Closed, ReplicaSlots.Of(Copy));
        await replica.Server.StartAsync(None);
        return replica;
    }
}
