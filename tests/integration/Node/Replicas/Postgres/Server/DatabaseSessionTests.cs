using Drcm.Node.Replicas.Postgres.Access;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class DatabaseSessionTests
{
    /// <summary>Before PostgreSQL 15, every role may create such a function. The superuser would run it.</summary>
    [Fact]
    public async Task OpenAsync_UserHasAFunctionThatFitsBetter_CallsThatOfPostgres()
    {
        await using var database = await TestDatabase.MakeAsync();
        await database.StartPlainAsync();
        await database.AskAsync(
            "create function public.quote_ident(varchar) returns text language sql as $$ select 'of a user' $$"
        );

        await using var session = await DatabaseSession.OpenAsync(
            database.Server.Running!,
            database.Files.Owner,
            TestContext.Current.CancellationToken
        );

        Assert.Equal(
            "own",
            await session.OneAsync("select quote_ident('own'::varchar)", TestContext.Current.CancellationToken)
        );
    }
}
