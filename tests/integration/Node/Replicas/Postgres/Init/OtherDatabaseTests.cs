using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Init;

/// <summary>A node is to copy a database, and has another one in that place.</summary>
[Calm]
public sealed class OtherDatabaseTests
{
    private static readonly LogIndex Begin = new(1);
    private static readonly NodeId Primary = new("n1");

    private static Follow Order =>
        new(Begin, Primary) { History = [new Promotion(Begin, Primary, "first", new WalEnd(1, long.MaxValue))] };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>Hosts from one image have the same system identifier.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Orders_NobodyHasAgreed_ItsServerKeepsRunning(bool isClone)
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = isClone ? await primary.CopyAsync() : await TestDatabase.MakeAsync();
        if (isClone)
            foreach (var file in (string[])[own.Files.OwnSettings, own.Files.StandbySignal])
                File.Delete(file);
        await own.StartPlainAsync();
        await own.AskAsync("create table wages as select 7 as i");
        var server = own.Server.Running!.Id;

        foreach (var order in (ReplicaOrder[])[Order, new DetachReplica(new LogIndex(2)), new StayStopped(Begin)])
        {
            await using var driver = new PostgresDriver(SiteOf(own, primary));
            driver.Take(order with { History = Order.History });
            var report = await driver.UntilAsync(_ => driver.HasOtherDatabase && driver.Problem() is not null);
            Assert.Contains("run drcm postgres reinit shop n2", driver.Problem(), StringComparison.Ordinal);
            Assert.Equal((ReplicaRole.Down, false), (report.Role, report.IsSilent));
            new RewindMark(own.Files).Set(Begin);
            driver.Take(new StopManaging(LogIndex.None));
            await driver.UntilAsync(_ => driver.HasStopped);
            Assert.False(new RewindMark(own.Files).IsSet);
        }

        Assert.Equal((server, "7"), (own.Server.Running?.Id, await own.AskAsync("select i from wages")));
        Assert.Empty(own.Siblings(KeptData.Replaced).Concat(own.Siblings(BaseBackup.New)));
    }

    [Fact]
    public async Task Replace_YesOfReinit_CountsOnlyWithItsRequestAndForTheNamedData()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakeAsync();
        await own.StartPlainAsync();
        await own.AskAsync("create table wages (i int)");
        var context = SiteOf(own, primary).Agreed();
        await own.AskAsync("create database later");

        await using (var driver = new PostgresDriver(context))
            Assert.Contains("has another database", await ReinitAsync(driver), StringComparison.Ordinal);
        context.ReplaceConsent.Store(
            new Consent(ReplaceConsent.Fingerprint(own.Files)!, "operator test", IsForReinit: true)
        );
        await using (var restarted = new PostgresDriver(context))
        {
            restarted.Take(Order);
            await restarted.UntilAsync(_ => restarted.HasOtherDatabase);
        }
        await using var asked = new PostgresDriver(context);
        Assert.Null(await ReinitAsync(asked));

        await asked.UntilAsync(r => r.Receipt == StreamState.Streaming);
        Assert.False(asked.HasOtherDatabase);
        Assert.Null(Assert.Single(own.Kept()).Until);
    }

    [Fact]
    public async Task Follow_ItHasTheSettingsOfAnotherClusterOfDrcm_IsNotReplaced()
    {
        await using var primary = await TestDatabase.MakePrimaryAsync();
        await using var own = await TestDatabase.MakePrimaryAsync();
        await using var driver = new PostgresDriver(SiteOf(own, primary));

        driver.Take(Order);

        await driver.UntilAsync(_ => driver.HasOtherDatabase);
        Assert.Empty(own.Siblings(KeptData.Replaced).Concat(own.Siblings(BaseBackup.New)));
    }

    private static Task<string?> ReinitAsync(PostgresDriver driver)
    {
        var replaced = driver.ReplaceAsync();
        driver.Take(Order);
        return replaced.WaitAsync(Wait.Limit, Test);
    }

    private static ReplicaContext SiteOf(TestDatabase own, TestDatabase primary) =>
        new(
            "shop",
            own.Files,
            new ReplicaStateFile(own.Beside("copy"), new NodeId("n2")),
            _ => primary.Address,
            TimeSpan.FromSeconds(3),
            TestContext.Current.SendDiagnosticMessage
        )
        {
            Self = new NodeId("n2"),
        };
}
