using System.Security.Cryptography;
using System.Text.Json;
using Drcm.Consensus;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Service.Rotation;

/// <summary>Leads a rotation of the auth key through its steps while this node is the leader, and takes this node's own
/// part in it. The steps are in the log and the keys on disk, so a new leader continues where the former one
/// stopped.</summary>
internal sealed partial class KeyRotator
{
    /// <summary>Interval of checks while a rotation is in progress.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Interval of checks while no rotation is in progress: a new leader finds one that the old leader has
    /// started.</summary>
    private static readonly TimeSpan IdlePollInterval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(1);

    private readonly NodeId _self;
    private readonly KeyRing _ring;
    private readonly NodeLoop _loop;
    private readonly IReplicatedLog _log;
    private readonly IPeerRequests _requests;
    private readonly ILogger _logger;
    private readonly ChangeSignal _begins = new();
    private byte[]? _begun;
    private string _notKept = "";
    private (LogIndex Index, TimeSpan At) _stepSeen;
    private volatile KeyProgress _progress = KeyProgress.None;

    public KeyRotator(
        NodeId self,
        KeyRing ring,
        NodeLoop loop,
        IReplicatedLog log,
        IPeerRequests requests,
        ILogger<KeyRotator> logger
    )
    {
        (_self, _ring, _loop, _log, _requests, _logger) = (self, ring, loop, log, requests, logger);
        _requests.Serve(PeerKind.Key, AnswerAsync);
    }

    /// <summary>Starts a rotation, or reports the progress of the present one; on any node. Like other commands, it
    /// waits for a leader that answers. A repeated request only reports the progress.</summary>
    /// <exception cref="PeerUnreachableException">The leader refuses this node.</exception>
    public async Task<KeyAnswer> AskLeaderAsync(string verb, CancellationToken cancellationToken)
    {
        var end = MonotonicClock.Now + Patience.For(ControlProtocol.CommandTimeout);
        while (!_loop.IsRemoved)
        {
            var answer = await AskLeaderOnceAsync(new KeyRequest(verb), cancellationToken);
            if (answer.Progress is not null || MonotonicClock.Now >= end)
                return answer;
            await Task.Delay(PollInterval, cancellationToken);
        }
        return new KeyAnswer(false, PeerDoor.NoSay(_self.Value));
    }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var begins = _begins.Next;
            var isUnderWay = await AdvanceAsync(cancellationToken);
            var interval = isUnderWay ? PollInterval : IdlePollInterval;
            await Task.WhenAny(begins, CommonPause.EndAsync(interval, cancellationToken));
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private async Task<KeyAnswer> AskLeaderOnceAsync(KeyRequest request, CancellationToken cancellationToken)
    {
        if (_log.Leadership.Leader is not { } leader)
            return new KeyAnswer(false, "no leader is known");
        try
        {
            return KeyAnswer.Read(await _requests.AskAsync(leader, PeerKind.Key, request.ToBytes(), cancellationToken));
        }
        catch (PeerUnreachableException e) when (!e.IsRefused)
        {
            return new KeyAnswer(false, e.Message);
        }
    }

    private void KeepForLost(ClusterState state)
    {
        try
        {
            _ring.KeepForLost(state.Recovery);
            _notKept = "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (_notKept != e.Message)
                LogNotKept(e.Message);
            _notKept = e.Message;
        }
    }

    private async Task<bool> AdvanceAsync(CancellationToken cancellationToken)
    {
        KeepForLost(_loop.State);
        if (!_log.Leadership.IsSelf)
            _begun = null;
        if (_loop.State.KeyRotation is null && _begun is null)
            return false;
        var seen = await _loop.AskAsync((core, now) => core.SnapshotAt(now)).WaitAsync(cancellationToken);
        if (seen.State.KeyRotation is { } rotation)
        {
            _begun = null;
            await FollowAsync(rotation, cancellationToken);
        }
        if (!_log.Leadership.IsSelf)
        {
            _begun = null;
            return seen.State.KeyRotation is not null;
        }
        var step = seen.State.KeyRotation?.Step ?? KeyStep.None;
        var key = seen.State.KeyRotation is { } under ? _ring.Find(under.Fingerprint) : _begun;
        if (key is null)
            return step != KeyStep.None;
        await LeadAsync(seen, step, key, cancellationToken);
        return true;
    }

    /// <summary>Takes this node's own part. If a key cannot be stored, the next check tries again; until then the step
    /// is not confirmed.</summary>
    private async Task FollowAsync(KeyRotation rotation, CancellationToken cancellationToken)
    {
        try
        {
            _ring.KeepForLost(_loop.State.Recovery);
            if (
                _ring.Find(rotation.Fingerprint) is null
                && await FetchAsync(rotation.Fingerprint, cancellationToken) is { } key
            )
                _ring.Take(key);
            if (!_ring.Has(rotation.Step, rotation.Fingerprint))
                _ring.Follow(rotation.Step, rotation.Fingerprint);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotStored(rotation.Step, e.Message);
        }
    }

    /// <summary>Asks the leader for the new key. A node that came up during a rotation asks while its old key is
    /// still accepted.</summary>
    private async Task<byte[]?> FetchAsync(string fingerprint, CancellationToken cancellationToken)
    {
        if (_log.Leadership is not { Leader: { } leader, IsSelf: false })
            return null;
        var answer = await TryAskAsync(leader, new KeyRequest("give", fingerprint), cancellationToken);
        return answer.Key is { } key && AuthKeyStore.FingerprintOf(key) == fingerprint ? key : null;
    }

    private async Task LeadAsync(NodeSnapshot seen, KeyStep step, byte[] key, CancellationToken cancellationToken)
    {
        var fingerprint = AuthKeyStore.FingerprintOf(key);
        var definition = seen.State.Definition;
        if (definition is null)
            return;
        var live = Live(seen, definition);
        // A node that leaves gets no key (O22). Without one it would lose its lease, so the rotation waits for it.
        var asked = live.Select(async node =>
            (
                Node: node,
                Answer: IsHandedOut(step) && IsLeaving(seen.State, node)
                    ? new KeyAnswer(
                        false,
                        "it gets no key, and has to leave the cluster first; drcm why shows what it keeps"
                    )
                    : await AskAsync(node, step, fingerprint, key, cancellationToken)
            )
        );
        var answers = await Task.WhenAll(asked);
        var confirmed = answers.Where(a => a.Answer.IsDone).Select(a => a.Node).ToImmutableSortedSet();
        _progress = new KeyProgress(
            fingerprint,
            step,
            [.. answers.Where(a => !a.Answer.IsDone).Select(a => $"{a.Node}: {a.Answer.Why}")],
            [.. definition.Nodes.Where(n => n.IsActive && !live.Contains(n.Id)).Select(n => n.Id.Value)]
        );
        if (confirmed.Count == live.Count && HasSettled(seen.State))
            await _loop.ProposeAsync(new AdvanceKeyRotation(step + 1, fingerprint, live, confirmed), cancellationToken);
    }

    private static bool IsHandedOut(KeyStep step) => step is KeyStep.None or KeyStep.AcceptBoth;

    private static bool IsLeaving(ClusterState state, NodeId node) =>
        state.Definition?.Nodes.Any(n => n.Id == node) == false;

    private static ImmutableSortedSet<NodeId> Live(NodeSnapshot seen, ClusterDefinition definition) =>
        [
            .. seen.State.Nodes.Values.Where(n => n.Status == NodeStatus.Up).Select(n => n.Id),
            .. definition
                .Nodes.Where(n =>
                    n.IsActive && seen.Heard.TryGetValue(n.Id, out var heard) && heard.Ago < definition.Timing.DeadAfter
                )
                .Select(n => n.Id),
        ];

    /// <summary>Whether the pause between two steps is over. In it, datagrams that were signed before the last step are
    /// still read.</summary>
    private bool HasSettled(ClusterState state)
    {
        if (state.KeyRotation is not { } rotation)
            return true;
        var now = MonotonicClock.Now;
        if (_stepSeen.Index != rotation.Since)
            _stepSeen = (rotation.Since, now);
        return now - _stepSeen.At >= Settling;
    }

    private Task<KeyAnswer> AskAsync(
        NodeId node,
        KeyStep step,
        string fingerprint,
        byte[] key,
        CancellationToken cancellationToken
    )
    {
        var request = IsHandedOut(step)
            ? new KeyRequest("take", fingerprint, step, key)
            : new KeyRequest("confirm", fingerprint, step);
        return TryAskAsync(node.Value, request, cancellationToken);
    }

    private async Task<KeyAnswer> TryAskAsync(string node, KeyRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return KeyAnswer.Read(await _requests.AskAsync(node, PeerKind.Key, request.ToBytes(), cancellationToken));
        }
        catch (Exception e) when (e is PeerUnreachableException or JsonException)
        {
            return new KeyAnswer(false, e.Message);
        }
    }

    private async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(PeerRequest asked, CancellationToken cancellationToken)
    {
        var request = KeyRequest.Read(asked.Body);
        var state = await _loop.AskAsync((core, _) => core.State).WaitAsync(cancellationToken);
        return (
            request.Verb switch
            {
                "rotate" => Begin(state),
                "progress" => _log.Leadership.IsSelf ? new KeyAnswer(true, Progress: Progress(state)) : NoLeader(),
                "take" => Take(request, state),
                "confirm" => Confirm(request, state),
                "give" => new KeyAnswer(
                    true,
                    Key: state.KeyRotation?.Fingerprint == request.Fingerprint ? _ring.Find(request.Fingerprint) : null
                ),
                _ => new KeyAnswer(false, $"{_self} knows no '{request.Verb}'; update the older release"),
            }
        ).ToBytes();
    }

    private KeyAnswer Begin(ClusterState state)
    {
        if (!_log.Leadership.IsSelf)
            return NoLeader();
        if (IsLeaving(state, _self))
            return new KeyAnswer(false, $"{_self} leaves the cluster, so it makes no key");
        if (state.KeyRotation is null && _begun is null)
        {
            var key = RandomNumberGenerator.GetBytes(AuthKeyRules.KeyLength);
            _progress = new KeyProgress(AuthKeyStore.FingerprintOf(key), KeyStep.None, [], []);
            _begun = key;
            _begins.Raise();
        }
        return new KeyAnswer(true, Progress: Progress(state));
    }

    private KeyProgress Progress(ClusterState state) =>
        state.KeyRotation is { } rotation ? _progress with { Fingerprint = rotation.Fingerprint, Step = rotation.Step }
        : _begun is not null ? _progress with { Step = KeyStep.None }
        : _progress with { Fingerprint = _ring.Fingerprint, Step = KeyStep.Done, WaitingFor = [] };

    private KeyAnswer Take(KeyRequest request, ClusterState state)
    {
        if (request.Key is not { } key || AuthKeyStore.FingerprintOf(key) != request.Fingerprint)
            return new KeyAnswer(false, "the key did not arrive whole");
        if (state.KeyRotation is { } other && other.Fingerprint != request.Fingerprint)
            return new KeyAnswer(false, "another rotation is under way");
        try
        {
            _ring.Take(key);
            return new KeyAnswer(true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new KeyAnswer(false, $"cannot store the new key: {e.Message}");
        }
    }

    private KeyAnswer Confirm(KeyRequest request, ClusterState state)
    {
        if (
            state.KeyRotation is not { } rotation
            || rotation.Fingerprint != request.Fingerprint
            || rotation.Step < request.Step
        )
            return new KeyAnswer(false, "has not yet read of this step");
        try
        {
            _ring.KeepForLost(state.Recovery);
            _ring.Follow(rotation.Step, rotation.Fingerprint);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new KeyAnswer(false, $"cannot store the keys: {e.Message}");
        }
        return new KeyAnswer(_ring.Has(request.Step, request.Fingerprint), "does not have the new key");
    }

    private KeyAnswer NoLeader() => new(false, $"{_self} does not lead; ask again");

    [LoggerMessage(
        2301,
        LogLevel.Error,
        "cannot store the keys that lost hosts know: {Reason}; the auth key is not rotated here before that: "
            + "check the disk"
    )]
    private partial void LogNotKept(string reason);

    [LoggerMessage(
        2300,
        LogLevel.Error,
        "cannot store the keys for step {Step} of the key rotation: {Reason}; it waits for this node: check the disk"
    )]
    private partial void LogNotStored(KeyStep step, string reason);
}
