using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

/// <summary>Copies of a primary with a tablespace. Both servers are on this machine, and share its place.</summary>
[Calm]
public sealed class TablespaceTests
{
    private const string Rows = "select string_agg(i::text, ' ' order by i) from public.fast";

    private static readonly NodeId Primary = new("n1");

    private static Follow Order =>
        new(new LogIndex(1), Primary)
        {
            History = [new Promotion(new LogIndex(1), Primary, "first", new WalEnd(1, long.MaxValue))],
        };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Replace_NodeHasATablespaceOfItsOwn_KeepsItAndLaterDeletesOnlyItsTables()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakePrimaryAsync();
        var (place, former) = (await AddAsync(primary, "a=b c", row: 1), await AddAsync(own, "former", row: 7));
        await File.WriteAllTextAsync($"{former}/dump", "mine", Test);
        var context = SiteOf(own, primary).Agreed();
        await using (var driver = new PostgresDriver(context))
        {
            driver.Take(Order);
            await driver.UntilAsync(r => r.Receipt == StreamState.Streaming);
            var replaced = driver.ReplaceAsync();
            driver.Take(Order);
            Assert.Null(await replaced.WaitAsync(Wait.Limit, Test));
            await driver.UntilAsync(r => r.Receipt == StreamState.Streaming);
        }
        await own.Server.StopAsync(Test);

        var kept = context.Safety.All;
        // Only the second are former data of this database.
        Assert.Equal([false, true], kept.Select(item => item.Until is not null));
        Assert.Equal(("7", "1"), (await AskKeptAsync(own, kept[0]), await AskKeptAsync(own, kept[1])));
        Assert.Null(await context.RemoveKeptAsync());

        Assert.Empty(own.Siblings(KeptData.Replaced));
        Assert.Equal([$"{former}/dump"], Directory.GetFileSystemEntries(former));
        Assert.Equal([TablespaceLink.In(own.Files.Data)[0].Location], Directory.GetDirectories(place, "drcm*"));
        await own.StartPlainAsync();
        Assert.Equal(("1", "1"), (await own.AskAsync(Rows), await primary.AskAsync(Rows)));
    }

    [Fact]
    public async Task Follow_DiskGoesAwayAndReturns_StandbyStopsAndContinuesWithItsCopy()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        await AddAsync(primary, "space", row: 1);
        await using var driver = new PostgresDriver(SiteOf(own, primary));
        driver.Take(Order);
        var copy = (await driver.UntilAsync(r => r.Receipt == StreamState.Streaming)).Copy;
        var location = TablespaceLink.In(own.Files.Data)[0].Location;

        Directory.Move(location, own.Beside("away"));

        await driver.UntilAsync(r => r is { IsUnable: true, LacksTablespace: true } && driver.Server is null);
        Assert.StartsWith(
            $"the tablespace in {location} is missing; mount",
            driver.Problem(),
            StringComparison.Ordinal
        );
        await Assert.ThrowsAsync<DatabaseException>(() => own.Server.StartAsync(Test));
        await primary.AskAsync("insert into fast values (2)");
        Directory.Move(own.Beside("away"), location);
        var back = await driver.UntilAsync(r =>
        {
            driver.Take(Order);
            return r is { IsUnable: false, Receipt: StreamState.Streaming };
        });
        Assert.Equal(copy, back.Copy);
        await own.UntilAsync(Rows, "1 2");
    }

    [Fact]
    public async Task Report_PrimaryLosesItsTablespace_IsUnableAndNoSourceOfACopy()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        await using var driver = new PostgresDriver(SiteOf(primary, primary));

        Directory.Move(await AddAsync(primary, "space", row: 1), primary.Beside("away"));

        await driver.UntilAsync(r => r is { Role: ReplicaRole.Primary, IsUnable: true, LacksTablespace: true });
        var refusal = await Assert.ThrowsAsync<DatabaseException>(() =>
            new BaseBackup(SiteOf(own, primary)).CopyAsync(primary.Address, _ => { }, Test)
        );
        Assert.StartsWith("the primary lacks its tablespace", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RemoveOld_CopyWasNeverUsed_DeletesItsTablespace()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        var place = await AddAsync(primary, "space", row: 1);
        var backup = new BaseBackup(SiteOf(own, primary));
        await backup.CopyAsync(primary.Address, _ => { }, Test);
        Assert.Single(Directory.GetDirectories(place, "drcm*"));

        backup.RemoveOld();

        Assert.Empty(Directory.GetDirectories(place, "drcm*"));
        Assert.Equal("1", await primary.AskAsync(Rows));
    }

    [Theory]
    [InlineData("link/pg/data", "disk", true)]
    [InlineData("into/data", "disk", true)]
    [InlineData("disk/pg/data/", "link", true)]
    [InlineData("loop/data", "disk", false)]
    public void UnmountedAbove_MissingFolderBehindALink_FindsTheDisk(string data, string point, bool isFound)
    {
        using var directory = new TemporaryDirectory();
        directory.Make("disk");
        File.CreateSymbolicLink(directory["link"], directory["disk"]);
        File.CreateSymbolicLink(directory["into"], "disk/pg");
        File.CreateSymbolicLink(directory["loop"], "loop/more");
        var table = directory.Write("fstab", $"/dev/sdb1 {directory[point]} ext4 nofail 0 2\n");

        Assert.Equal(isFound ? directory["disk"] : null, Tablespace.UnmountedAbove(directory[data], table));
    }

    [Fact]
    public async Task WhyNoPlace_DiskMayNotBeMounted_SaysWhatToDo()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs a folder of another account");
        await using var own = await TestDatabase.MakeAsync();
        var (place, table) = (own.Beside("a disk/space"), own.Beside("fstab"));
        var space = new Tablespace("16384", $"{place}/drcm.copy-20260101-000000", Bytes: 0);
        var line = $"/dev/sdb1 {own.Beside("a\\040disk")}/ ext4 nofail 0 2\n";
        await File.WriteAllTextAsync(table, $"/dev/sda1 / ext4 defaults\n#{line}", Test);

        Assert.Contains($"{place}, which is missing", space.WhyNoPlace(own.Files, table), StringComparison.Ordinal);
        Directory.CreateDirectory(place);
        Assert.Contains("does not belong to", space.WhyNoPlace(own.Files, table), StringComparison.Ordinal);
        FileOwner.Give(place, own.Files.Owner);
        Assert.Null(space.WhyNoPlace(own.Files, table));
        Assert.False(space.AllowsRewind(own.Files));
        Assert.True((space with { Location = place }).AllowsRewind(own.Files));
        const long huge = long.MaxValue / 2;
        var full = Tablespace.WhyNotCopied([space with { Bytes = huge }], own.Files, huge);
        Assert.EndsWith("make room there", full, StringComparison.Ordinal);
        await File.WriteAllTextAsync(table, line, Test);
        Assert.EndsWith("is not mounted; mount it", space.WhyNoPlace(own.Files, table), StringComparison.Ordinal);
    }

    /// <returns>The location of a new tablespace with the table <c>fast</c>.</returns>
    private static async Task<string> AddAsync(TestDatabase database, string name, int row)
    {
        var place = database.Beside(name);
        database.Files.Owner.MakeFolder(place);
        await database.AskAsync($"create tablespace space location '{place}'");
        await database.AskAsync($"create table fast tablespace space as select {row} as i");
        await database.AskAsync("checkpoint");
        return place;
    }

    private static ReplicaContext SiteOf(TestDatabase own, TestDatabase primary) =>
        new(
            "shop",
            own.Files,
            new ReplicaStateFile(own.Beside("copy"), new NodeId("n2")),
            _ => primary.Address,
            TimeSpan.FromSeconds(3),
            TestContext.Current.SendDiagnosticMessage
        );

    /// <summary>Runs kept data in the place of the present ones.</summary>
    private static async Task<string?> AskKeptAsync(TestDatabase database, KeptItem kept)
    {
        await SiblingFolders.SwapAsync(database.Files.Owner, DataSafety.Covered(database.Files.Data), kept.Path);
        await database.StartPlainAsync();
        var rows = await database.AskAsync(Rows);
        await database.Server.StopAsync(Test);
        await SiblingFolders.SwapAsync(database.Files.Owner, DataSafety.Covered(database.Files.Data), kept.Path);
        return rows;
    }
}
