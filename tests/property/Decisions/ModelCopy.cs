using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.State;

namespace Drcm.Property.Tests.Decisions;

/// <summary>A host's copy of a replicated database. It does at once what the log says, unless the test changes
/// that.</summary>
internal sealed class ModelCopy(string database, NodeId node)
{
    private ReplicaReport _last = new(database, $"{node}.1", ReplicaRole.Standby, default);

    /// <summary>Its promotions fail.</summary>
    public bool IsWeak { get; set; }

    /// <summary>It does not get to its next order.</summary>
    public bool IsSlow { get; set; }

    /// <summary>PostgreSQL crashes, and starts as a replica.</summary>
    public void Crash() => _last = _last with { Role = ReplicaRole.Standby };

    /// <summary>PostgreSQL has not answered its daemon for D. That ends with <see cref="IsSlow"/>.</summary>
    public void Stall() => (IsSlow, _last) = (true, _last with { Role = ReplicaRole.Down });

    /// <summary>It has received no WAL for D. That ends with <see cref="IsSlow"/>.</summary>
    public void LosePrimary() => (IsSlow, _last) = (true, _last with { Receipt = StreamState.Lost });

    public void Fill(bool isFull) => _last = _last with { IsUnable = isFull };

    /// <summary>Changes what its reports say besides role and position.</summary>
    public void Say(Func<ReplicaReport, ReplicaReport> change) => _last = change(_last);

    /// <summary>From now on, it receives through a slot of its own.</summary>
    public void TakeSlot() => _last = _last with { Copy = $"{_last.Copy}{ReplicaName.WithSlot}" };

    /// <summary>The copy lacks the newest row.</summary>
    public void Lag() => _last = _last with { End = _last.End with { Position = _last.End.Position - 1 } };

    public ReplicaReport Report(ClusterState state)
    {
        if (IsSlow)
            return _last;
        var known = state.Databases.GetValueOrDefault(database);
        // A promotion that has failed has begun no timeline that a standby could have received.
        if (
            known is { AwaitsPrimary: true, Last: var last }
            && last.Node != node
            && _last.End > last.From
            && known.Failed.GetValueOrDefault(last.Node) == known.TakeoverAt
            && _last.Entry == last.At
        )
            _last = _last with { End = last.From };
        return _last =
            IsWeak && ReplicaOrders.Of(known, node, _last) is Promote order
                ? _last with
                {
                    Entry = order.Entry,
                    Used = order.Entry,
                    Role = ReplicaRole.Down,
                }
                : PredictedReplica.After(_last, known, node);
    }
}
