using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Directories;

/// <summary>The replicated directory of a <see cref="World"/>, and a program that writes to it wherever the address
/// is. A push may destroy a write only if that program has overwritten or deleted it, or if it is set aside. One
/// that was made after the stop is left to the former owner.</summary>
internal sealed class WorldDirectory
{
    /// <summary>Time between two steps of the program and of rsync.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(40);

    /// <summary>Percentage of the steps in which the program writes.</summary>
    private const int WriteShare = 15;

    private readonly World _world;
    private readonly StartChecks _starts;
    private readonly SortedDictionary<NodeId, (WorldFolder Folder, WorldPusher Pusher)> _nodes = [];
    private readonly HashSet<int> _superseded = [0];
    private readonly Dictionary<int, (WorldFolder By, int Boot)> _late = [];
    private TimeSpan _stepAt;
    private long _ticks;
    private int _lines;

    public WorldDirectory(World world)
    {
        (_world, _starts) = (world, new StartChecks(world, this));
        WritesWhileStopping = world.Percent() < 50;
        foreach (var host in world.Hosts.Values)
        {
            var folder = new WorldFolder(world, this, host);
            _nodes[host.Id] = (folder, new WorldPusher(world, this, folder));
        }
    }

    /// <summary>The program still writes during the last push, as a service does that outlives its address.</summary>
    public bool WritesWhileStopping { get; set; }

    /// <summary>Somebody repeats refused pushes with <c>--overwrite</c>.</summary>
    public bool HasOperator { get; set; } = true;

    public int Writes { get; private set; }

    /// <summary>Complete pushes.</summary>
    public int Pushes { get; set; }

    /// <summary>Files that were set aside.</summary>
    public int Kept { get; private set; }

    public WorldFolder Of(NodeId node) => _nodes[node].Folder;

    /// <summary>A script pushes it between n1 and n2, and no row.</summary>
    public bool IsList => _world.Definition.Replications.IsEmpty;

    /// <summary>Its name in the log.</summary>
    public string Name => IsList ? ReplicatedFiles.NameOf("www") : "www";

    public bool Deletes => IsList || _world.Definition.Replications[0].Mode == ReplicationMode.Mirror;

    public ReplicatedFiles? FilesIn(ClusterState state) =>
        state.Definition is null ? null
        : IsList ? ReplicatedFiles.Of(state, Name, new(DirectoryCluster.Slot.Home, new("n2")))
        : ReplicatedFiles.Of(state, _world.Definition.Replications[0]);

    public string NewName() => $"line{++_lines}";

    /// <summary>The wall clock of all hosts, which gives no time twice.</summary>
    public long Tick() => _ticks = Math.Max(_ticks, _world.Now.Ticks) + 1;

    public void EndPushesTo(WorldFolder folder)
    {
        foreach (var (_, pusher) in _nodes.Values)
            pusher.EndPushTo(folder);
    }

    /// <summary>Does what the daemon does before a start and at an orderly stop.</summary>
    /// <returns>True: the script waits for a last push.</returns>
    public bool Holds(NodeId node, WorldScript script)
    {
        var ((folder, pusher), request) = (_nodes[node], script.Request);
        if (request.Resource.Id != DirectoryCluster.Slot.Resource || script.HasTakenEffect)
            return false;
        if (request.Kind == ActionKind.Start)
        {
            EndPushesTo(folder);
            folder.Starting();
            pusher.HasStopped = false;
            if (!IsList)
                folder.Lineage = folder.Lineage.Writing(request.Token);
        }
        return request is { Kind: ActionKind.Stop, Limit: null }
            && script.Life == folder.Host.Life
            && pusher.HandOver(request.Token);
    }

    /// <summary>rsync gives a name the content that the source has.</summary>
    public void Replace(WorldFolder folder, int name, int write, NodeId from)
    {
        var before = folder.Files[name];
        if (before == write)
            return;
        var isLeftToItsWriter =
            _late.TryGetValue(before, out var late)
            && late.By != folder
            && (late.By.Files[name] == before || late.By.Boot != late.Boot);
        if (
            !isLeftToItsWriter
            && !_superseded.Contains(before)
            && !_nodes.Values.Any(n => n.Folder.Aside.Contains(before))
        )
            _world.Fail($"a push of {from} destroys write {before} on {folder.Host.Id}, and nothing is set aside");
        folder.Put(name, write);
    }

    public void SetAside(WorldFolder folder, int name)
    {
        if (folder.Files[name] != 0)
            (folder.Aside, Kept) = (folder.Aside.Add(folder.Files[name]), Kept + 1);
    }

    public void Advance()
    {
        foreach (var (folder, _) in _nodes.Values)
            folder.Advance();
        _starts.Check();
        if (_world.Now < _stepAt)
            return;
        _stepAt = _world.Now + Step;
        foreach (var (folder, pusher) in _nodes.Values)
        {
            if (IsServing(folder.Host, pusher) && _world.Percent() < WriteShare)
                Write(folder, pusher.HasStopped);
            pusher.Advance();
            folder.Publish();
        }
    }

    private bool IsServing(WorldHost host, WorldPusher pusher) =>
        host is { IsOn: true, IsFrozen: false }
        && host.Runs(DirectoryCluster.Slot.Resource)
        && (WritesWhileStopping || pusher.IsPushingEarly || !host.Machine.IsReleasing(DirectoryCluster.Slot.Resource));

    /// <summary>Creates, overwrites or deletes a file. The first one is never deleted.</summary>
    private void Write(WorldFolder folder, bool isLate)
    {
        var name = _world.Random.Below(WorldFolder.Names);
        _superseded.Add(folder.Files[name]);
        folder.Put(name, name > 0 && _world.Percent() < 25 ? 0 : ++Writes);
        if (isLate && folder.Files[name] != 0)
            _late[Writes] = (folder, folder.Boot);
        if (
            _world.Truth.Slots[DirectoryCluster.Slot] is { Phase: SlotPhase.Assigned or SlotPhase.Started } slot
            && slot.Owner == folder.Host.Id
        )
            folder.Through = Writes;
    }
}
