using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Simulation.Cluster.Directories;

/// <summary>One host's copy of the directory, what was set aside there, and the records in its spool.</summary>
internal sealed class WorldFolder(World world, WorldHost host)
{
    /// <summary>Number of file names. Few, so that the nodes often write to the same one.</summary>
    public const int Names = 6;

    /// <summary>A power cut undoes the changes since the last flush.</summary>
    private static readonly TimeSpan FlushInterval = TimeSpan.FromSeconds(2);

    private (ImmutableArray<int> Files, ImmutableHashSet<int> Aside) _flushed = ([.. new int[Names]], []);
    private TimeSpan _flushAt;
    private TimeSpan _changedAt;
    private string _spool = host.Identity;
    private bool _wasOn = true;

    public WorldHost Host => host;

    /// <summary>The number of power cuts so far.</summary>
    public int Boot { get; private set; }

    /// <summary>The number of the write that each name holds; 0: there is no such file.</summary>
    public ImmutableArray<int> Files { get; private set; } = [.. new int[Names]];

    public ImmutableHashSet<int> Aside { get; set; } = [];

    /// <summary>The newest write that was made here while the log had the address started, or that has arrived with
    /// a complete push.</summary>
    public int Through { get; set; }

    /// <summary>Pushes to it make no progress.</summary>
    public bool IsSlow { get; set; }

    /// <summary>As if its sshd were stopped.</summary>
    public bool RefusesPushes { get; set; }

    public CopyLineage Lineage { get; set; } = CopyLineage.None;

    public CopyRecord? Record { get; set; }

    public DirectoryFacts Facts =>
        new("www", $"boot {(world.Rules.Directories.KnowsBoots ? Boot : 0)}", world.Now.Ticks, Files.All(w => w == 0));

    public bool IsQuietSince(long ticks) => _changedAt.Ticks <= ticks;

    public void Put(int name, int write) => (Files, _changedAt) = (Files.SetItem(name, write), world.Now);

    public void Flush() => (_flushed, _flushAt) = ((Files, Aside), world.Now + FlushInterval);

    public void Advance()
    {
        if (_wasOn && !host.IsOn)
            ((Files, Aside), Boot) = (_flushed, Boot + 1);
        _wasOn = host.IsOn;
        if (_spool != host.Identity)
            (_spool, Lineage, Record) = (host.Identity, CopyLineage.None, null);
        if (world.Now >= _flushAt)
            Flush();
    }
}
