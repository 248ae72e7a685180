using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Restores;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Backups;

public sealed class BackupWatchTests : IDisposable
{
    private readonly TemporaryDirectory _directory = TestDatabase.NewDirectory();
    private readonly LastingProblemTests.Seconds _time = new();
    private readonly DatabaseFiles _files;
    private readonly BackupWatch _watch;

    public BackupWatchTests()
    {
        var owner = FileOwner.Of(_directory.Root);
        _files = new DatabaseFiles(_directory["main"], _directory["settings"], "", 0, owner, "") { Time = _time };
        owner.MakeFolder(_files.Wal);
        owner.Store($"{_files.Wal}/00000002.history", "1 0/5000000\n");
        owner.Store(_directory["environment"], "PGBACKREST_REPO1_CIPHER_PASS = 'open sesame'\n");
        var memory = new ReplicaStateFile(_directory["shop"], new NodeId("n1"));
        var context = new ReplicaContext("shop", _files, memory, _ => new("", 0, "", ""), TimeSpan.Zero, _ => { });
        _watch = new BackupWatch(context with { BackupCommand = () => $"sh {_directory["script"]} --stanza=shop" });
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task State_BackupsOfAllSorts_CountsTheGoodOnesAndOutlastsAnError()
    {
        string[] backups =
        [
            Backup(10, repository: 1, id: 1), // The former major version.
            Backup(20, repository: 2, id: 1),
            Backup(30, timeline: 2, lsn: "0/7000000"),
            Backup(40, lsn: "0/5000001"), // A history that was given up.
            Backup(50, timeline: 2, error: "true"),
        ];
        var info = $$"""
            [{"backup":[{{string.Join(',', backups)}}],"db":[{"id":1,"repo-key":1,"system-id":9},
            {"id":2,"repo-key":1,"system-id":0},{"id":1,"repo-key":2,"system-id":0}],
            "repo":[{"status":{"code":0},"key":1},{"status":{"code":99,"message":"no route\nHINT"},"key":3}]}]
            """;
        var expected = new BackupState(At(31), At(21), "repo3: no route");

        Assert.Equal(expected, await AskAsync($"cat <<'.'\nWARN: old\n{info.ReplaceLineEndings("")}\n.\n"));
        Assert.Equal(
            expected with
            {
                Error = "pgbackrest: --stanza=shop info refuses ***",
            },
            await AskAsync("echo ERROR: $1 $2 refuses $PGBACKREST_REPO1_CIPHER_PASS; exit 1")
        );
        Assert.Equal(
            expected with
            {
                Error = "drcm cannot read the output of pgbackrest info --output=json",
            },
            await AskAsync("echo '[{}]'")
        );
    }

    [Fact]
    public async Task Begin_RepositoryHangs_ReturnsAndTheNextOrderEndsTheProgram()
    {
        using var order = CancellationTokenSource.CreateLinkedTokenSource(Test);
        _files.Owner.Store(_directory["script"], $"touch {_directory["asked"]}; exec sleep 600");

        _watch.Begin("", order.Token);
        await Wait.UntilAsync(() => File.Exists(_directory["asked"]), Test);
        Assert.False(_watch.IsDue);
        await order.CancelAsync();

        await Wait.UntilAsync(() => _watch.IsDue, Test);
        Assert.Null(_watch.State);
    }

    [Theory]
    [InlineData(0, null, "away", null)]
    [InlineData(1, 3600, "away", null)]
    [InlineData(1, 3601, null, "no good backup has ended in the last 1 h")]
    [InlineData(1, null, null, "no good backup has ended in the last 1 h")]
    [InlineData(1, null, "away", "no good backup of the last 1 h is known")]
    public void ProblemOf_AnAge_IsReportedOnlyAboveALimit(int hours, int? age, string? error, string? expected)
    {
        var state = new BackupState(age is { } seconds ? At(-seconds) : null, Oldest: null, error);

        Assert.Equal(expected, BackupWatch.ProblemOf(state, hours, At(0))?.Split(" (")[0]);
    }

    private static DateTimeOffset At(int seconds) => DateTimeOffset.FromUnixTimeSeconds(seconds);

    private static string Backup(
        int stop,
        int repository = 1,
        int id = 2,
        int timeline = 1,
        string lsn = "0/5000000",
        string error = "false"
    ) =>
        $$"""
            {"archive":{"stop":"{{timeline:X8}}0000000000000005"},"database":{"id":{{id}},"repo-key":{{repository}} },
            "lsn":{"stop":"{{lsn}}"},"timestamp":{"stop":{{stop}} },"error":{{error}} }
            """;

    private async Task<BackupState?> AskAsync(string script)
    {
        var former = _watch.State;
        _files.Owner.Store(_directory["script"], script);
        _time.Now += 60;
        await Wait.UntilAsync(() => _watch.IsDue, Test);
        _watch.Begin("/usr/local/bin/archive %p", Test);
        await Wait.UntilAsync(() => _watch.State != former, Test);
        Assert.False(_watch.IsDue);
        return _watch.State;
    }
}
