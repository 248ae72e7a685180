using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Postgres;

/// <summary>What clients remember. Every later primary must have these rows, unless the log has announced their
/// loss.</summary>
internal sealed class AcknowledgedRows(World world)
{
    /// <summary>Promotions that followed a <c>database.loss_accepted</c>, and whose loss clients have not seen
    /// yet.</summary>
    private readonly HashSet<Promotion> _announced = [];
    private string _rows = "";

    /// <summary>All rows that were ever acknowledged.</summary>
    public int Count { get; private set; }

    /// <summary>When the newest row was acknowledged.</summary>
    public TimeSpan NewestAt { get; private set; }

    public int Promotions { get; private set; }

    /// <summary>Promotions that have lost rows, as announced.</summary>
    public int Losses { get; private set; }

    /// <summary>A node that was given up has acknowledged rows, and no log has named it since; null: none
    /// has.</summary>
    public NodeId? Unnamed { get; private set; }

    /// <summary>One entry of a log has led from one state to the other.</summary>
    public void Read(ClusterState before, ClusterState after)
    {
        if (
            DatabaseCluster.RecordIn(before) is { IsLossAccepted: true } former
            && DatabaseCluster.RecordIn(after) is { } record
            && record.Last != former.Last
        )
            _announced.Add(record.Last);
        if (after.Pair?.Lost.Owner == Unnamed)
            Unnamed = null;
    }

    /// <summary>Clients can read all rows of a new primary, so none of them may be lost later.</summary>
    public void Show(NodeId primary, string wal, ImmutableArray<Promotion> history)
    {
        if (IsGivenUp(primary))
            return;
        Promotions++;
        var isAnnounced = _announced.RemoveWhere(history.Contains) > 0;
        if (!wal.StartsWith(_rows, StringComparison.Ordinal))
        {
            if (isAnnounced)
                Losses++;
            else
                world.Fail(
                    $"{primary} becomes primary without {Missing(wal)} acknowledged rows, and the log has "
                        + "announced no loss"
                );
        }
        _rows = wal;
    }

    /// <summary>Every commit that PostgreSQL may acknowledge counts as acknowledged.</summary>
    public void Acknowledge(NodeId primary, string rows)
    {
        if (_rows.StartsWith(rows, StringComparison.Ordinal))
            return;
        if (IsGivenUp(primary))
        {
            Unnamed = primary;
            return;
        }
        if (!rows.StartsWith(_rows, StringComparison.Ordinal))
            world.Fail($"{primary} acknowledges a row, and lacks {Missing(rows)} that were acknowledged before");
        (Count, NewestAt, _rows) = (Count + rows.Length - _rows.AsSpan().CommonPrefixLength(rows), world.Now, rows);
    }

    /// <summary>One of a pair was declared lost for good, and runs again. It continues alone until it hears of the
    /// other node.</summary>
    private bool IsGivenUp(NodeId primary) =>
        world.IsPair
        && world.Database!.Operator.Lost == primary
        && DatabaseCluster.RecordIn(world.Truth) is { Loss: { } loss, Last: var last }
        && loss.Node != primary
        && last.Node != primary;

    private int Missing(string wal) => _rows.Length - _rows.AsSpan().CommonPrefixLength(wal);
}
