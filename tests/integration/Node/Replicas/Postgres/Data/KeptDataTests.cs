using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Data;

public sealed class KeptDataTests : IDisposable
{
    private const string Replaced = "main.replaced-20260101-000000";

    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);

    private readonly TemporaryDirectory _directory = TestDatabase.NewDirectory();
    private readonly ReplicaContext _context;

    public KeptDataTests()
    {
        var files = new DatabaseFiles(_directory["main"], "", "", 0, FileOwner.Of(_directory.Root), "");
        var memory = new ReplicaStateFile(_directory["shop"], new NodeId("n1"));
        _context = new ReplicaContext("shop", files, memory, _ => new("", 0, "", ""), TimeSpan.Zero, _ => { });
    }

    public void Dispose() => _directory.Dispose();

    /// <summary>The lines are those of a082b0a6. One of the timers has run out while the daemon was stopped.</summary>
    [Fact]
    public void Migrate_RecordOfAnEarlierRelease_FormerDataLoseTheirTimerAndWorkFoldersStay()
    {
        string Line(string name, long end) =>
            OwnFolder.At(Make(name), null) is var folder
                ? $"{folder.Inode} {folder.Birth} {end} {Uri.EscapeDataString(folder.Path)}"
                : "";
        var (past, future) = (Now.ToUnixTimeSeconds() - 1, Now.ToUnixTimeSeconds() + 1);
        var record = _directory.Write(
            "shop@folders",
            string.Join(
                '\n',
                (string[])
                    [
                        $"{Line(Replaced, past)} {Line("wal.replaced-20260101-000000", past)}",
                        Line("main.diverged-2-30000A0", future),
                        Line("main.unarchived-3", future),
                        Line("main.restored", future),
                        Line("main.copy-20260101-000000", 0),
                        $"1 1 {future} {Uri.EscapeDataString($"/not/mounted/{Replaced}")}",
                    ]
            )
        );

        KeptData.Migrate(_context.Safety, record, Now);
        KeptData.Migrate(_context.Safety, record, Now);

        var kept = new DataSafety(_directory.Root).All;
        Assert.Equal(
            [Replaced, "main.diverged-2-30000A0", "main.unarchived-3"],
            kept.Select(i => Path.GetFileName(i.Path))
        );
        Assert.All(kept, item => Assert.Equal(("postgres:shop", null), (item.Subject, item.Until)));
        Assert.Equal(_directory["wal.replaced-20260101-000000"], Assert.Single(kept[0].Parts).Path);
        Assert.Contains("mounted", File.ReadAllText(_directory[DataSafety.FileName]), StringComparison.Ordinal);
        Assert.Equal(
            ["main.restored", "main.copy-20260101-000000"],
            _context.Folders.All.Select(f => Path.GetFileName(f.Path))
        );
    }

    [Fact]
    public void SetAsideOverdue_NobodyHasAskedForARestore_ItStaysAndIsReported()
    {
        var restored = _context.Folders.Make(_directory["main.restored"], Now);
        KeptData.SetAsideOverdue(_context, Now);
        Assert.Empty(_context.Safety.All);

        KeptData.SetAsideOverdue(_context, Now.AddSeconds(1));

        _context.Folders.Remove(_ => true);
        Assert.Equal((restored, null), _context.Safety.All.Select(item => (item.Path, item.Until)).Single());
    }

    [Fact]
    public void SetAsideUnrecorded_PowerCutAfterAnExchange_ReportsOnlyTheFormerData()
    {
        string[] folders =
        [
            Make("main.copy-20260101-000000"),
            Make("main.old"),
            Make($"{Replaced}.mine"),
            _context.Folders.Make(_directory["main.copy-20260102-000000"]),
        ];
        foreach (var folder in folders)
            File.WriteAllText($"{folder}/PG_VERSION", "15");

        KeptData.SetAsideUnrecorded(_context);

        Assert.Equal((folders[0], null), _context.Safety.All.Select(item => (item.Path, item.Until)).Single());
    }

    [Fact]
    public async Task WhyNeeded_PresentDataLinkToKeptWal_NothingIsDeleted()
    {
        var (kept, wal) = (Make(Replaced), Make("wal.replaced-20260101-000000"));
        _context.Safety.Retire(_context.Subject, kept, "a test", wal);
        Directory.CreateSymbolicLink($"{Make("main")}/pg_wal", wal);

        Assert.Equal($"the data in {_context.Files.Data} use {wal}", await _context.RemoveKeptAsync());

        Assert.True(Directory.Exists(kept) && Directory.Exists(wal));
    }

    private string Make(string name)
    {
        _context.Files.Owner.MakeFolder(_directory[name]);
        return _directory[name];
    }
}
