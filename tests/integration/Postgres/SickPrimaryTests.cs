using Drcm.Node.Native;
using Drcm.Node.Postgres;
using Drcm.StateMachine;
using Drcm.StateMachine.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Postgres;

/// <summary>A server that answers drcm's open sessions, and yet does not serve or obey.</summary>
[Calm]
public sealed class SickPrimaryTests
{
    private static readonly NodeId Primary = new("a");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Serve_SocketIsRemoved_ServesOnUntilItsNextOrder()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var before = trio[Primary].Database.Server.Running!;

        File.Delete(before.SocketFile);

        await Wait.UntilAsync(() => trio[Primary].Problem.Contains($"{before.SocketFile} is gone", StringComparison.Ordinal), Test);
        Assert.Equal(before, trio[Primary].Database.Server.Running);
        trio.ChangeList(SyncList.Nobody);
        await trio.UntilAsync(Primary, r => r.Role is CopyRole.Down or CopyRole.Standby);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Server_IsToldToStopWhenItsSessionsEnd_Stops(string node)
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var copy = trio[new NodeId(node)];
        copy.IsMaintained = true;

        _ = Posix.Kill(copy.Database.Server.Running!.Id, Posix.SigTerm);

        await trio.UntilAsync(new NodeId(node), r => r.Role == CopyRole.Down && copy.Database.Server.Running is null);
        Assert.False(File.Exists(Postmaster.FileOf(copy.Database.Files)));
    }

    /// <summary>From PostgreSQL 15 on, each new session needs it.</summary>
    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task Server_SharedMemoryIsRemoved_EndsIfItRefusesSessions(string node)
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var database = trio[new NodeId(node)].Database;
        var before = database.Server.Running!.Id;

        foreach (var file in Directory.GetFiles(Path.Combine(database.Files.Data, "pg_dynshmem"))) File.Delete(file);

        await Wait.UntilAsync("it has ended, or accepts a session", async _ => database.Server.Running?.Id != before || await AcceptsAsync(database), Test);
        if (database.Files.Version < 15) Assert.Equal(before, database.Server.Running?.Id);
    }

    [Fact]
    public async Task Serve_NoSessionIsAccepted_StillGetsItsList()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var database = trio[Primary].Database;
        await database.AskAsync("alter role current_user nologin");
        await trio[Primary].StopAsync();
        var before = (await File.ReadAllTextAsync(database.Files.Log, Test)).Length;

        trio.ChangeList(SyncList.Nobody);
        trio.Boot(Primary);

        await Wait.UntilAsync(
            "the server has read it",
            async token => (await File.ReadAllTextAsync(database.Files.Log, token))[before..].Contains("\"synchronous_standby_names\" changed to \"\"", StringComparison.Ordinal),
            Test);
        Assert.False((await trio.UntilAsync(Primary, r => r.Entry == trio.State.ListAt)).IsInForce);
    }

    [Fact]
    public async Task Serve_CheckpointerHangsWhenTheLastStandbyLeaves_SaysThatCommitsWait()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var checkpointer = Postmaster.Named(trio[Primary].Database.Files, "checkpointer").Single();
        _ = Posix.Kill(checkpointer, DatabaseServer.Halt);
        foreach (var standby in DatabaseTrio.Names[1..]) await trio.CutAsync(standby);

        trio.ChangeList(SyncList.Nobody);

        await trio.UntilAsync(Primary, r => r.Entry == trio.State.ListAt && trio[Primary].Problem.Contains("commits may wait", StringComparison.Ordinal));
        DatabaseServer.LetClientsIn(checkpointer);
        await trio.UntilAsync(Primary, r => r.IsInForce && !trio[Primary].Problem.Contains("commits may wait", StringComparison.Ordinal));
    }

    private static async Task<bool> AcceptsAsync(TestDatabase database)
    {
        try
        {
            await using var session = await database.OpenAsync();
            return true;
        }
        catch (DatabaseException)
        {
            return false;
        }
    }
}
