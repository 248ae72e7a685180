using Drcm.Bench;
using Drcm.Bench.Clients;
using Drcm.Bench.Log;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

const string usage = """
    Usage: Drcm.Bench takeover [--fast] [--runs N]        a follower's host gone to its floating address's first answer
                                                          elsewhere (default 10 runs);
                                                          --fast: keep-alives every 20 ms, D = 200 ms
           Drcm.Bench takeover --addresses N [--runs N]   many addresses on one host that loses its power, beside
                                                          keepalived with the same (default 3 runs)
           Drcm.Bench takeover-leader [--fast] [--runs N] the same with the leader's host
           Drcm.Bench takeover-frozen [--fast] [--runs N] the same with a follower's daemon stopped by SIGSTOP
           Drcm.Bench takeover-audit [--fast] [--runs N]  as takeover, while nobody can write his audit history
           Drcm.Bench takeover-solo [--fast] [--runs N]   the same with two nodes alone, of which the other one goes on
                                                          by arbitration (default 20 runs)
           Drcm.Bench takeover-busy [--runs N]            as takeover with D = 160 ms, without and with a load of 20
           Drcm.Bench takeover-check [--runs N]           a service that ends on one host and runs on the others, to the
                                                          address's first answer there; beside keepalived
           Drcm.Bench move [--fast] [--runs N]            an address moved by an operator, and taken back: how long it
                                                          does not answer
           Drcm.Bench shutdown [--fast] [--runs N]        the same when its owner's daemon is ended in order, and
                                                          started again
           Drcm.Bench clients [ROW…] [--runs N] [--busy-seconds N]
                                                   failovers as clients feel them, beside keepalived. Rows: cut, move,
                                                   connections, pause, postgres, pair, nginx, busy (default: all, with
                                                   5 runs and 3600 s; a short pass: --runs 1 --busy-seconds 20)
           Drcm.Bench idle [--seconds N]           processor time and memory of daemons that have nothing to do (default
                                                   30 s)
           Drcm.Bench scale [--slow] [--nodes N]   first start, rest, a change, a new leader and the loss of a third,
                                                   with ten addresses on each node (default 100 nodes;
                                                   --slow: D = 7.5 s)
           Drcm.Bench scale [--slow] --resources N  what an entry costs a node that does not vote, with 100 and with N
                                                   resources on ten nodes
           Drcm.Bench slow-member                  what a voter with a slow disk, a bad link or a pause costs the
                                                   others; needs strace
           Drcm.Bench events [--events N]          memory of the daemons over many events (default 1000000)
           Drcm.Bench witness [--seconds N]        processor time, memory and traffic of a witness of two nodes
           Drcm.Bench hot-functions [--seconds N]  what idle daemons run, for src/Drcm.Node/hot-functions.txt; needs
                                                   DRCM_PROGRAMS as make has left them (default 65 s for each of four
                                                   clusters)
           Drcm.Bench log [--etcd] [--rounds N]    throughput and latency of three members of the log, with --etcd
                                                   beside three of etcd (default 3 rounds)
           Drcm.Bench log-kill [--etcd] [--rounds N]  time without a write after the leading process was killed (default
                                                   10 rounds)
           Drcm.Bench log-million [--entries N]    memory and disk of three members over a million entries
           Drcm.Bench log-catchup [--entries N]    how fast a member that missed entries comes back, and what that costs
                                                   the others (default 200000)

           Drcm.Bench sight [--resources N]        a scrape of /metrics with many resources (default 1000), and an
                                                   event's way to those who follow
           Drcm.Bench plan [--nodes N]             what a look ahead costs, with 100 resources on each node (default 100
                                                   nodes)
           Drcm.Bench audit [--events N]           a year's events into state, into audit.db, and asked for again
                                                   (default 1000000)
           Drcm.Bench compare OLD NEW BENCHMARK…   that benchmark with the programs in two folders, in turn, three times

    All but audit, plan, sight and the ones of the log need root: three hosts in network namespaces, as the tests use
    them.
    """;

if (args is [DrcmMember.Verb, .. var member])
{
    return await DrcmMember.RunAsync(member);
}

if (args is [FunctionTrace.Verb, var traced, var program])
{
    new FunctionTrace(int.Parse(traced), NativeCode.Of(program)).Run();
    return 0;
}

if (args is [WaitingClients.ServerVerb])
    return WaitingClients.Serve();

if (args is ["compare", var old, var changed, _, ..])
    return await Comparison.RunAsync([old, changed], args[3..]);

await using var ownRun = await TestRun.BeginAsync(CancellationToken.None, isMeasured: true);
if (args is ["clients", .. var choices])
    return ClientsBench.Parse(choices) is { } clients ? await clients.RunAsync() : Usage();

if (args is ["takeover", "--addresses", var many, ..])
{
    var runs =
        args is [_, _, _] ? ManyAddresses.RunsDefault
        : args is [_, _, _, "--runs", var wanted] && int.TryParse(wanted, out var given) ? given
        : 0;
    if (!int.TryParse(many, out var addresses) || addresses is < 1 or > ManyAddresses.AddressesMax || runs < 1)
        return Usage();
    await ManyAddresses.RunAsync(ClusterTiming.Default, addresses, runs);
    return 0;
}

var withEtcd = args is ["log" or "log-kill", "--etcd", ..];
var isFast =
    args
    is [
        "takeover"
        or "takeover-leader"
        or "takeover-frozen"
        or "takeover-audit"
        or "takeover-solo"
        or "move"
        or "shutdown",
        "--fast",
        ..,
    ];
var isSlow = args is ["scale", "--slow", ..];
string[] words =
[
    .. args.Where(a => (!withEtcd || a != "--etcd") && (!isFast || a != "--fast") && (!isSlow || a != "--slow")),
];
var timing =
    isFast ? ClusterTiming.Fast
    : isSlow ? ScaleBench.Slow
    : ClusterTiming.Default;
int? count = words
    is [_, "--runs" or "--seconds" or "--rounds" or "--entries" or "--events" or "--resources" or "--nodes", var number]
    ? int.TryParse(number, out var n) && n > 0
        ? n
        : 0
    : null;
if (words.Length is 0 or > 3 || words.Length == 2 || count == 0)
{
    return Usage();
}

switch (words[0])
{
    case "takeover":
        await TakeoverBench.RunAsync(timing, count ?? TakeoverBench.RunsDefault, Victim.Follower);
        return 0;
    case "takeover-leader":
        await TakeoverBench.RunAsync(timing, count ?? TakeoverBench.RunsDefault, Victim.Leader);
        return 0;
    case "takeover-frozen":
        await TakeoverBench.RunAsync(timing, count ?? TakeoverBench.RunsDefault, Victim.Follower, Fate.Freeze);
        return 0;
    case "takeover-audit":
        await TakeoverBench.RunAsync(timing, count ?? TakeoverBench.RunsDefault, Victim.Follower, holdsAudit: true);
        return 0;
    case "takeover-busy":
        await BusyBench.RunAsync(count ?? TakeoverBench.RunsDefault);
        return 0;
    case "takeover-check":
        await CheckBench.RunAsync(count ?? CheckBench.RunsDefault);
        return 0;
    case "takeover-solo":
        await SoloBench.RunAsync(timing, count ?? SoloBench.RunsDefault);
        return 0;
    case "witness":
        await WitnessBench.RunAsync(TimeSpan.FromSeconds(count ?? IdleBench.SecondsDefault));
        return 0;
    case "move":
        await MoveBench.RunAsync(timing, count ?? TakeoverBench.RunsDefault, PlannedMove.Operator);
        return 0;
    case "shutdown":
        await MoveBench.RunAsync(timing, count ?? TakeoverBench.RunsDefault, PlannedMove.Shutdown);
        return 0;
    case "idle":
        await IdleBench.RunAsync(TimeSpan.FromSeconds(count ?? IdleBench.SecondsDefault));
        return 0;
    case "scale" when words is [_, "--resources", _]:
        if (count < EventCostBench.Nodes * EventCostBench.Addresses)
            return Usage();
        await EventCostBench.RunAsync(count!.Value, timing);
        return 0;
    case "scale" when count is null or (>= ClusterConfiguration.Nodes and <= TestNetwork.HostsMax):
        await ScaleBench.RunAsync(count ?? ScaleBench.NodesDefault, timing);
        return 0;
    case "slow-member":
        await SlowMemberBench.RunAsync();
        return 0;
    case "events":
        await EventsBench.RunAsync(count ?? EventsBench.EventsDefault);
        return 0;
    case "hot-functions":
        await HotFunctions.RunAsync(TimeSpan.FromSeconds(count ?? HotFunctions.SecondsDefault));
        return 0;
    case "log":
        await LogBench.RunAsync(count ?? LogBench.RoundsDefault, withEtcd, LogBench.Proposers);
        return 0;
    case "log-kill":
        await LogBench.RunAsync(count ?? LogBench.KillRoundsDefault, withEtcd, []);
        return 0;
    case "log-million":
        await LongLogBench.MillionAsync(count ?? LongLogBench.MillionEntries);
        return 0;
    case "log-catchup":
        await LongLogBench.CatchUpAsync(count ?? LongLogBench.AwayEntries);
        return 0;
    case "sight":
        await SightBench.RunAsync(count ?? SightBench.ResourcesDefault);
        return 0;
    case "plan":
        PlanBench.Run(count ?? PlanBench.NodesDefault);
        return 0;
    case "audit":
        AuditBench.Run(count ?? AuditBench.EventsDefault);
        return 0;
    default:
        return Usage();
}

static int Usage()
{
    Console.Error.WriteLine(usage);
    return 2;
}
