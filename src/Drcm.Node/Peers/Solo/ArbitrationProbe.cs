using System.Net.Sockets;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Network;
using Drcm.Node.Peers.Datagrams;
using Drcm.StateMachine.Leases.Solo;

namespace Drcm.Node.Peers.Solo;

/// <summary>Takes one sample of the network (rule T1 of the ownership protocol): does an arbitrator answer, and does
/// the other node of the pair? It sends echo requests and, on the host's own segments, also ARP requests and neighbour
/// solicitations. Only one sample runs at a time; a further one waits for it.</summary>
internal sealed class ArbitrationProbe : IDisposable
{
    /// <summary>Part of the time limit in which answers are awaited. The rest is left to the caller, so that the next
    /// sample begins in time.</summary>
    private const double AnswerPart = 0.75;

    /// <summary>If the questions went out later than this part of the time limit, the sample counts for nothing: an
    /// address that answers more slowly than another one would look dead.</summary>
    private const double LatePart = 0.25;

    private readonly Lock _lock = new();
    private readonly NeighbourQuestions _neighbours = new();
    private readonly DefaultGateways _gateways = new();
    private ImmutableArray<RouterWay> _routers = [];

    /// <summary>Arbitrators that the newest sample asked and that are on segments of this host. Any thread.</summary>
    public ImmutableArray<RouterWay> Routers
    {
        get => ImmutableInterlocked.InterlockedCompareExchange(ref _routers, default, default);
        private set => ImmutableInterlocked.InterlockedExchange(ref _routers, value);
    }

    /// <summary>Asks all addresses at the same moment. Accepts only answers to these questions, not late answers to an
    /// earlier sample. Runs on its own thread, because it waits in the kernel and must not wait for a busy thread
    /// pool.</summary>
    /// <returns>As soon as all have answered, at the latest after <see cref="SampleQuestion.Timeout"/>. An address that
    /// could not be asked counts as not answering. Throws only if cancelled.</returns>
    public Task<SampleAnswer> AskAsync(
        SampleQuestion question,
        Action<ImmutableArray<string>> gatewaysSeen,
        CancellationToken cancellationToken
    ) =>
        Task.Factory.StartNew(
            () =>
            {
                gatewaysSeen(GatewaysFor(question));
                return Ask(question, cancellationToken);
            },
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

    /// <summary>The default gateways that a sample would ask, without the zones of link-local addresses, which differ
    /// between hosts.</summary>
    public ImmutableArray<string> GatewaysFor(SampleQuestion question)
    {
        if (!question.Arbitrators.IsEmpty)
            return [];
        lock (_lock)
            return [.. _gateways.Current.Except(question.Cluster).Select(a => a.ToString().Split('%')[0])];
    }

    internal SampleAnswer Ask(SampleQuestion question, CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            var arbitrators = question.Arbitrators.IsEmpty ? _gateways.Current : question.Arbitrators;
            IPAddress[] outside = [.. arbitrators.Except(question.Cluster)];
            var answer = Ask(outside, question, cancellationToken);
            Routers = [.. outside.Select(_neighbours.WayTo).OfType<RouterWay>()];
            return answer;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _neighbours.Dispose();
            _gateways.Dispose();
        }
    }

    private SampleAnswer Ask(IPAddress[] arbitrators, SampleQuestion question, CancellationToken cancellationToken)
    {
        IPAddress[] all = [.. arbitrators.Union(question.Peer).Union(question.Floating)];
        var routes = all.ToDictionary(a => a, FoundRoute.Of);
        var sum = new SampleSum(question, arbitrators, routes);
        var echoes = all.Select(a => a.AddressFamily).Distinct().Select(EchoSocket.Open).OfType<EchoSocket>().ToArray();
        try
        {
            _neighbours.Begin();
            foreach (var (address, route) in routes)
            {
                Array.Find(echoes, e => e.Family == address.AddressFamily)?.Ask(address);
                if (
                    route is { } way
                    && (IsV4(address) || !arbitrators.Contains(address) || question.Peer.Contains(address))
                )
                    _neighbours.Ask(address, way);
            }
            AskOnTheWay(arbitrators, routes, question);
            if (MonotonicClock.Now - question.SentAt > question.Timeout * LatePart)
                return default;
            var until = question.SentAt + (question.Timeout * AnswerPart);
            bool isLast;
            do
            {
                cancellationToken.ThrowIfCancellationRequested();
                // Reads once more after the end, because answers may have arrived while the kernel did not let this
                // thread run.
                isLast = !Wait(echoes, until - MonotonicClock.Now);
                foreach (var echo in echoes)
                    echo.Read(sum.Answered);
                _neighbours.Read(sum.Answered);
            } while (!isLast && !sum.IsComplete);
            return sum.Answer;
        }
        finally
        {
            foreach (var echo in echoes)
                echo.Dispose();
        }
    }

    /// <summary>Also asks for the other node on the segments on which the arbitrators are reached, even if no
    /// keep-alives use them. Otherwise two nodes whose keep-alives use only a direct cable would declare each other
    /// dead when that cable is unplugged.</summary>
    private void AskOnTheWay(
        IPAddress[] arbitrators,
        Dictionary<IPAddress, FoundRoute?> routes,
        SampleQuestion question
    )
    {
        IPAddress[] peer = [.. question.Peer.Where(IsV4)],
            held = [.. question.Held.Where(IsV4)];
        foreach (var arbitrator in arbitrators)
        {
            var (router, way) = (arbitrator, routes[arbitrator]);
            if (way is { IsOnLink: false, Gateway: { } gateway })
            {
                (router, way) = (gateway, FoundRoute.Of(gateway));
                if (way is { } toGateway && IsV4(gateway))
                    _neighbours.Ask(gateway, toGateway);
            }
            if (way is not { IsOnLink: true } segment || !IsV4(router))
                continue;
            var elsewhere = peer.Where(p => !(routes[p] is { IsOnLink: true } own && own.Link == segment.Link));
            foreach (var address in elsewhere.Concat(held))
                _neighbours.AskBeside(router, segment, address);
        }
    }

    private static bool IsV4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;

    /// <summary>False: the time is over.</summary>
    private bool Wait(EchoSocket[] echoes, TimeSpan time)
    {
        if (time <= TimeSpan.Zero)
            return false;
        NeighbourQuestions.Wait(echoes.Select(e => e.Descriptor).Concat(_neighbours.Descriptors), time);
        return true;
    }
}
