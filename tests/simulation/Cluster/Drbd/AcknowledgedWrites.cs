using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions.Drbd;
using Drcm.StateMachine.Events;

namespace Drcm.Simulation.Cluster.Drbd;

/// <summary>What the writing program remembers. Every copy that is mounted later must have these writes, unless the log
/// has announced their loss, or the window of docs/internals/drbd.md is still open.</summary>
internal sealed class AcknowledgedWrites(World world)
{
    /// <summary>A daemon that can report for this long has closed the window: one look, a second one if its report
    /// about an earlier entry was still under way, and the commit.</summary>
    private static readonly TimeSpan WindowMax = WorldDiskDaemon.PollInterval * 3;

    /// <summary>Copies that miss writes without DRBD's handler, and that the log does not protect yet. Each has the
    /// time since which the daemon of the writing host can report that.</summary>
    private readonly Dictionary<NodeId, (WorldVolume Writer, TimeSpan Since)> _windows = [];

    /// <summary>How many writes a copy lacked when their loss was accepted.</summary>
    private readonly Dictionary<NodeId, int> _accepted = [];

    /// <summary>Entries whose end has been reported. They protect nothing any more.</summary>
    private readonly HashSet<(NodeId Node, LogIndex At)> _vouched = [];

    public int Count { get; private set; }

    public TimeSpan NewestAt { get; private set; }

    /// <summary>Mounts that have lost writes, as announced.</summary>
    public int Losses { get; private set; }

    /// <summary>Mounts that have lost writes in the window.</summary>
    public int LossesInWindow { get; private set; }

    /// <summary>See <see cref="WorldVolume.IsThawedByMistake"/>. The newer copy keeps its writes, and DRBD reports a
    /// split brain when its disk is back.</summary>
    public bool HasThawedByMistake { get; private set; }

    public void Vouch(ReportDisk report) => _vouched.Add((report.Node, report.At));

    public void Read(EventBatch batch)
    {
        foreach (var entry in batch.Events)
        {
            if (
                entry.Event is DiskCurrent e
                && entry.Reason.EndsWith(ReplicatedDisks.LossAccepted, StringComparison.Ordinal)
            )
                _accepted[e.Node] = world.Drbd!.Of(e.Node)!.Kernel.Lacks;
        }
    }

    /// <summary>The program reads what it has written before, and writes once more.</summary>
    /// <param name="source">The copy that it reads from.</param>
    public void Write(WorldVolume writer, WorldVolume source)
    {
        if (writer.IsThawedByMistake)
        {
            if (!source.Kernel.IsStray)
                world.Say($"!!! {writer.Host.Id} writes to its old copy again");
            HasThawedByMistake = source.Kernel.IsStray = true;
            return;
        }
        if (source.Kernel.Lacks > 0)
            Lose(writer, source);
        source.Kernel.IsStray = false;
        (Count, NewestAt) = (Count + 1, world.Now);
        if (writer.Kernel.Write() is { Lacks: 1 } && (writer.Kernel.IsConnected || !writer.HasAsked))
            _windows[source.Peer.Host.Id] = (writer, world.Now);
    }

    /// <summary>Closes the window of a copy.</summary>
    public void Watch(WorldVolume copy)
    {
        var node = copy.Host.Id;
        if (copy.Kernel.Lacks == 0)
            _accepted.Remove(node);
        if (!_windows.TryGetValue(node, out var window))
            return;
        var state = window.Writer.Host.Log.State;
        var isTold =
            DiskCluster.RecordIn(state).Outdated.TryGetValue(node, out var at) && !_vouched.Contains((node, at));
        var canReport =
            window.Writer is { Kernel.IsUp: true, Daemon.CanReport: true }
            && state.Slots[DiskCluster.Slot].IsPlacedOn(window.Writer.Host.Id);
        if (copy.Kernel.Lacks == 0 || isTold || (canReport && world.Now - window.Since >= WindowMax))
            _windows.Remove(node);
        else if (!canReport)
            _windows[node] = window with { Since = world.Now };
    }

    private void Lose(WorldVolume writer, WorldVolume source)
    {
        var (node, lacks) = (source.Host.Id, source.Kernel.Lacks);
        var how = $"{writer.Host.Id} uses the copy of {node}, which lacks {lacks} acknowledged writes";
        if (_accepted.Remove(node, out var accepted) && lacks <= accepted)
            Losses++;
        else if (_windows.Remove(node))
            LossesInWindow++;
        else
            world.Fail($"{how}, and the log has announced no loss");
        world.Say($"!!! {how}");
        (source.Kernel.Lacks, source.Kernel.Peer.IsStray) = (0, true);
    }
}
