using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Upgrades;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Upgrades;

public sealed class PgUpgradeTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task RunAsync_AnyUpgrade_PgCtlGetsItsWholeTime()
    {
        using var shell = new UtilityShell();
        shell.StandIn("pg_upgrade", "echo ${PGCTLTIMEOUT:-60} >seconds");
        var work = shell["home"];
        var files = new DatabaseFiles(work, $"{work}/postgresql.conf", shell["bin"], 18, FileOwner.Of(work), "");

        await new PgUpgrade(files, files, work, "postgres").RunAsync(Test);

        Assert.Equal("43200\n", shell.Read("home/seconds"));
    }

    /// <summary>No dump has the functions of the catalog, so this one is missing as if a version had removed it.
    /// </summary>
    [Calm]
    [Fact]
    public async Task TrySchemaAsync_ViewUsesWhatTheNewCatalogLacks_NamesItAndLeavesNothing()
    {
        await using var former = await TestDatabase.MakePrimaryAsync();
        await using var next = await TestDatabase.MakeAsync();
        next.Settings.Write("", SyncList.Closed);
        var (work, control) = (next.Beside("work"), ControlFile.Of(next.Files));
        var folders = new OwnFolders(next.Beside("folders"), next.Files.Owner, _ => { });
        _ = folders.Make(work);
        var upgrade = new PgUpgrade(former.Files, next.Files, work, former.Files.Owner.Name);
        await former.AskAsync("create function pg_catalog.gone() returns int language sql as 'select 1'");
        await upgrade.TrySchemaAsync(folders, Test);
        await former.AskAsync("create view v as select gone()");

        var refusal = await Assert.ThrowsAsync<DatabaseException>(() => upgrade.TrySchemaAsync(folders, Test));

        Assert.Matches(@"rejects VIEW public\.v in the database postgres: .*gone", refusal.Message);
        Assert.Empty(Directory.GetDirectories(work));
        Assert.Equal(control, ControlFile.Of(next.Files));
    }
}
