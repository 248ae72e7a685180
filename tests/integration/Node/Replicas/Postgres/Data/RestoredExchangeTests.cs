using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

[Calm]
public sealed class RestoredExchangeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_FormerData_AreSetAsideWithoutATimer(bool wasInterrupted)
    {
        await using var own = await TestDatabase.MakePrimaryAsync();
        var (data, restored, node) = (own.Files.Data, $"{own.Files.Data}.restored", new NodeId("n1"));
        own.Files.Owner.Do(() => File.WriteAllText($"{Directory.CreateDirectory(restored)}/rows", "restored"));
        var context = new ReplicaContext(
            "shop",
            own.Files,
            new ReplicaStateFile(own.Beside("copy"), node),
            _ => own.Address,
            TimeSpan.Zero,
            _ => { }
        );
        var exchange = new RestoredExchange(context);
        var loss = new Promotion(new LogIndex(1), node, exchange.Offer(restored), new WalEnd(1, 0));
        await own.Server.StopAsync(TestContext.Current.CancellationToken);
        new RewindMark(own.Files).Set(loss.At);
        if (wasInterrupted)
            await SiblingFolders.SwapAsync(own.Files.Owner, DataSafety.Covered(data), restored);

        await exchange.RunAsync(
            new DetachReplica(loss.At) { Loss = loss },
            new(),
            TestContext.Current.CancellationToken
        );

        Assert.True(File.Exists($"{data}/rows"));
        var former = Assert.Single(Directory.GetDirectories(Path.GetDirectoryName(data)!, $"*{KeptData.Replaced}*"));
        Assert.True(File.Exists($"{former}/PG_VERSION"));
        Assert.Equal((former, null), own.Kept().Select(item => (item.Path, item.Until)).Single());
        Assert.False(new RewindMark(own.Files).IsSet);
        Assert.Empty(context.Folders.All);
    }
}
