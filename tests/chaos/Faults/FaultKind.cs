using Drcm.TestHosts;

namespace Drcm.Chaos.Faults;

/// <summary>Faults of a host. The report shows these names in words.</summary>
internal enum FaultKind
{
    /// <summary>SIGKILL.</summary>
    KillDaemon,
    KillGuard,
    KillBoth,

    /// <summary>SIGSTOP, and SIGCONT when the fault is healed.</summary>
    StopDaemon,
    StopBoth,

    /// <summary>Loss of power. The host boots again when the fault is healed.</summary>
    HostGone,

    /// <summary>The host is cut off from some of the others, in both directions.</summary>
    CutToSome,

    /// <summary>The host is cut off from one of the others or from all, in one direction.</summary>
    CutOneWay,

    /// <summary>30 % of the frames are lost in each direction.</summary>
    Loss,
    DiskFull,

    /// <summary>Every run of a script takes a second or two longer.</summary>
    SlowScripts,
}

/// <summary>One fault of a step.</summary>
/// <param name="Host">Number of the affected host.</param>
/// <param name="Peers">For cuts: the hosts that it can no longer reach.</param>
/// <param name="IsRestarted">A killed daemon is started again at once, as a service manager does. False: it is started
/// when the fault is healed.</param>
/// <param name="Direction">Only for one-way cuts.</param>
internal sealed record Fault(FaultKind Kind, int Host, int[] Peers, bool IsRestarted, LinkDirection Direction)
{
    /// <summary>The node stays owner, voter and member of the log.</summary>
    public bool IsHarmless => Kind is FaultKind.KillGuard or FaultKind.SlowScripts;

    public static string Words(FaultKind kind) =>
        kind switch
        {
            FaultKind.KillDaemon => "kill daemon",
            FaultKind.KillGuard => "kill guard",
            FaultKind.KillBoth => "kill both",
            FaultKind.StopDaemon => "stop daemon",
            FaultKind.StopBoth => "stop both",
            FaultKind.HostGone => "host gone",
            FaultKind.CutToSome => "cut to some peers",
            FaultKind.CutOneWay => "one-way cut",
            FaultKind.Loss => "30 % loss",
            FaultKind.DiskFull => "disk full",
            FaultKind.SlowScripts => "slow scripts",
        };

    public override string ToString() =>
        $"{Words(Kind)} on node{Host}"
        + (
            Peers.Length > 0
                ? $" {(Direction == LinkDirection.ToHost ? "from" : "to")} "
                    + $"{string.Join('+', Peers.Select(p => $"node{p}"))}"
                : ""
        )
        + (IsRestarted ? ", started again at once" : "");
}
