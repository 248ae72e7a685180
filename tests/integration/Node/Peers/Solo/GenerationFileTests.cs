using Drcm.Consensus;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Xunit;

namespace Drcm.Integration.Tests.Node.Peers.Solo;

/// <summary>The generation that a node has stored on its disk.</summary>
public sealed class GenerationFileTests : IDisposable
{
    private static readonly Generation Second = new(2, new NodeId("n-1"), new Incarnation(1_795_536_341_968));

    private readonly TemporaryDirectory _spool = new();
    private readonly PromiseFile _file;

    public GenerationFileTests() => _file = new PromiseFile(_spool.Root);

    public void Dispose() => _spool.Dispose();

    [Fact]
    public void Write_LaterGeneration_ReadsBackAndNamesItsOwnDirectory()
    {
        var table = PromiseTable.Empty with
        {
            Promises = PromiseTable.Empty.Promises.Add(new NodeId("n2"), new Promise(new LogIndex(7), new LogIndex(5))),
            Generation = Second,
        };
        _file.Write(table);
        var read = _file.Read();
        Assert.Equal(Second, read.Generation);
        Assert.Equal(table.Promises, read.Promises);
        Assert.Equal(
            new LogGeneration("2 n-1 1795536341968", "raft-2-n-1-1795536341968"),
            LogGenerations.Present(_spool.Root)
        );
    }

    /// <summary>After a restart, a host still knows that a recovery left it behind.</summary>
    [Fact]
    public void Write_DiscardedSpool_ReadsBack()
    {
        _file.Write(PromiseTable.Empty with { DiscardedIn = Second });
        Assert.Equal((default, Second), (_file.Read().Generation, _file.Read().DiscardedIn));
        _file.Write(PromiseTable.Empty with { Generation = Second, DiscardedIn = Second });
        Assert.Equal((Second, Second), (_file.Read().Generation, _file.Read().DiscardedIn));
    }

    [Fact]
    public void Write_FirstGeneration_IsTheFileThatEarlierReleasesWrote()
    {
        _file.Write(PromiseTable.Empty);
        Assert.Equal("drcm promises 1\nend 0\n", File.ReadAllText(_file.FilePath));
        Assert.Equal("raft", LogGenerations.Present(_spool.Root).Directory);
    }

    [Theory]
    [InlineData("* generation 0 n1 5")]
    [InlineData("* generation -1 n1 5")]
    [InlineData("* generation 1 n1")]
    [InlineData("* generation 1  5")]
    [InlineData("* generation 1 n1 five")]
    [InlineData("* generation 1 n1 5 6")]
    [InlineData("* generation 1 n1 5\n* generation 2 n2 6")]
    public void Read_GenerationDamaged_RefusesAndSaysWhatToDo(string lines)
    {
        File.WriteAllText(_file.FilePath, $"drcm promises 1\n{lines}\nend {lines.Split('\n').Length}\n");
        var refused = Assert.Throws<StartupException>(() => _file.Read());
        Assert.Contains("cannot read '* generation", refused.Message, StringComparison.Ordinal);
        Assert.Contains("copies the log from the other nodes", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>If the process ends during the write, at whatever byte, the file is either the old one or the new
    /// one.</summary>
    [Fact]
    public void Write_CutShortAtEveryByte_TheFormerGenerationStands()
    {
        _file.Write(PromiseTable.Empty with { Generation = Second });
        var next = Second with { Number = 3 };
        _file.Write(PromiseTable.Empty with { Generation = next });
        var whole = File.ReadAllBytes(_file.FilePath);
        _file.Write(PromiseTable.Empty with { Generation = Second });
        for (var length = 0; length <= whole.Length; length++)
        {
            File.WriteAllBytes(_file.FilePath + ".new", whole[..length]);
            Assert.Equal(Second, _file.Read().Generation);
        }
        File.Move(_file.FilePath + ".new", _file.FilePath, overwrite: true);
        Assert.Equal(next, _file.Read().Generation);
    }

    [Fact]
    public void SetAside_MoreThanASpoolKeeps_TheOldestGoAndThePresentOneStays()
    {
        _file.Write(PromiseTable.Empty with { Generation = Second });
        var present = LogGenerations.Of(Second);
        string[] kept = [present.Directory, "raft.removed", "raft-backup", "raft-1-n2-1.copy", "raft-copy-of-1"];
        foreach (var name in kept)
            Directory.CreateDirectory(Path.Combine(_spool.Root, name));
        string[] others = ["raft", .. Enumerable.Range(1, 5).Select(n => $"raft-1-n2-{n}")];
        foreach (var (name, age) in others.Select((n, i) => (n, i)))
            Directory.SetLastWriteTimeUtc(
                Directory.CreateDirectory(Path.Combine(_spool.Root, name)).FullName,
                DateTime.UnixEpoch.AddHours(-age)
            ); // A clock that went back says nothing.
        LogGenerations.RemoveOldest(_spool.Root, present);
        Assert.Equal(
            ["raft-1-n2-5", "raft-1-n2-4", "raft-1-n2-3", "raft-1-n2-2"],
            LogGenerations.SetAside(_spool.Root, present)
        );
        Assert.All(kept, name => Assert.True(Directory.Exists(Path.Combine(_spool.Root, name))));
    }
}
