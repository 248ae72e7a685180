using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

[Calm]
public sealed class RestoredCheckTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Check_CloneThatDrcmRunsBeside_IsRefusedWhileItRunsOrHasARow()
    {
        await using var shop = await TestDatabase.MakePrimaryAsync();
        await using var stage = await shop.MakeStandbyAsync();
        var (folder, memory) = (stage.Files.Data, new ReplicaStateFile(shop.Beside("copy"), new NodeId("n1")));
        var context = new ReplicaContext("shop", shop.Files, memory, _ => shop.Address, TimeSpan.Zero, _ => { });
        var withRow = context with { OtherFolders = _ => Task.FromResult<string[]>([folder]) };

        var runs = await Assert.ThrowsAsync<DatabaseException>(() => new Restorer(context).CheckAsync(folder, Test));
        await stage.Server.StopAsync(Test);
        var listed = await Assert.ThrowsAsync<DatabaseException>(() => new Restorer(withRow).CheckAsync(folder, Test));

        Assert.StartsWith($"a server runs on {folder}", runs.Message, StringComparison.Ordinal);
        Assert.Contains("cm.cfg has a row", listed.Message, StringComparison.Ordinal);
        await new Restorer(context).CheckAsync(folder, Test);
    }
}
