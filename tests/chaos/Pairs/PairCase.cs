using Drcm.TestHosts;
using static Drcm.TestHosts.PairEnd;

namespace Drcm.Chaos.Pairs;

/// <summary>What happens to a daemon of a pair.</summary>
internal enum DaemonFate
{
    Runs,

    /// <summary>SIGKILL, without a restart.</summary>
    Killed,

    /// <summary>SIGSTOP.</summary>
    Frozen,
}

/// <summary>One fault of a pair. Before it, all resources are at home.</summary>
/// <param name="Name">As the table shows it.</param>
/// <param name="Cuts">Connections on which frames are dropped, each in one direction.</param>
internal sealed record PairCase(string Name, ImmutableArray<(PairEnd From, PairEnd To)> Cuts)
{
    /// <summary>Replaces <see cref="Cuts"/> for another period of the same length; empty: there is none.</summary>
    public ImmutableArray<(PairEnd From, PairEnd To)> ThenCuts { get; init; } = [];

    public bool IsGatewayDead { get; init; }

    /// <summary>The first host loses its power.</summary>
    public bool IsHostDead { get; init; }

    public DaemonFate Daemon { get; init; }

    public static ImmutableArray<PairCase> All { get; } = [.. Links().Concat(Combined()).Concat(Fates())];

    private static ImmutableArray<(PairEnd, PairEnd)> Both(PairEnd a, PairEnd b) => [(a, b), (b, a)];

    private static ImmutableArray<(PairEnd, PairEnd)> KeepAlive => Both(KeepAlive1, KeepAlive2);

    private static ImmutableArray<(PairEnd, PairEnd)> Service => Both(Service1, Service2);

    private static ImmutableArray<(PairEnd, PairEnd)> Gateway1 => Both(Service1, Gateway);

    private static ImmutableArray<(PairEnd, PairEnd)> Gateway2 => Both(Service2, Gateway);

    private static IEnumerable<PairCase> Links()
    {
        (string Name, PairEnd A, PairEnd B)[] links =
        [
            ("keep-alive link", KeepAlive1, KeepAlive2),
            ("service network between the hosts", Service1, Service2),
            ("gateway from host 1", Service1, Gateway),
            ("gateway from host 2", Service2, Gateway),
        ];
        foreach (var (name, a, b) in links)
        {
            yield return new($"{name} cut", Both(a, b));
            yield return new($"{name} cut one way, packets from {Word(a)} lost", [(a, b)]);
            yield return new($"{name} cut one way, packets from {Word(b)} lost", [(b, a)]);
        }
    }

    private static IEnumerable<PairCase> Combined()
    {
        yield return new("both gateways cut", [.. Gateway1, .. Gateway2]);
        yield return new("keep-alive link and gateway from host 1 cut", [.. KeepAlive, .. Gateway1]);
        yield return new(
            "service network and gateway from host 1 cut (host 1 off the network)",
            [.. Service, .. Gateway1]
        );
        yield return new("keep-alive link and service network cut, gateway from both", [.. KeepAlive, .. Service]);
        yield return new(
            "keep-alive link and service network cut one way, packets from host 1 lost",
            [(KeepAlive1, KeepAlive2), (Service1, Service2)]
        );
        yield return new(
            "keep-alive link and service network cut one way, packets from host 2 lost",
            [(KeepAlive2, KeepAlive1), (Service2, Service1)]
        );
        yield return new(
            "all cut, gateway from host 2 alone (host 1 cut off)",
            [.. KeepAlive, .. Service, .. Gateway1]
        );
        yield return new(
            "all cut, gateway from host 1 alone (host 2 cut off)",
            [.. KeepAlive, .. Service, .. Gateway2]
        );
        yield return new(
            "all cut, gateway from host 2 alone, then from host 1 alone",
            [.. KeepAlive, .. Service, .. Gateway1]
        )
        {
            ThenCuts = [.. KeepAlive, .. Service, .. Gateway2],
        };
        yield return new(
            "all cut, host 1 reaches the gateway, but gets no answer",
            [.. KeepAlive, .. Service, (Gateway, Service1)]
        );
        yield return new(
            "all cut, host 1 receives from the gateway, but cannot send to it",
            [.. KeepAlive, .. Service, (Service1, Gateway)]
        );
        yield return new("all links cut", [.. KeepAlive, .. Service, .. Gateway1, .. Gateway2]);
    }

    private static IEnumerable<PairCase> Fates()
    {
        yield return new("gateway dead", []) { IsGatewayDead = true };
        yield return new("gateway dead, keep-alive link cut", KeepAlive) { IsGatewayDead = true };
        yield return new("gateway dead, keep-alive link and service network cut", [.. KeepAlive, .. Service])
        {
            IsGatewayDead = true,
        };
        yield return new("host 1 dead", []) { IsHostDead = true };
        yield return new("host 1 dead, gateway dead", []) { IsHostDead = true, IsGatewayDead = true };
        yield return new("host 1 dead, gateway from host 2 cut one way", [(Gateway, Service2)]) { IsHostDead = true };
        yield return new("daemon of host 1 killed, not started again", []) { Daemon = DaemonFate.Killed };
        yield return new("daemon of host 1 frozen", []) { Daemon = DaemonFate.Frozen };
        yield return new("daemon of host 1 killed, keep-alive link and service network cut", [.. KeepAlive, .. Service])
        {
            Daemon = DaemonFate.Killed,
        };
        yield return new("daemon of host 1 frozen, all its links cut", [.. KeepAlive, .. Service, .. Gateway1])
        {
            Daemon = DaemonFate.Frozen,
        };
        yield return new(
            "host 1 dead, everything cut, gateway dead",
            [.. KeepAlive, .. Service, .. Gateway1, .. Gateway2]
        )
        {
            IsHostDead = true,
            IsGatewayDead = true,
        };
    }

    private static string Word(PairEnd end) =>
        end switch
        {
            Service1 or KeepAlive1 => "host 1",
            Service2 or KeepAlive2 => "host 2",
            Gateway => "gateway",
        };
}
