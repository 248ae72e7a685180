using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Service.SetAside;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.SetAside;

/// <summary>What a node does with the files that it has set aside, and what the log learns of them.</summary>
public sealed class SetAsideKeeperTests : IDisposable
{
    private static readonly NodeId N1 = new("n1");

    private readonly TemporaryDirectory _files = new();
    private readonly Clock _clock = new();
    private readonly List<ReasonedEvent> _events = [];
    private ClusterState _state = ClusterState.Empty;
    private bool _hasLeader = true;
    private DataSafety _safety;
    private SetAsideKeeper _keeper;

    public SetAsideKeeperTests()
    {
        var text = "[CM_SERVER]\n[CM_NODE]\nnodename = n1\nhostname = h1\nkeep_alive_ip = 192.0.2.1\n";
        Append([new(new ClusterConfigured(CanonicalText.Render(CmConfigReader.Read(text).Definition!)), "")]);
        Append([new(new FeaturesEnabled(FeatureLevel.Fifth), "")]);
        _events.Clear();
        (_safety, _keeper) = Start("spool");
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private IEnumerable<SetAsideData> Listed => _state.Nodes[N1].SetAside.Values;

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Look_RetiredBeforeTheClockWasSet_IsKept()
    {
        var (today, retired) = (_clock.Now, Folder("former"));
        _clock.Now = DateTimeOffset.UnixEpoch;
        _safety.Retire("postgres:shop", retired, "n2 has every commit");

        _clock.Now = today;
        await _keeper.LookAsync(Test);

        Assert.True(Directory.Exists(retired));
    }

    [Fact]
    public async Task Look_AYearLaterAfterARestart_OnlyRetiredDataAreDeleted()
    {
        var (kept, retired, wal) = (Folder("only copy"), Folder("former"), Folder("wal"));
        _safety.SetAside("postgres:shop", kept, "they are another database");
        _safety.Retire("postgres:shop", retired, "n2 has every commit", wal);
        _clock.Now += DataSafety.RetiredAge - TimeSpan.FromMinutes(1);
        await _keeper.LookAsync(Test);
        Assert.Equal([retired, kept], Listed.Select(data => data.Path));

        _clock.Now += TimeSpan.FromDays(365);
        (_safety, _keeper) = Start("spool");
        await _keeper.LookAsync(Test);

        Assert.Equal([true, false, false], ((string[])[kept, retired, wal]).Select(Directory.Exists));
        Assert.Equal(kept, Assert.Single(Listed).Path);
        Assert.EndsWith(
            "deleted after 7 days, because n2 has every commit",
            _events[^1].Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Retire_DataThatAreSetAsideForGood_TheyGetNoTimer()
    {
        var kept = Folder("kept");
        _safety.SetAside("postgres:shop", kept, "they have run by hand");
        _safety.Retire("postgres:shop", kept, "n2 has every commit");

        Assert.Null(Assert.Single(_safety.All).Until);
    }

    [Fact]
    public async Task Look_TheSiteHasPutAnotherFolderThere_NeitherIsDeleted()
    {
        var path = Folder("former");
        _safety.Retire("postgres:shop", path, "n2 has every commit");
        await _keeper.LookAsync(Test);
        Directory.Move(path, _files["rescued"]);
        Folder("former");
        _clock.Now += TimeSpan.FromDays(8);

        await _keeper.LookAsync(Test);

        Assert.NotNull(await _keeper.RemoveAsync(path, "operator ada", Test));
        Assert.True(File.Exists($"{path}/order") && File.Exists(_files["rescued/order"]));
        Assert.Empty(Listed);
    }

    [Fact]
    public async Task Remove_LinksAndNamesInLatin1_DeletesTheFolderAndNothingThatALinkNames()
    {
        var (kept, site) = (Folder("kept"), Folder("site"));
        File.CreateSymbolicLink($"{kept}/link", site);
        await RunProgram.ToEndAsync("sh", ["-c", "echo x >\"$0/$(printf 'gr\\374n')\"", kept], Test);
        _safety.SetAside("www", kept, "a push replaced them");
        await _keeper.LookAsync(Test);

        Assert.Null(await _keeper.RemoveAsync(kept, "operator ada", Test));

        Assert.Empty(_keeper.Own);
        Assert.False(Directory.Exists(kept));
        Assert.True(File.Exists($"{site}/order"));
        await _keeper.LookAsync(Test);
        Assert.Equal($"n1 no longer keeps {kept}: deleted by operator ada", _events[^1].Reason);
    }

    [Fact]
    public async Task Remove_AProcessHasAFileOpenInAPart_NothingIsDeleted()
    {
        var (kept, wal) = (Folder("kept"), Folder("wal"));
        _safety.SetAside("postgres:shop", kept, "they are another database", wal);
        await using var open = File.OpenRead($"{kept}/order");

        var whyNot = await _keeper.RemoveAsync(kept, "operator ada", Test);

        Assert.Contains($"has files open in {kept}", whyNot, StringComparison.Ordinal);
        Assert.True(File.Exists($"{wal}/order"));
    }

    [Fact]
    public async Task Look_AFolderIsFilledAfterItsRecord_IsReportedWhenItHasAFile()
    {
        var path = _files["kept"];
        Directory.CreateDirectory($"{path}/empty");
        _safety.SetAside("www", path, "a push replaced them");
        await _keeper.LookAsync(Test);
        Assert.Empty(_events);

        await File.WriteAllBytesAsync($"{path}/empty/order", Guid.NewGuid().ToByteArray(), Test);
        await _keeper.LookAsync(Test);

        Assert.True(Assert.Single(Listed).Bytes > 0);
    }

    [Fact]
    public async Task Look_NoLeaderAtFirst_EachUseOfTheRuleGetsOneEventLater()
    {
        _hasLeader = false;
        _safety.Verified("postgres:shop", "/data", "n2 has every commit");
        _safety.Confirmed("postgres:shop", "/data", "operator ada");
        _safety.SetAside("www", Folder("kept"), "a push replaced them");
        await _keeper.LookAsync(Test);
        Assert.Single(_keeper.Own);

        _hasLeader = true;
        await _keeper.LookAsync(Test);
        await _keeper.LookAsync(Test);

        Assert.Equal(["data.replaced", "data.replaced", "data.set_aside"], _events.Select(e => EventNames.Of(e.Event)));
        Assert.EndsWith("in /data: confirmed by operator ada", _events[1].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Look_TheSpoolIsLost_ThePathsStayListedWithoutATimer()
    {
        var path = Folder("former");
        _safety.Retire("postgres:shop", path, "n2 has every commit");
        await _keeper.LookAsync(Test);
        _clock.Now += TimeSpan.FromDays(8);

        (_safety, _keeper) = Start("new spool");
        await _keeper.LookAsync(Test);

        Assert.Equal((path, null), (Assert.Single(Listed).Path, Listed.Single().Until));
        Assert.True(Directory.Exists(path));
    }

    private string Folder(string name)
    {
        var path = _files.Make(name);
        File.WriteAllText($"{path}/order", name);
        return path;
    }

    private (DataSafety, SetAsideKeeper) Start(string spool)
    {
        var safety = new DataSafety(_files.Make(spool), _clock);
        return (safety, new SetAsideKeeper(N1, safety, () => _state, (r, _) => Task.FromResult(Lead(r)), _clock));
    }

    private bool Lead(DataReport report)
    {
        if (!_hasLeader || Decider.Decide(_state, report.CommandOf(N1)!).Events is not [_, ..] events)
            return false;
        Append(events);
        return true;
    }

    private void Append(ImmutableArray<ReasonedEvent> events)
    {
        var index = new LogIndex(_state.Version.Value + 1);
        _state = Transition.Apply(_state, index, new EventBatch(_clock.Now, "node:n1", events)).State;
        _events.AddRange(events);
    }

    private sealed class Clock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
