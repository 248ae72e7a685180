using Drcm.StateMachine;
using Drcm.StateMachine.Cluster;
using Drcm.StateMachine.Databases;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>What clients remember. Every later primary must have these rows, unless the log has announced their loss.</summary>
internal sealed class AcknowledgedRows(World world)
{
    /// <summary>Promotions that followed a <c>database.loss_accepted</c>, and whose loss clients have not seen yet.</summary>
    private readonly HashSet<Promotion> _announced = [];
    private string _rows = "";
    private bool _isPromotionForgotten;

    /// <summary>All rows that were ever acknowledged.</summary>
    public int Count { get; private set; }

    /// <summary>When the newest row was acknowledged.</summary>
    public TimeSpan NewestAt { get; private set; }

    public int Promotions { get; private set; }

    /// <summary>Promotions that have lost rows, as announced.</summary>
    public int Losses { get; private set; }

    /// <summary>Rows were lost without an announcement, in the one case that is documented as not covered (<see cref="Recover"/>).</summary>
    public bool HasUncoveredLoss { get; private set; }

    /// <summary>A recovered log may lack a promotion, and name a last primary that has survived. Then the leader sees no loss to accept.</summary>
    /// <param name="lost">The newest state of the log that was given up.</param>
    public void Recover(ClusterState lost, ClusterState recovered) => _isPromotionForgotten |=
        DatabaseCluster.RecordIn(recovered) is { Last: var last } && last != DatabaseCluster.RecordIn(lost)?.Last && !RecoveryState.StillLost(recovered).Contains(last.Node);

    /// <summary>One entry of a log has led from one state to the other.</summary>
    public void Read(ClusterState before, ClusterState after)
    {
        if (DatabaseCluster.RecordIn(before) is { IsLossAccepted: true } former && DatabaseCluster.RecordIn(after) is { } record && record.Last != former.Last) _announced.Add(record.Last);
    }

    /// <summary>Clients can read all rows of a new primary, so none of them may be lost later.</summary>
    public void Show(NodeId primary, string wal, ImmutableArray<Promotion> history)
    {
        Promotions++;
        var isAnnounced = _announced.RemoveWhere(history.Contains) > 0;
        if (!wal.StartsWith(_rows, StringComparison.Ordinal))
        {
            if (isAnnounced) Losses++;
            else Lose($"{primary} becomes primary without {Missing(wal)} acknowledged rows, and the log has announced no loss");
        }
        _rows = wal;
    }

    /// <summary>Every commit that PostgreSQL may acknowledge counts as acknowledged.</summary>
    public void Acknowledge(NodeId primary, string rows)
    {
        if (_rows.StartsWith(rows, StringComparison.Ordinal)) return;
        if (!rows.StartsWith(_rows, StringComparison.Ordinal)) Lose($"{primary} acknowledges a row, and lacks {Missing(rows)} that were acknowledged before");
        (Count, NewestAt, _rows) = (Count + rows.Length - _rows.AsSpan().CommonPrefixLength(rows), world.Now, rows);
    }

    private void Lose(string how)
    {
        if (!_isPromotionForgotten) world.Fail(how);
        else world.Say($"!!! {how}");
        HasUncoveredLoss |= _isPromotionForgotten;
    }

    private int Missing(string wal) => _rows.Length - _rows.AsSpan().CommonPrefixLength(wal);
}
