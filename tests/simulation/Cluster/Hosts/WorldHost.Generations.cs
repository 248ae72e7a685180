using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.Solo;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>Two nodes without a witness: samples, and the generations that a host belongs to.</content>
internal sealed partial class WorldHost
{
    private readonly Queue<(TimeSpan At, long Id, SampleAnswer Answer)> _samples = new();
    private (TimeSpan At, PromiseTable Promises, Func<ClusterState, ClusterState> First)? _beginning;
    private PromiseTable? _takingOver;
    private Incarnation _restartsAfter;
    private bool _hasBase;
    private AnswerMessage? _leftWord;

    /// <summary>An operator has confirmed to this run of the daemon that the other node is off (T4).</summary>
    public bool IsConfirmed { get; private set; }

    /// <summary>An operator says that the other host is switched off.</summary>
    public void ConfirmDown(NodeId peer) => Tell(core => IsConfirmed |= core.ConfirmPeerDown(Clock, peer) is null);

    public void SeeGateway(string address) =>
        Tell(core => core.Notice(Clock, (host, _) => host.GatewaysSeen([address])));

    void INodeEffects.Sample(long id)
    {
        var peer = _world.Hosts[_core!.Peer!.Value];
        var silence = _world.InForce.Timing.DeadAfter;
        var isThere = peer.IsOn && !peer.IsFrozen;
        var isOnTheWay = isThere && _world.Network.ReachesByService(Id, peer.Id);
        var asked = _core.AddressesToAsk.ToHashSet();
        var isTaken =
            asked.Count > 0
            && _world.Network.SharesService(Id, peer.Id)
            && peer.Machine.Present.Values.Any(row =>
                row is IpAddressDefinition ip && peer.IsActive(ip) && asked.Overlaps(ip.NormalAddresses)
            );
        var answer = new SampleAnswer(
            _world.Network.ReachesGateway(Id),
            isOnTheWay || (isThere && _world.Network.ReachesByCable(Id, peer.Id)) || isTaken,
            isOnTheWay
        );
        _samples.Enqueue((Clock + (silence / 15), id, answer));
    }

    void INodeEffects.BeginGeneration(PromiseTable promises, Func<ClusterState, ClusterState> first) =>
        _beginning = (
            _world.Now + TimeSpan.FromMilliseconds(5 + _world.Random.Below(20)) + _disk.PromiseTime(_world.Now),
            promises,
            first
        );

    void INodeEffects.TakeOver(PromiseTable promises) => _takingOver = promises;

    void INodeEffects.Restart(Incarnation after) => _restartsAfter = after;

    /// <summary>The message that an earlier run left for the guard stays until this run has another one.</summary>
    private void LeaveWord()
    {
        if (_core?.LastWord is var word && word == _leftWord)
            return;
        _guard.Word = _leftWord = word;
    }

    private void ReadSamples()
    {
        while (_core is not null && _samples.TryPeek(out var sample) && sample.At <= Clock)
        {
            _samples.Dequeue();
            _core.Sampled(Clock, sample.Id, sample.Answer);
        }
    }

    private void StepGenerations()
    {
        if (_disk.IsPaused(_world.Now))
            return;
        if (_takingOver is { } promises && !_disk.IsFailing(_world.Now))
            TakeOver(promises);
        else if (_restartsAfter != default)
            KillDaemon(RestartDelay());
        // Like the daemon, it waits for a promise that is being written.
        if (_core is null || _beginning is not { } beginning || _world.Now < beginning.At || _disk.IsWriting)
            return;
        _beginning = null;
        if (_disk.Refuses(_world.Now))
        {
            _core.GenerationFailed(Clock, "no space");
            return;
        }
        Begin(beginning.Promises, beginning.First);
        _hasBase = true;
        _core.GenerationBegun(Clock, Log.Base!);
        // An effect of that may have killed the daemon.
        _core?.LogMembersChanged(Clock, Log.MemberNames);
    }

    private void Begin(PromiseTable promises, Func<ClusterState, ClusterState> first)
    {
        if (Log.Leader == Id)
            Log.LoseLeader();
        Log = _world.Begin(this, promises.Generation, first);
        _disk.Forget();
        _promises = promises;
        (_compactedAt, Applied, OnDisk) = (0, 0, 0);
        _stopped.Clear();
    }

    /// <summary>The process ends while a new generation is being stored: either all of it is on disk, or
    /// nothing.</summary>
    private void InterruptGeneration()
    {
        _samples.Clear();
        _takingOver = null;
        _leftWord = null;
        if (_beginning is not { } beginning)
            return;
        _beginning = null;
        if (!_disk.Refuses(_world.Now) && _world.Percent() < 50)
            Begin(beginning.Promises, beginning.First);
    }

    /// <summary>T5: the daemon restarts with an empty log and without promises. Resources on this host keep
    /// running.</summary>
    private void TakeOver(PromiseTable promises)
    {
        _world.Say($"{Id} takes over generation {promises.Generation}");
        End();
        Log = _world.LogOf(promises.Generation);
        _promises = promises;
        (_compactedAt, Applied, OnDisk) = (0, 0, 0);
        _restartAt = _world.Now + RestartDelay();
    }

    /// <summary>A later generation begins with a state. Nodes other than its owner get that state from its
    /// members.</summary>
    private bool ReadBase()
    {
        if (_hasBase || Log.Base is not { } first)
            return true;
        if (Log.Generation.Owner != Id && !Log.IsConnected(this))
            return false;
        _hasBase = true;
        _core!.Restored(Clock, first);
        return true;
    }
}
