using Drcm.Node.History.Audit;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.TestHosts;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.History;

/// <summary>The thread that writes the audit history, on disks that are damaged, full or hanging. It reports the
/// problem, continues, and omits nothing.</summary>
public sealed class AuditWriterTests : IDisposable
{
    private readonly GrowingLog _log = new();
    private readonly RealisticLog _history = new RealisticLog(2, 33).Grow(400, TimeSpan.FromMinutes(30));
    private readonly AuditFile _file = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private LogIndex Newest => new(_history.Entries[^1].Index);

    public void Dispose() => _file.Dispose();

    [Fact]
    public async Task Run_FileOfAnotherKind_IsSetAsideAndMadeAnew()
    {
        await File.WriteAllTextAsync(
            _file.Path,
            string.Concat(Enumerable.Repeat("no database, whatever its name says\n", 200)),
            Token
        );
        _log.Add(_history.Entries);
        using (var writer = Start(_file.Path))
            await UntilAsync(writer, () => writer.Applied == Newest);

        Assert.True(File.Exists(_file.Aside));
        Assert.Equal($"{_history.Events}", _file.Query("select count(*) from events").Single());
    }

    [Fact]
    public async Task Run_PagesOverwritten_IsSetAsideAndMadeAnew()
    {
        _file.Project(_history.Entries.Take(200));
        await using (var file = new FileStream(_file.Path, FileMode.Open, FileAccess.Write))
        {
            file.Position = 4096;
            await file.WriteAsync(new byte[file.Length - 4096], Token);
        }
        _log.Add(_history.Entries);

        using (var writer = Start(_file.Path))
            await UntilAsync(writer, () => writer.Applied == Newest);

        Assert.True(File.Exists(_file.Aside));
        Assert.Equal($"{_history.Events}", _file.Query("select count(*) from events").Single());
    }

    [Fact]
    public async Task Dispose_RightBehindAnEntry_HasItWritten()
    {
        _log.Add(_history.Entries.Take(100));
        var writer = Start(_file.Path, TimeSpan.FromMinutes(1));
        await UntilAsync(writer, () => writer.Applied.Value == _history.Entries[99].Index);

        _log.Add(_history.Entries.Skip(100));
        writer.Dispose();

        Assert.Equal(Newest, writer.Applied);
    }

    [Fact]
    public async Task Ran_KeepsWhatSaysSomething()
    {
        using (var writer = Start(_file.Path))
        {
            writer.Ran(Call(ScriptAction.Start), Result(0, "started\n"));
            writer.Ran(Call(ScriptAction.Watch), Result(0, ""));
            writer.Ran(Call(ScriptAction.Watch), Result(1, new string('x', 10_000)));
            _log.Add(_history.Entries);
            await UntilAsync(writer, () => writer.Applied == Newest);
        }

        Assert.Equal(
            ["start|7|0|succeeded|250|8", "watch|7|1|failed|250|4097"],
            _file.Query("select action, token, exit_code, outcome, duration_ms, length(output) from script_runs")
        );
    }

    [Fact]
    public async Task Rebuild_WhileItRuns_GivesTheSameRows()
    {
        _log.Add(_history.Entries);
        using var writer = Start(_file.Path);
        await UntilAsync(writer, () => writer.Applied == Newest);
        var straight = _file.Dump();
        _file.Change("delete from event_rows where id >= 21 * 2048; update ownership_rows set owner = 'n9'");
        Assert.False((await writer.VerifyAsync(_history.State, Token)).IsSound);

        Assert.True((await writer.RebuildAsync(Token)).IsSound);

        Assert.Equal(straight, _file.Dump());
        Assert.True((await writer.VerifyAsync(_history.State, Token)).IsSound);
    }

    /// <summary>Events from before the snapshot are only in the history of this node, so a rebuild has to keep
    /// them.</summary>
    [Fact]
    public async Task Rebuild_LogThatBeginsWithASnapshot_KeepsWhatIsOlder()
    {
        _file.Project(_history.Entries);
        _log.IsElsewhere = true;
        _log.Add([_history.Snapshot()]);
        using var writer = Start(_file.Path);
        await UntilAsync(writer, () => writer.Applied == Newest);
        var straight = _file.Dump();

        Assert.True((await writer.RebuildAsync(Token)).IsSound);

        Assert.Equal(straight, _file.Dump());
    }

    [Fact]
    public async Task Rebuild_LogThatDoesNotAnswer_IsRefusedAndChangesNothing()
    {
        _file.Project(_history.Entries);
        var straight = _file.Dump();
        using var writer = Start(_file.Path, firstEntryTimeout: TimeSpan.FromMilliseconds(100));

        var answer = await writer.RebuildAsync(Token);

        Assert.False(answer.IsSound);
        Assert.Contains("not rebuilt and is unchanged", answer.Lines.Single(), StringComparison.Ordinal);
        Assert.Equal(straight, _file.Dump());
    }

    [Calm]
    [Fact]
    public async Task Run_DiskIsFull_SaysSoAndGoesOnWhenThereIsRoom()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount a small disk");
        using var disk = await SmallDisk.TmpfsAsync(400, Token);
        _history.Grow(6000, TimeSpan.FromMinutes(30));
        _log.Add(_history.Entries);
        using (var writer = Start(disk.Path))
        {
            await UntilAsync(writer, () => writer.Trouble is not null);
            for (var i = 0; i < 20; i++)
                writer.Ran(Call(ScriptAction.Stop), Result(1, "busy\n"));
            var readings = _log.Readings;
            await UntilAsync(writer, () => _log.Readings > readings + 1); // A try that had them, and failed.
            await disk.EnlargeAsync(Token);
            await UntilAsync(writer, () => writer.Applied == Newest);
            Assert.Null(writer.Trouble);
            using var file = new AuditFile(disk.Path);
            Assert.Equal("20", file.Query("select count(*) from script_runs").Single());
            Assert.True((await writer.VerifyAsync(_history.State, Token)).IsSound);
        }
    }

    /// <summary>On a hanging disk, a system call does not return; on a full disk, it returns an error. Only the thread
    /// of the history waits for it. The daemon can still end.</summary>
    [Calm]
    [Fact]
    public async Task Run_DiskHangs_HoldsUpNobodyElseAndGoesOn()
    {
        Assert.SkipUnless(SmallDisk.CanFreeze, "needs root, loop devices and fsfreeze");
        using var disk = await SmallDisk.LoopAsync(Token);
        _log.Add(_history.Entries.Take(50));
        using (var writer = Start(disk.Path))
        {
            await UntilAsync(writer, () => writer.Applied.Value == _history.Entries[49].Index);
            await disk.FreezeAsync(Token);
            _log.Add(_history.Entries.Skip(50).Take(100));
            await writer.ReachAsync(Newest);
            Assert.True(writer.Applied < Newest);
        }
        // The writer was disposed, although its thread still hangs.
        await disk.ThawAsync(Token);
        // In a daemon, the thread ends with the process. Here it would continue to write beside the next one.
        await Wait.UntilAsync(
            () => Directory.EnumerateFiles("/proc/self/fd").All(f => new FileInfo(f).LinkTarget != disk.Path),
            Token
        );
        _log.Add(_history.Entries.Skip(150));
        using (var writer = Start(disk.Path))
        {
            await UntilAsync(writer, () => writer.Applied == Newest);
            Assert.True((await writer.VerifyAsync(_history.State, Token)).IsSound);
        }
    }

    /// <param name="firstEntryTimeout">Only a log that never answers makes a rebuild wait this long.</param>
    private AuditWriter Start(string path, TimeSpan? pace = null, TimeSpan? firstEntryTimeout = null)
    {
        var options = new AuditOptions(path, TimeSpan.FromDays(36_500), long.MaxValue)
        {
            Pace = pace ?? TimeSpan.FromMilliseconds(1),
            RetryPause = TimeSpan.FromMilliseconds(10),
            ReachTimeout = TimeSpan.FromMilliseconds(300),
            RowsPerTransactionMax = 100,
            FirstEntryTimeout = firstEntryTimeout ?? TimeSpan.FromMinutes(5),
        };
        var writer = new AuditWriter(_log, options, TimeProvider.System, NullLogger<AuditWriter>.Instance);
        writer.Start();
        return writer;
    }

    private static Task UntilAsync(AuditWriter writer, Func<bool> holds) =>
        Wait.UntilAsync("the writer is as expected", holds, Token, () =>
            Task.FromResult($"it stands at entry {writer.Applied}, and says '{writer.Trouble}'")
        );

    private static ScriptCall Call(ScriptAction action) =>
        new()
        {
            Resource = new ResourceId(ResourceKind.Service, "web"),
            Action = action,
            Context = new ScriptContext(new NodeId("n1"), new LogIndex(7), "because"),
            Words = ["true"],
            Timeout = TimeSpan.FromSeconds(1),
        };

    private static ScriptResult Result(int exit, string output) =>
        new(exit, false, false, output, TimeSpan.FromMilliseconds(250));
}
