using Drcm.StateMachine;

namespace Drcm.Property.Tests.Decisions;

/// <summary>What the leader of a pair knows in addition to the reports.</summary>
/// <param name="ConfirmedBy">The operator whose confirmation let the node continue alone; empty: the arbitrator
/// did.</param>
/// <param name="Lost">The other node's generation, if both had continued alone and that one did not win.</param>
internal sealed record ModelPair(string ConfirmedBy = "", Generation? Lost = null)
{
    /// <summary>The node that continues alone has watched the other one without a gap.</summary>
    public bool HasWatched { get; init; } = true;
}
