using Drcm.Simulation.Cluster.Hosts;
using Drcm.Simulation.Disks;
using Drcm.StateMachine.Reconciliation;
using Drcm.StateMachine.Replicas.Drbd;

namespace Drcm.Simulation.Cluster.Drbd;

/// <summary>One host's copy of the DRBD resource under virtual time: when its kernel acts, its faults, and what
/// <c>nfs.sh</c> does with it.</summary>
internal sealed class WorldVolume
{
    /// <summary>A start or a stop that waits for DRBD fails after this time.</summary>
    private static readonly TimeSpan ScriptLimit = TimeSpan.FromSeconds(4);

    private readonly World _world;
    private readonly WorldDrbd _drbd;
    private TimeSpan? _noticeAt;
    private TimeSpan? _synchronisedAt;
    private TimeSpan _downUntil;
    private TimeSpan _detachedUntil;
    private (WorldScript? Script, TimeSpan Since, TimeSpan Last) _waiting;
    private int _thawedAt = -1;
    private string _peerState = DrbdState.UpToDate;

    public WorldVolume(World world, WorldDrbd drbd, WorldHost host)
    {
        (_world, _drbd, Host) = (world, drbd, host);
        Kernel = new DrbdKernel(() => drbd.HasLink, marksCopies: true);
        Daemon = new WorldDiskDaemon(world, this);
    }

    public WorldHost Host { get; }

    public DrbdKernel Kernel { get; }

    public WorldDiskDaemon Daemon { get; }

    public WorldVolume Peer => _drbd.Copies[_drbd.Copies[0] == this ? 1 : 0];

    /// <summary>The handler has let the host write alone. After an orderly stop of the peer, DRBD writes alone without
    /// asking the handler.</summary>
    public bool HasAsked { get; private set; }

    /// <summary>The host was replaced while its writes were frozen, and DRBD has let them continue, because it could
    /// not compare the copies: the newer one has no disk now.</summary>
    public bool IsThawedByMistake => _thawedAt == Kernel.Connection;

    /// <summary>DRBD runs its handler: for frozen writes, or before it becomes primary without its peer.</summary>
    public bool NeedsHandler =>
        Kernel is { IsUp: true, IsConnected: false, IsAlone: false, IsWhole: true }
        && (Kernel.IsPrimary || IsPromoting);

    /// <summary>As <c>drbdsetup events2</c> shows it; null: the resource is not up.</summary>
    public DrbdState? Seen =>
        !Kernel.IsUp
            ? null
            : new DrbdState(
                Kernel.IsPrimary ? "Primary" : "Secondary",
                Kernel.State,
                Kernel.IsPrimary && NeedsHandler,
                Size: 1000,
                [
                    Kernel.IsConnected
                        ? new DrbdPeer("peer", DrbdPeer.Connected, Kernel.IsMisled ? _peerState : Kernel.Peer.State, 0)
                        : new DrbdPeer(
                            "peer",
                            Kernel.IsStandAlone ? "StandAlone" : "Connecting",
                            Kernel.IsAlone ? DrbdKernel.Outdated : "DUnknown",
                            0
                        ),
                ]
            );

    private bool IsPromoting =>
        _waiting.Script?.Request.Kind == ActionKind.Start && _world.Now - _waiting.Last <= WorldDrbd.Step;

    public void LosePower() => Kernel.Crash();

    public void Detach(TimeSpan duration)
    {
        Say("its disk detaches");
        Kernel.Detach();
        _detachedUntil = _world.Now + duration;
    }

    /// <summary>DRBD is stopped in order. On a host that is off, it starts late.</summary>
    public void Stop(TimeSpan duration)
    {
        var wasAlone = Kernel.Peer.IsAlone;
        if (Host.IsFrozen || !Kernel.Stop())
            return;
        if (!wasAlone)
            Peer.HasAsked = false;
        Say($"is down, and its copy is {Kernel.State}");
        _downUntil = _world.Now + duration;
    }

    /// <summary>The handler has ended with success, or <c>drbdadm resume-io</c> was run.</summary>
    public void Continue()
    {
        if (!Kernel.IsUp || Kernel.IsConnected)
            return;
        (Kernel.IsAlone, HasAsked) = (true, true);
        Say("continues alone");
    }

    public void Heal() =>
        (_downUntil, _detachedUntil, Daemon.BusyUntil) = (TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero);

    /// <summary>A start makes the host primary first. Frozen writes keep a stop from unmounting.</summary>
    public bool Holds(WorldScript script)
    {
        var isStart = script.Request.Kind == ActionKind.Start;
        // drbdadm primary asks the peer.
        if (isStart && !Kernel.IsPrimary)
            Notice();
        if (isStart && Kernel.MayPromote)
        {
            Kernel.IsPrimary = true;
            Say("is primary");
        }
        if (isStart ? Kernel.IsPrimary : !(Kernel.IsPrimary && Kernel.IsBlocked))
            return false;
        _waiting = (script, _waiting.Script == script ? _waiting.Since : _world.Now, _world.Now);
        if (_world.Now - _waiting.Since < ScriptLimit && (!isStart || Kernel is { IsUp: true, IsWhole: true }))
            return true;
        (script.HasTakenEffect, script.Outcome, _waiting) = (true, ActionOutcome.Failed, default);
        return false;
    }

    public void Advance()
    {
        if (!Host.IsOn || Host.IsFrozen)
            return;
        Kernel.IsUp |= _world.Now >= _downUntil;
        if (Kernel.IsUp)
            Work();
        Daemon.Advance();
    }

    private void Work()
    {
        if (!Kernel.HasDisk && _world.Now >= _detachedUntil && Kernel.Attach())
            Say("its disk is back");
        if (Kernel.IsPrimary && !Host.Runs(DiskCluster.Slot.Resource))
        {
            Kernel.IsPrimary = false;
            _thawedAt = -1;
            Say("is secondary");
        }
        // A host that writes misses its answers soon.
        _noticeAt = Kernel.IsMisled ? _noticeAt ?? After(Kernel.IsPrimary ? 1000 : 6000) : null;
        if (_world.Now >= _noticeAt)
            Notice();
        if (Kernel.Connect() is { } isConnected)
        {
            Say(isConnected ? "is connected" : "is StandAlone: the copies do not fit");
            Kernel.IsStandAlone = Kernel.Peer.IsStandAlone = !isConnected;
            foreach (var copy in _drbd.Copies)
                copy.NoteConnection();
        }
        _synchronisedAt = Kernel.IsSynchronising ? _synchronisedAt ?? After(1500) : null;
        if (_world.Now >= _synchronisedAt && Kernel.Synchronise())
            Say("has all writes");
        if (Kernel is { IsConnected: true, IsMisled: false })
            _peerState = Kernel.Peer.State;
        if (Kernel.Source is { } source)
            _drbd.Writes.Write(this, source == Kernel ? this : Peer);
    }

    private void NoteConnection()
    {
        if (Kernel is { IsConnected: true, IsPrimary: true, IsWhole: true, Lacks: > 0, Peer.HasDisk: false })
            _thawedAt = Kernel.Connection;
    }

    private void Notice()
    {
        if (Kernel.Notice())
            Say("has lost its peer");
    }

    private TimeSpan After(int millisecondsMax) =>
        _world.Now + TimeSpan.FromMilliseconds(_world.Random.Between(100, millisecondsMax));

    private void Say(string what) => _world.Say($"{Host.Id} DRBD: {what}");
}
