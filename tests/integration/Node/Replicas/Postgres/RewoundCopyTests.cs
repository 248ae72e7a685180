using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

/// <summary>A copy that is rewound while the primary writes needs WAL from there before it accepts a session.</summary>
[Calm]
public sealed class RewoundCopyTests
{
    private const string TakeAllSlots = """
        select count(pg_create_physical_replication_slot('other' || i))
        from generate_series(1, current_setting('max_replication_slots')::int) i
        """;

    private const string FreeAllSlots = "select count(pg_drop_replication_slot(slot_name)) from pg_replication_slots";

    /// <summary>Without a commit, only full pages are flushed. So pg_rewind never finds the newest WAL in the
    /// files.</summary>
    private const string Write = "select pg_logical_emit_message(false, 'test', repeat('x', 2000))";

    private static readonly NodeId Former = DatabaseTrio.Names[0];
    private static readonly NodeId Primary = DatabaseTrio.Names[1];

    [Fact]
    public async Task Start_NeedsASlot_StreamsThroughIt()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await DivergeAsync(trio);

        trio.Boot(Former);
        var back = await WriteUntilAsync(trio, r => r.Receipt == StreamState.Streaming);

        Assert.True(ReplicaName.HasSlot(back.Copy));
        Assert.Equal(
            "1",
            await trio[Primary].Database.AskAsync("select count(*) from pg_replication_slots where active")
        );
    }

    [Fact]
    [Full]
    public async Task Start_EndedByAPowerCut_BeginsAgainWithTheSameData()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var rewound = await StallInTheStartAsync(trio);

        await trio.CutAsync(Former);
        await trio[Primary].Database.AskAsync(FreeAllSlots);
        trio.Boot(Former);

        Assert.Equal(rewound, (await WriteUntilAsync(trio, r => r.Receipt == StreamState.Streaming)).Copy);
    }

    [Fact]
    [Full]
    public async Task Start_AnotherPromotionComesFirst_CopiesAllData()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var rewound = await StallInTheStartAsync(trio);

        trio.PromoteTo(Primary, (await trio.StopAsync(Primary)).End, SyncList.Nobody);
        await trio.UntilAsync(Primary, r => r.IsInForce && r.Used == trio.State.Last.At);
        // If the writer got no processor during the rewind, the copy has found all its WAL in the files, and is whole.
        var lacksWal = new RewindMark(trio[Former].Database.Files).IsSet;
        await trio[Primary].Database.AskAsync(FreeAllSlots);

        var back = await WriteUntilAsync(trio, r => r.Receipt == StreamState.Streaming);

        Assert.False(lacksWal && back.Copy == rewound);
    }

    /// <summary>pg_rewind succeeds, because it needs no old WAL of the primary.</summary>
    [Fact]
    public async Task Start_PrimaryHasRemovedTheWalOfTheFork_CopiesAllData()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var name = trio[Former].StateFile.Stored.Name;
        await DivergeAsync(trio, hasSlots: false);
        foreach (var statement in (string[])["alter system set wal_keep_size = 0", "select pg_reload_conf()"])
            await trio[Primary].Database.AskAsync(statement);
        await trio[Primary].Database.UntilAsync("show wal_keep_size", "0");
        for (var round = 0; round < 3; round++)
        {
            foreach (var statement in (string[])[Write, "select pg_switch_wal()", "checkpoint"])
                await trio[Primary].Database.AskAsync(statement);
        }
        // As one that waits for the archive.
        trio[Primary]
            .Database.Files.Owner.Store(Path.Combine(trio[Primary].Database.Files.Wal, "000000010000000000000001"), "");

        trio.Boot(Former);

        Assert.NotEqual(name, (await trio.UntilAsync(Former, r => r.Receipt == StreamState.Streaming)).Copy);
    }

    /// <summary>The primary shows a link as a file, and pg_rewind refuses entries of different types.</summary>
    [Fact]
    public async Task Rewind_BothNodesHaveALinkToAFile_KeepsTheCopyAndTheLink()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (name, own) = (trio[Former].StateFile.Stored.Name, trio[Former].Database);
        foreach (var database in (TestDatabase[])[own, trio[Primary].Database])
        {
            await File.WriteAllTextAsync(database.Beside("site.crt"), "mine", TestContext.Current.CancellationToken);
            database.Files.Owner.Do(() =>
                File.CreateSymbolicLink($"{database.Files.Data}/server.crt", database.Beside("site.crt"))
            );
        }
        await DivergeAsync(trio, hasSlots: false);

        trio.Boot(Former);

        Assert.Equal(name, (await WriteUntilAsync(trio, r => r.Receipt == StreamState.Streaming)).Copy);
        Assert.Equal(own.Beside("site.crt"), new FileInfo($"{own.Files.Data}/server.crt").LinkTarget);
    }

    /// <summary>The first node is off, and has WAL that the new primary lacks.</summary>
    private static async Task DivergeAsync(DatabaseTrio trio, bool hasSlots = true)
    {
        foreach (var node in DatabaseTrio.Names[1..])
            await trio.CutAsync(node);
        await trio[Former]
            .Database.AskAsync(
                "select txid_current(), set_config('synchronous_commit', 'local', true), pg_switch_wal()"
            );
        await trio.CutAsync(Former);
        trio.HasSlots = hasSlots;
        trio.BeginTakeover();
        trio.Boot(Primary);
        trio.PromoteTo(Primary, (await trio.UntilAsync(Primary, r => r.IsSilent)).End, SyncList.Nobody);
        await trio.UntilAsync(Primary, r => r.IsInForce);
    }

    /// <summary>Without a free slot, the rewound copy receives nothing.</summary>
    /// <returns>Its name.</returns>
    private static async Task<string> StallInTheStartAsync(DatabaseTrio trio)
    {
        await DivergeAsync(trio);
        await trio[Primary].Database.AskAsync(TakeAllSlots);
        // The first checkpoint flushes all WAL. On a busy host, the whole rewind could fit between it and the next
        // write.
        await trio[Primary].Database.AskAsync("checkpoint");
        await trio[Primary].Database.AskAsync(Write);
        trio.Boot(Former);
        var files = trio[Former].Database.Files;
        return (await WriteUntilAsync(trio, r => ReplicaName.HasSlot(r.Copy) && !File.Exists(files.BackupLabel))).Copy;
    }

    private static async Task<ReplicaReport> WriteUntilAsync(DatabaseTrio trio, Func<ReplicaReport, bool> isReached)
    {
        var reached = trio.UntilAsync(Former, isReached);
        while (!reached.IsCompleted)
            await trio[Primary].Database.AskAsync(Write);
        return await reached;
    }
}
