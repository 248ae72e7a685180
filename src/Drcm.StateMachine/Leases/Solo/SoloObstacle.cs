namespace Drcm.StateMachine.Leases.Solo;

/// <summary>What keeps one node of a pair from continuing alone.</summary>
public enum SoloObstacle
{
    None,

    Changing,
    NotArmed,
    Heard,
    ArbitratorSilent,
    PeerAnswers,
    NotTheLast,
    Unproven,
    TooEarly,
    NotUp,
    Leaving,
    Flushing,
    NoSharedGateway,
    GaveUp,
}

/// <summary>Texts for the obstacles, each with what an operator can do about it.</summary>
internal static class SoloObstacles
{
    /// <param name="arbitrators">Addresses of the arbitrators.</param>
    /// <param name="needed">How long the other node must be silent before this one is sure.</param>
    /// <returns>A clause, followed by a semicolon and the remedy if there is one.</returns>
    public static string? Words(SoloObstacle obstacle, NodeId peer, string arbitrators, TimeSpan needed) =>
        obstacle switch
        {
            SoloObstacle.None => null,
            SoloObstacle.Changing => "it is about to change generations",
            SoloObstacle.NotArmed => $"the log does not show yet that both nodes know the voters; bring {peer} back",
            SoloObstacle.Heard => $"{peer} is reachable",
            SoloObstacle.ArbitratorSilent when arbitrators.Length == 0 =>
                $"no fence agent has switched {peer} off yet; {Confirm(peer)}",
            SoloObstacle.ArbitratorSilent =>
                $"{arbitrators} does not answer, so this node may be the one that is cut off; {Confirm(peer)}",
            SoloObstacle.NoSharedGateway =>
                $"the nodes share no default gateway, so nothing shows which one is cut off; {Confirm(peer)}",
            SoloObstacle.PeerAnswers =>
                $"the host of {peer} answers, so it may still run its resources; start drcmd there, "
                    + "or switch that host off",
            SoloObstacle.NotTheLast => $"{peer} may have continued after this node; start it, or {Confirm(peer)}",
            SoloObstacle.Unproven =>
                $"{peer} has not answered on the way to {arbitrators} since this daemon started, so its silence there "
                    + $"proves nothing; start it, or {Confirm(peer)}",
            SoloObstacle.TooEarly => $"the other node has to be silent first for {StateMachine.Words.Seconds(needed)}",
            SoloObstacle.NotUp => "the log does not have this run of drcmd as up",
            SoloObstacle.Leaving => "it is handing over its own resources",
            SoloObstacle.GaveUp =>
                $"it has given up, because it could not write its spool; it joins {peer} again when its disk works",
            SoloObstacle.Flushing => "it is writing a promise to disk",
        };

    /// <summary>Both nodes run, but one has no vote, and the other may not continue alone beside it.</summary>
    public static string LostSpool(NodeId node, NodeId other) =>
        $"{node} has lost its spool; if this lasts, switch {node} off, "
        + $"run drcm node confirm-down {ShellWords.Quoted(node)} on {other}, and start {node} again. "
        + $"{node} may have the newest data, so accept no loss before it is back";

    private static string Confirm(NodeId peer) =>
        $"once you have seen that {peer} is off: drcm node confirm-down {ShellWords.Quoted(peer)}";
}
