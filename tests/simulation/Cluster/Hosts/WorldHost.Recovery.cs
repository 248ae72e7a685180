using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>A host that is lost for good. The cluster is recovered without it, and it returns with its old spool and
/// old key (docs/internals/adr/0011-recovery.md).</content>
internal sealed partial class WorldHost
{
    private readonly HashSet<int> _oldKeys = [];
    private int _questionKey;

    /// <summary>Number of the auth key with which the host signs.</summary>
    public int Key { get; private set; }

    /// <summary>What an operator would see before a recovery; null: no daemon answers.</summary>
    public RecoveryOutlook? Outlook => IsTakingPart ? _core!.RecoveryAt(Clock) : null;

    public void Recover(RecoveryOrder order) => Tell(core => core.Recover(Clock, 2, order));

    /// <summary>Replaces the auth key of a host that takes part. Hosts that a recovery left behind keep the former
    /// key.</summary>
    public void TakeKey(int key)
    {
        if (Projection?.Recovery is not null)
            _oldKeys.Add(Key);
        Key = key;
    }

    /// <summary>Switches the host off. It may stay off.</summary>
    public void Lose()
    {
        var ever = TimeSpan.FromDays(1);
        PowerOff(ever);
        _offUntil = _world.Now + ever;
        _restartAt = _offUntil;
    }

    /// <summary>An operator switches the host on again.</summary>
    public void Return()
    {
        if (IsOn)
            return;
        _offUntil = _world.Now;
        _restartAt = _world.Now + BootTime;
        _world.Say($"{Id} returns with the spool that it had");
    }

    /// <summary>Empties the host's spool and installs the files of the present cluster: a new host with the old
    /// name.</summary>
    public void Erase()
    {
        Return();
        if (_core is not null)
            End();
        _promises = PromiseTable.Empty;
        (_compactedAt, Applied, OnDisk, _markedLevel) = (0, 0, 0, 0);
        _spool++;
        ForgetCopy();
        Log = _world.FirstLog;
        Key = _world.NewestKey;
        _restartAt = _world.Now + RestartDelay();
        _world.Say($"{Id} gets an empty spool");
    }

    void INodeEffects.Refuse(AnswerMessage refusal) => _world.Network.Send(Id, refusal.To, refusal, _questionKey);

    private void Hear(NodeCore core, Message message, int key)
    {
        _questionKey = key;
        if (key == Key)
            core.Receive(Clock, message);
        else
            core.ReceiveOfOldKey(Clock, message);
    }
}
