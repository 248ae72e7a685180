using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class UserSlotsTests
{
    [Fact]
    public async Task Report_PrimaryHasSlotsOfTheSite_NamesTheFirstOnes()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var primary = DatabaseTrio.Names[0];
        await using var session = await trio[primary].Database.OpenAsync();

        await session.AskAsync(
            """
            select pg_create_physical_replication_slot(name, false, name = 'a_backup')
            from unnest(array['a_backup', 'barman', 'cdc', 'drcm_0123abcd', 'far', 'near', 'other']) name
            """,
            TestContext.Current.CancellationToken
        );

        await trio.UntilAsync(primary, r => r.UserSlots == "barman, cdc, far, near and 1 more");
    }
}
