using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Wal;

/// <summary>All nodes archive into one folder, with the command from PostgreSQL's manual, which refuses a file that is
/// there.</summary>
[Calm]
public sealed class WalArchiveTests : IDisposable
{
    private const string NewBackup = "take a new backup";
    private const string Refuses = "the archive refuses";

    private static readonly NodeId A = DatabaseTrio.Names[0];
    private static readonly NodeId B = DatabaseTrio.Names[1];
    private static readonly NodeId C = DatabaseTrio.Names[2];

    private readonly TemporaryDirectory _archive = TestDatabase.NewDirectory();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _archive.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Promotion_ArchiveWasDown_NextPrimaryArchivesWhatWasLeft(bool isPowerCut)
    {
        await using var trio = await StartAsync();
        _archive.Write("down", "");
        string[] left = [await FillAsync(trio), await FillAsync(trio), await FillAsync(trio)];
        var bytes = await File.ReadAllBytesAsync(Path.Combine(trio[A].Database.Files.Wal, left[1]), Test);
        await trio.UntilAsync(B, r => r.Archive is { Unsure: 0 });

        if (isPowerCut)
            await trio.CutAsync(A);
        await TakeOverAsync(trio, B);

        await trio.UntilAsync(B, _ => trio[B].ArchiveProblem.StartsWith(Refuses, StringComparison.Ordinal));
        File.Delete(_archive["down"]);
        await ArchiveAllAsync(trio);
        Assert.All(left.Append("00000003.history"), name =>
            Assert.True(File.Exists(_archive[name]), $"{name} is not archived")
        );
        var archived = await File.ReadAllBytesAsync(_archive[left[1]], Test);
        Assert.True(bytes.AsSpan().SequenceEqual(archived), "the replica's segment differs");
        Assert.Equal((0, ""), (trio[B].Report!.Archive!.GapBefore, trio[B].ArchiveProblem));
    }

    /// <summary>The former primary still has these files in its queue, and the archive would refuse them.</summary>
    [Fact]
    public async Task Promotion_FormerPrimaryReturns_DoesNotArchiveItsFilesAgain()
    {
        await using var trio = await StartAsync();
        _archive.Write("down", "");
        await FillAsync(trio);
        await trio.UntilAsync(A, r => r.Archive is { Unsure: 0 });
        await TakeOverAsync(trio, B);
        File.Delete(_archive["down"]);
        await ArchiveAllAsync(trio);
        await trio.SecureAsync();

        await TakeOverAsync(trio, A);

        await ArchiveAllAsync(trio);
        Assert.Equal(0, trio[A].Report!.Archive!.GapBefore);
    }

    [Fact]
    public async Task Promotion_DaemonRestartsAndThePrimaryMovesOnAtOnce_ArchivesNothingTwice()
    {
        await using var trio = await StartAsync();
        await TakeOverAsync(trio, B);
        await trio[B].StopAsync();
        await trio[B].Database.UntilAsync("select count(*) from pg_stat_replication where state = 'streaming'", "2");
        await trio[B].Database.UntilAsync("select last_archived_wal from pg_stat_archiver", await FillAsync(trio));

        trio.BeginTakeover();
        trio.Boot(B);
        await trio.UntilAsync(B, r => r.IsSilent);
        await TakeOverAsync(trio, C);

        await ArchiveAllAsync(trio);
        Assert.Equal(
            ("0", 0),
            (
                await trio[C].Database.AskAsync("select failed_count from pg_stat_archiver"),
                trio[C].Report!.Archive!.GapBefore
            )
        );
    }

    /// <summary>PostgreSQL archives a history file before the older segments that wait.</summary>
    [Fact]
    public async Task Promotion_SecondOneWhileSegmentsWait_DoesNotArchiveTheHistoryFileAgain()
    {
        await using var trio = await StartAsync();
        _archive.Write("only-history", "");
        var left = await FillAsync(trio);
        await trio.UntilAsync(A, r => r.Archive is { Unsure: 0 });
        await TakeOverAsync(trio, B);
        await trio.UntilAsync(B, r => r.Archive is { LastHistory: 3, Unsure: 0 });
        await trio.UntilAsync(C, r => r is { Receipt: StreamState.Streaming, End.Timeline: 3 });

        await TakeOverAsync(trio, C);

        await trio[C].Database.UntilAsync("select last_archived_wal from pg_stat_archiver", "00000004.history");
        File.Delete(_archive["only-history"]);
        await ArchiveAllAsync(trio);
        Assert.True(File.Exists(_archive[left]), $"{left} is not archived");
        Assert.Equal(0, trio[C].Report!.Archive!.GapBefore);
    }

    [Fact]
    public async Task Promotion_ArchiveHasAFileThatNobodyKnowsOf_GoesOnAndAsksForABackup()
    {
        await using var trio = await StartAsync();
        await trio[A].StopAsync();
        var unknown = await FillAsync(trio);
        await trio[A].Database.UntilAsync("select last_archived_wal from pg_stat_archiver", unknown);
        trio[A].Database.Kill();

        await TakeOverAsync(trio, B);

        await trio.UntilAsync(B, _ => trio[B].ArchiveProblem.EndsWith(NewBackup, StringComparison.Ordinal));
        await ArchiveAllAsync(trio);
        Assert.True(
            File.Exists(Path.Combine(Assert.Single(trio[B].Database.Siblings(KeptData.Unarchived)), unknown)),
            "the refused file is not kept"
        );
    }

    [Fact]
    public async Task Promotion_StandbyHasRemovedTheWal_EachPrimaryAsksForABackupUntilThereIsOne()
    {
        await using var trio = await StartAsync("wal_keep_size = 0");
        _archive.Write("down", "");
        var lost = await FillAsync(trio);
        await trio[A].Database.AskAsync("checkpoint");
        await FillAsync(trio);
        await trio[B].Database.AskAsync("checkpoint");
        Assert.False(File.Exists(Path.Combine(trio[B].Database.Files.Wal, lost)), "the replica still has the segment");
        await trio.CutAsync(A);
        File.Delete(_archive["down"]);

        await TakeOverAsync(trio, B);
        await trio.UntilAsync(B, _ => trio[B].ArchiveProblem.EndsWith(NewBackup, StringComparison.Ordinal));
        await trio.UntilAsync(C, r => r.Receipt == StreamState.Streaming);
        await TakeOverAsync(trio, C);
        await trio.UntilAsync(C, _ => trio[C].ArchiveProblem.EndsWith(NewBackup, StringComparison.Ordinal));

        await using var backup = await trio[C].Database.CopyAsync();
        await trio.UntilAsync(C, r => r.Archive is { GapBefore: 0 } && trio[C].ArchiveProblem.Length == 0);
    }

    [Fact]
    public async Task Follow_StandbyIsPromotedByHand_ItArchivesNothing()
    {
        await using var trio = await StartAsync();
        await trio[C].Database.UntilAsync("show archive_command", "");
        await trio[C].StopAsync();

        await trio[C].Database.AskAsync("select pg_promote()");

        await Wait.UntilAsync(
            () =>
                trio[C]
                    .Database.Files.Owner.TextOf(trio[C].Database.Files.Log)
                    .Contains(" enabled, yet archiv", StringComparison.Ordinal),
            Test
        );
        Assert.False(File.Exists(_archive["00000003.history"]));
    }

    [Fact]
    public async Task Follow_CopyWasStartedAndPromotedByHand_SaysThatTheArchiveHasItsTimeline()
    {
        await using var trio = await StartAsync();
        await trio[C].StopAsync();
        await trio[C].Database.Server.StopAsync(Test);
        await trio[C].Database.StartPlainAsync();
        await trio[C].Database.AskAsync("select pg_promote()");
        await trio[C]
            .Database.UntilAsync(
                "select count(*) from pg_ls_archive_statusdir() where name = '00000003.history.done'",
                "1"
            );

        trio.Boot(C);

        await trio.UntilAsync(C, r => r is { Receipt: StreamState.Streaming, IsStray: false });
        Assert.Contains("has archived its timeline 3", Assert.Single(trio[C].SetAside), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Report_MoreWaitsThanStandbysKeep_SaysSoUntilItIsArchived()
    {
        await using var trio = await StartAsync("wal_keep_size = 0");
        _archive.Write("down", "");

        await FillAsync(trio);
        await trio.UntilAsync(A, _ => trio[A].ArchiveProblem.StartsWith(Refuses, StringComparison.Ordinal));
        for (var file = 0; file < 4; file++)
            await FillAsync(trio);

        await trio.UntilAsync(A, r => r.IsArchiveBehind);
        File.Delete(_archive["down"]);
        await ArchiveAllAsync(trio);
        await trio.UntilAsync(A, r => r is { Role: ReplicaRole.Primary, IsArchiveBehind: false });
    }

    /// <summary>Completes a segment, and waits until the replicas that run have replayed it.</summary>
    /// <returns>Its name.</returns>
    private static async Task<string> FillAsync(DatabaseTrio trio)
    {
        var primary = trio[trio.State.Last.Node].Database;
        await primary.AskAsync("select pg_logical_emit_message(true, 'test', '')");
        var name = (await primary.AskAsync("select pg_walfile_name(pg_switch_wal())"))!;
        await primary.AskAsync("select pg_logical_emit_message(true, 'test', '')");
        var end = await primary.AskAsync("select pg_current_wal_flush_lsn()");
        await primary.UntilAsync(
            $"select coalesce(bool_and(replay_lsn >= '{end}'), true) from pg_stat_replication",
            "t"
        );
        return name;
    }

    /// <summary>A new segment wakes the archiver. Returns when the primary says that it is archived.</summary>
    private static async Task ArchiveAllAsync(DatabaseTrio trio)
    {
        var (node, at) = (trio.State.Last.Node, trio.State.Last.At);
        var name = await FillAsync(trio);
        var next = new WalEnd(Convert.ToInt32(name[..8], 16), (Convert.ToInt64(name[16..], 16) + 1) << 24);
        await trio.UntilAsync(node, r =>
            r.Archive is { } mark
            && mark.At == at
            && mark.Waiting >= next
            && !trio[node].ArchiveProblem.StartsWith(Refuses, StringComparison.Ordinal)
        );
    }

    private static async Task TakeOverAsync(DatabaseTrio trio, NodeId next)
    {
        var former = trio.State.Last.Node;
        var takeover = trio.BeginTakeover();
        if (trio[former].Report is not null)
            await trio.UntilAsync(former, r => r.IsSilent && r.Entry == takeover);
        trio.PromoteTo(
            next,
            (await trio.UntilAsync(next, r => r.IsSilent && r.Entry == takeover)).End,
            SyncList.Nobody
        );
        await trio.UntilAsync(next, r => r.IsInForce);
    }

    /// <summary>Returns when the replicas know that all is archived.</summary>
    private async Task<DatabaseTrio> StartAsync(string settings = "")
    {
        var isUp =
            $"test ! -e {_archive["down"]} && case %f in *.history) ;; *) test ! -e {_archive["only-history"]} ;; esac";
        var trio = await DatabaseTrio.StartAsync(
            $"archive_mode = on\narchive_command = '{isUp} && test ! -f {_archive.Root}/%f && cp %p "
                + $"{_archive.Root}/%f'\n{settings}\n"
        );
        try
        {
            await ArchiveAllAsync(trio);
            await Wait.UntilAsync(() => trio[B].Report?.Archive is { } mark && mark == trio[A].Report?.Archive, Test);
            return trio;
        }
        catch
        {
            await trio.DisposeAsync();
            throw;
        }
    }
}
