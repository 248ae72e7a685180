using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>Messages that the guard of a dead daemon sends to the other node of a pair (T4).</content>
internal sealed partial class WorldGuard
{
    /// <summary>Number of messages in the time of one lease.</summary>
    private const int BeatsPerLease = 4;

    private TimeSpan _speaksAt;

    /// <summary>The message, signed by the daemon, in the memory that daemon and guard share.</summary>
    public AnswerMessage? Word { get; set; }

    private void Speak()
    {
        if (Word is not { } word || world.Now < _speaksAt)
            return;
        if (world.Rules.GuardSpeaksForTheDeadAlone && (host.HasDaemon || _isTableNew || !_core.HoldsNothing))
            return;
        _speaksAt = world.Now + (world.InForce.Timing.Lease / BeatsPerLease);
        world.Network.Send(host.Id, word.To, word);
    }
}
