using Drcm.Node.Replicas.Postgres.Settings;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class UnusedSlotsTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Fact]
    public async Task FindAsync_SlotOfAFormerManager_IsNamedWhenItKeepsMuchWal()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        await File.AppendAllTextAsync(
            database.Files.Settings,
            "max_wal_size = '32MB'\nmin_wal_size = '32MB'\nwal_keep_size = 0\n"
        );
        await using var session = await database.OpenAsync();
        await DatabaseSettings.ReloadAsync(session, None);
        await database.UntilAsync("show max_wal_size", "32MB");
        await session.AskAsync("select pg_create_physical_replication_slot('of_the_manager', true)", None);
        Assert.Empty(await UnusedSlots.FindAsync(session, None));

        for (var i = 0; i < 4; i++)
            await session.AskAsync("insert into t values (1); select pg_switch_wal()", None);

        var fault = Assert.Single(await UnusedSlots.FindAsync(session, None));
        Assert.StartsWith(
            "run SELECT pg_drop_replication_slot('of_the_manager') if nobody needs that slot",
            fault,
            StringComparison.Ordinal
        );
    }
}
