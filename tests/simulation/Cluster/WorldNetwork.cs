using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Simulation.Cluster;

/// <summary>Datagrams between the hosts. Each direction can be cut separately. Datagrams may be lost, duplicated, late
/// or out of order.</summary>
internal sealed class WorldNetwork(World world)
{
    private readonly Dictionary<(NodeId From, NodeId To), TimeSpan> _cuts = [];
    private readonly PriorityQueue<(NodeId To, Message Message, int Key), (TimeSpan At, long Order)> _wire = new();
    private readonly Dictionary<NodeId, (TimeSpan Out, TimeSpan In)> _service = [];
    private readonly Dictionary<NodeId, TimeSpan> _probesUntil = [];
    private readonly Dictionary<NodeId, AnswerMessage> _words = [];
    private TimeSpan _gatewayUntil;
    private TimeSpan _mutedUntil;
    private long _order;

    /// <summary>Percentage of datagrams that are lost.</summary>
    public int Loss { get; set; }

    /// <summary>Longest additional delay of a datagram in milliseconds.</summary>
    public int DelayMax { get; set; }

    /// <summary>The last message of a guard arrives a second time, as if it had been delayed in a queue.</summary>
    public void RepeatWord(NodeId from)
    {
        if (_words.TryGetValue(from, out var word))
            _wire.Enqueue((word.To, word, world.Hosts[from].Key), (world.Now, _order++));
    }

    public bool HasSentWord(NodeId from) => _words.ContainsKey(from);

    /// <param name="key">Number of the auth key with which the message is signed; null: the sender's current
    /// key.</param>
    public void Send(NodeId from, NodeId to, Message message, int? key = null)
    {
        if (message is AnswerMessage { Kind: AnswerKind.Released } said)
            _words[from] = said;
        if (IsCut(from, to) || world.Now < _mutedUntil || world.Percent() < Loss)
            return;
        var copies = world.Percent() < 3 ? 2 : 1;
        for (var i = 0; i < copies; i++)
        {
            var delay = world.Percent() < 95 ? world.Random.Below(3) : world.Random.Below(60);
            if (DelayMax > 0)
                delay += world.Random.Below(DelayMax);
            _wire.Enqueue(
                (to, message, key ?? world.Hosts[from].Key),
                (
                    world.Now
                        + TimeSpan.FromMilliseconds(1 + delay)
                        + (world.Sites.AreTogether(from, to) ? default : world.SiteDelay),
                    _order++
                )
            );
        }
    }

    /// <summary>The nodes of a pair have two connections: the cable between them, to which cuts apply, and the service
    /// network with the gateway. Keep-alives and the log use the service network only if <c>keep_alive_ip</c> has an
    /// address there.</summary>
    public bool IsCut(NodeId from, NodeId to) =>
        IsCableCut(from, to) && !(world.IsPair && !world.HasOnlyCable && HasServiceOut(from) && HasServiceIn(to));

    /// <summary>Each node of a pair has its own gateway, and a cut of the service network lies beyond it.</summary>
    public bool HasTwoGateways { get; set; }

    /// <summary>Whether a probe of the gateway is answered.</summary>
    public bool ReachesGateway(NodeId node) =>
        world.Now >= _gatewayUntil
        && (HasTwoGateways || (HasServiceOut(node) && HasServiceIn(node)))
        && Passes()
        && Passes();

    /// <summary>Whether a probe of the other node over the cable is answered.</summary>
    public bool ReachesByCable(NodeId node, NodeId other) =>
        Answers(other) && !IsCableCut(node, other) && !IsCableCut(other, node) && Passes() && Passes();

    /// <summary>Whether a probe of the other node over the service network is answered. A host answers there for all of
    /// its addresses, unless its kernel is configured not to.</summary>
    public bool ReachesByService(NodeId node, NodeId other) =>
        Answers(other)
        && (world.Rules.AnswersForCable || !world.HasOnlyCable)
        && SharesService(node, other)
        && Passes()
        && Passes();

    /// <summary>Whether packets pass both ways over the service network, as those of clients do.</summary>
    public bool SharesService(NodeId node, NodeId other) =>
        HasServiceOut(node) && HasServiceIn(other) && HasServiceOut(other) && HasServiceIn(node);

    /// <summary>Asks a host, which answers only if it runs the DataReel Cluster Manager. Uses no random numbers, so
    /// that runs of other clusters stay as they were.</summary>
    public void AskOriginal(NodeId from, NodeId to)
    {
        if (
            !world.Hosts.TryGetValue(to, out var asked)
            || !asked.Original.IsRunning
            || !asked.IsOn
            || asked.IsFrozen
            || IsCut(from, to)
            || IsCut(to, from)
        )
            return;
        world.Hosts[from].HearOriginal(to);
    }

    public void CutService(NodeId node, TimeSpan duration, bool isOut, bool isIn)
    {
        var (outUntil, inUntil) = _service.GetValueOrDefault(node);
        _service[node] = (isOut ? world.Now + duration : outUntil, isIn ? world.Now + duration : inUntil);
    }

    /// <summary>A packet filter drops every datagram. All other traffic passes.</summary>
    public void Mute(TimeSpan duration) => _mutedUntil = world.Now + duration;

    /// <summary>A packet filter of the node drops probes.</summary>
    public void RefuseProbes(NodeId node, TimeSpan duration) => _probesUntil[node] = world.Now + duration;

    public void StopGateway(TimeSpan duration) => _gatewayUntil = world.Now + duration;

    public void Cut(NodeId from, NodeId to, TimeSpan duration) => _cuts[(from, to)] = world.Now + duration;

    public void Heal()
    {
        _cuts.Clear();
        _service.Clear();
        _probesUntil.Clear();
        _gatewayUntil = _mutedUntil = TimeSpan.Zero;
        Loss = 0;
        DelayMax = 0;
    }

    private bool IsCableCut(NodeId from, NodeId to) =>
        _cuts.Count > 0 && _cuts.TryGetValue((from, to), out var until) && world.Now < until;

    private bool Answers(NodeId node) => world.Now >= _probesUntil.GetValueOrDefault(node);

    private bool HasServiceOut(NodeId node) => world.Now >= _service.GetValueOrDefault(node).Out;

    private bool HasServiceIn(NodeId node) => world.Now >= _service.GetValueOrDefault(node).In;

    private bool Passes() => Loss == 0 || world.Percent() >= Loss;

    public void Deliver()
    {
        while (_wire.TryPeek(out _, out var due) && due.At <= world.Now)
        {
            var (to, message, key) = _wire.Dequeue();
            world.Hosts[to].Receive(message, key);
        }
    }
}
