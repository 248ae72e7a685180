using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Simulation.Cluster.Directories;

/// <summary>One host's copy of the directory, what was set aside there, and what <c>LocalCopy</c> knows about it.
/// </summary>
internal sealed class WorldFolder(World world, WorldDirectory directory, WorldHost host)
{
    /// <summary>Number of file names. Few, so that the nodes often write to the same one.</summary>
    public const int Names = 6;

    /// <summary>A power cut undoes the changes since the last flush.</summary>
    private static readonly TimeSpan FlushInterval = TimeSpan.FromSeconds(2);

    private (ImmutableArray<int>, ImmutableArray<long>, long, ImmutableHashSet<int>) _flushed = (
        [.. new int[Names]],
        [.. new long[Names]],
        0,
        []
    );
    private ImmutableArray<long> _changed = [.. new long[Names]];
    private CopyRecord _stored = CopyRecord.None;
    private (long Life, CopyStamp Stamp, bool IsIncoming) _published;
    private TimeSpan _flushAt;
    private string _spool = host.Identity;
    private long _life;
    private bool _wasOn = true;

    public WorldHost Host => host;

    /// <summary>The number of power cuts so far.</summary>
    public int Boot { get; private set; }

    /// <summary>The number of the write that each name holds; 0: there is no such file.</summary>
    public ImmutableArray<int> Files { get; private set; } = [.. new int[Names]];

    /// <summary>The time of the newest change.</summary>
    public long ChangedAt => _changed.Max();

    public ImmutableHashSet<int> Aside { get; set; } = [];

    /// <summary>The newest write that was made here before the log revoked the address, or that has arrived with a
    /// complete push.</summary>
    public int Through { get; set; }

    /// <summary>Pushes to it make no progress.</summary>
    public bool IsSlow { get; set; }

    /// <summary>As if its sshd were stopped.</summary>
    public bool RefusesPushes { get; set; }

    public CopyLineage Lineage { get; set; } = CopyLineage.None;

    public CopyRecord Record { get; private set; } = CopyRecord.None;

    public DirectoryFacts Facts => new("www", $"boot {(Rules.BootEndsLine ? Boot : 0)}", directory.Tick(), IsEmpty);

    public bool IsEmpty => Files.All(write => write == 0);

    private CopyLine? Line { get; set; }

    private bool IsIncoming { get; set; }

    private long FolderChanged { get; set; }

    private DirectoryRules Rules => world.Rules.Directories;

    /// <summary>The ctime of a file, or that of the folder if it is missing.</summary>
    public long ChangedNear(int name) => Files[name] == 0 ? FolderChanged : _changed[name];

    public void Put(int name, int write)
    {
        _changed = _changed.SetItem(name, directory.Tick());
        if (write == 0 || Files[name] == 0)
            FolderChanged = _changed[name];
        Files = Files.SetItem(name, write);
    }

    public void Flush() => _flushed = (Files, _changed, FolderChanged, Aside);

    public void Starting() => Line = Line?.Seeing(IsEmpty, directory.NewName()).Starting(directory.Tick());

    public CopyLine Own(LogIndex token)
    {
        var facts = Facts;
        Line = CopyLine.Of(Line, Record, token, facts, "", directory.NewName()).Seeing(IsEmpty, directory.NewName());
        if (!facts.IsEmpty || Record.Place == facts.Place)
            Note(Record.Writing(Line, facts));
        return Line;
    }

    public void Stopping(LogIndex token)
    {
        var (line, now) = (Own(token), directory.Tick());
        if (Record.Token == token)
            Note(Record.Stopping(now));
        Line = line.IsIdle ? line : line with { IsIdle = true, Began = now };
    }

    public void Receiving() => (Line, IsIncoming) = (null, true);

    public void Accept(LogIndex token, string line) => Note(Record.Accepting(token, line, Facts));

    public void TakeLine() => Line = CopyLine.Handed(Record, Facts);

    public void Received(CopyStamp stamp, bool isLast)
    {
        (Record, IsIncoming) = (Record.Received(stamp, isLast, directory.Tick()), false);
        if (Record.IsFinal || !Rules.TakeoverEndsLine)
            TakeLine();
    }

    public void Advance()
    {
        if (_wasOn && !host.IsOn)
        {
            ((Files, _changed, FolderChanged, Aside), Boot) = (_flushed, Boot + 1);
            Line = Rules.BootEndsLine ? null : Line;
        }
        _wasOn = host.IsOn;
        if (_spool != host.Identity)
            (_spool, Lineage, Record, _stored) = (host.Identity, CopyLineage.None, CopyRecord.None, CopyRecord.None);
        if (_life != host.Life)
            (_life, Record, IsIncoming) = (host.Life, _stored, false);
        if (world.Now < _flushAt)
            return;
        Flush();
        _flushAt = world.Now + FlushInterval;
        if (host.IsTakingPart)
            _stored = Record;
    }

    /// <summary>Gives the stamp to the keep-alives.</summary>
    public void Publish()
    {
        var (stamp, before) = (Record.Stamp, _published);
        if (!host.IsTakingPart || (_published = (host.Life, stamp, IsIncoming)) == before)
            return;
        var (through, changedAt) = (TimeOf(stamp.Through), TimeOf(stamp.ChangedAt));
        host.TellCopies(
            stamp.Through > 0 ? [new CopyReport(directory.Name, stamp.Token, through, changedAt, IsIncoming)] : []
        );

        static DateTimeOffset TimeOf(long ticks) => DateTimeOffset.UnixEpoch.AddTicks(ticks);
    }

    private void Note(CopyRecord record)
    {
        if (record != Record)
            Record = _stored = record;
    }
}
