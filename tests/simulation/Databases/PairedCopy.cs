using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;

namespace Drcm.Simulation.Databases;

/// <summary>One of two nodes without a witness, with its copy and its log. It does at once what its log
/// demands.</summary>
internal sealed class PairedCopy(int number, DatabaseRules rules)
{
    private LogIndex _used;
    private ReplicaRole _role = ReplicaRole.Standby;
    private int _timeline = 1;

    public NodeId Node { get; } = new($"n{number}");

    public string Copy => $"{Node}.1";

    public DatabaseLog Log { get; private set; } = new(rules);

    /// <summary>One character for each row: the node that wrote it.</summary>
    public string Wal { get; private set; } = "";

    /// <summary>Counts how often a node has continued alone. The newest generation counts (T5).</summary>
    public int Generation { get; private set; }

    public bool IsAlone { get; private set; }

    public bool IsUp { get; private set; } = true;

    public bool HasWatched { get; set; } = true;

    public bool IsPrimary => Report(isTogether: false).Role == ReplicaRole.Primary;

    public WalEnd End => new(_timeline, Wal.Length + 1);

    public void Crash() => (IsUp, HasWatched, _role) = (false, false, ReplicaRole.Down);

    public void Start() => (IsUp, _role) = (true, ReplicaRole.Standby);

    public void Write(char by) => Wal += by;

    /// <summary>Continues without the other node.</summary>
    public void GoAlone()
    {
        if (IsAlone)
            return;
        (IsAlone, Log) = (true, Log.Fork(Node, HasWatched));
        Generation++;
    }

    /// <summary>Both nodes vote again, in the newest generation.</summary>
    public void Join(PairedCopy newest)
    {
        (IsAlone, HasWatched) = (false, true);
        (Log, Generation) = (newest.Log, newest.Generation);
    }

    /// <summary>Its data become those of the primary, whatever it had.</summary>
    public void Receive(PairedCopy primary) => (Wal, _timeline) = (primary.Wal, primary._timeline);

    /// <summary>Does what the log demands, and reports it.</summary>
    public ReplicaReport Report(bool isTogether)
    {
        var own = new ReplicaReport(DatabaseLog.Name, Copy, _role, End) { Used = _used };
        var order = ReplicaOrders.Of(Log.Database, Node, own);
        if (order is Promote)
        {
            (_used, _role) = (order.Entry, ReplicaRole.Primary);
            _timeline++;
            return Report(isTogether);
        }
        if (order is not Serve)
            _role = ReplicaRole.Standby;
        return own with
        {
            Entry = order.Entry,
            Role = _role,
            IsSilent = order is DetachReplica,
            Receipt = isTogether ? StreamState.Streaming : StreamState.Lost,
            IsInForce = order is Serve,
            Flushed = isTogether && order is Serve serve ? [.. serve.List.Copies] : [],
        };
    }
}
