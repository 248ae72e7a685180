using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Directories;

/// <summary>The replicated directory of a <see cref="World"/>, and a program that writes to it wherever the address
/// is. A push may destroy a write only if that program has overwritten or deleted it, or if it is set aside.</summary>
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
    private TimeSpan _stepAt;
    private int _runs;

    public WorldDirectory(World world)
    {
        (_world, _starts) = (world, new StartChecks(world, this));
        WritesWhileStopping = world.Percent() < 50;
        foreach (var host in world.Hosts.Values)
        {
            var folder = new WorldFolder(world, host);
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

    public string NewRun() => $"run{++_runs}";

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
            folder.Lineage = folder.Lineage.Writing(request.Token);
        }
        return request is { Kind: ActionKind.Stop, Limit: null }
            && script.Life == folder.Host.Life
            && pusher.HandOver(request.Token);
    }

    /// <summary>rsync gives a name the content that the source has.</summary>
    public void Replace(WorldFolder folder, int name, int write, bool keeps, NodeId from)
    {
        var before = folder.Files[name];
        if (before == write)
            return;
        if (keeps)
            SetAside(folder, name);
        if (!_superseded.Contains(before) && !_nodes.Values.Any(n => n.Folder.Aside.Contains(before)))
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
            if (IsServing(folder.Host) && _world.Percent() < WriteShare)
                Write(folder);
            pusher.Advance();
        }
    }

    private bool IsServing(WorldHost host) =>
        host is { IsOn: true, IsFrozen: false }
        && host.Runs(DirectoryCluster.Slot.Resource)
        && (WritesWhileStopping || !host.Machine.IsReleasing(DirectoryCluster.Slot.Resource));

    /// <summary>Creates, overwrites or deletes a file. The first one is never deleted.</summary>
    private void Write(WorldFolder folder)
    {
        var name = _world.Random.Below(WorldFolder.Names);
        _superseded.Add(folder.Files[name]);
        folder.Put(name, name > 0 && _world.Percent() < 25 ? 0 : ++Writes);
        if (
            _world.Truth.Slots[DirectoryCluster.Slot] is { Phase: SlotPhase.Started } slot
            && slot.Owner == folder.Host.Id
        )
            folder.Through = Writes;
    }
}
