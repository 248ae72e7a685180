using Drcm.Consensus.Transport;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.State;

namespace Drcm.Node.Spool.Keys;

/// <summary>The keys in use: on disk, for keep-alives and for TLS. A key is written to disk before it is used, so that
/// a restart cannot lose it. Thread-safe.</summary>
internal sealed class KeyRing
{
    private readonly AuthKeyStore _store;
    private readonly Lock _sync = new();

    public KeyRing(AuthKeyStore store)
    {
        _store = store;
        var keys = Derived();
        Codec = new MessageCodec([.. keys.Select(k => k.KeepAlive)]);
        Transport = new TransportKeys([.. keys.Select(k => k.Tls)]);
    }

    public MessageCodec Codec { get; }

    public TransportKeys Transport { get; }

    /// <summary>Keys of hosts that a recovered cluster continued without; null: none, or only keys that this cluster
    /// still uses.</summary>
    public MessageCodec? OldCodec => _store.Lost.Codec;

    /// <summary>Fingerprint of the key that this node sends.</summary>
    public string Fingerprint
    {
        get
        {
            lock (_sync)
                return AuthKeyStore.FingerprintOf(_store.Current);
        }
    }

    /// <summary>The key that this node sends.</summary>
    public byte[] Current
    {
        get
        {
            lock (_sync)
                return _store.Current;
        }
    }

    /// <summary>Password with which the nodes copy that database (<see cref="AuthKeys.PasswordOf"/>). It changes with
    /// the key that this node sends.</summary>
    public string PasswordOf(string database)
    {
        lock (_sync)
            return AuthKeys.PasswordOf(_store.Current, database);
    }

    /// <summary>The key with that fingerprint; null: this node does not have it.</summary>
    public byte[]? Find(string fingerprint)
    {
        lock (_sync)
            return _store.InUse.FirstOrDefault(k => AuthKeyStore.FingerprintOf(k) == fingerprint);
    }

    /// <summary>Stores the present keys before a rotation can replace them: the hosts that this recovery continued
    /// without know them.</summary>
    /// <exception cref="IOException">Not stored.</exception>
    public void KeepForLost(RecoveryState? recovery)
    {
        if (recovery is null)
            return;
        lock (_sync)
            _store.Lost.Keep(recovery.Generation, Derived().Select(k => k.KeepAlive));
    }

    /// <summary>See <see cref="AuthKeyStore.OldHash"/>.</summary>
    public string OldHash
    {
        get
        {
            lock (_sync)
                return _store.OldHash;
        }
    }

    /// <summary>Whether this hash proves that a host with the DataReel Cluster Manager belongs to this
    /// cluster.</summary>
    public bool IsOldHash(string hash)
    {
        lock (_sync)
            return hash == _store.OldHash
                || _store.InUse.Any(k => AuthKeyRules.OldHashOf(k).Equals(hash, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Accepts one more key.</summary>
    /// <exception cref="IOException">Not stored.</exception>
    public void Take(byte[] key)
    {
        lock (_sync)
        {
            if (_store.InUse.Any(k => k.AsSpan().SequenceEqual(key)))
                return;
            _store.Take(key);
            Use();
        }
    }

    /// <summary>Takes this node's part in one step of the rotation to that key. Steps of earlier rotations have no
    /// effect.</summary>
    /// <exception cref="IOException">Not stored; the step must be repeated.</exception>
    public void Follow(KeyStep step, string fingerprint)
    {
        lock (_sync)
        {
            var mustSwitch = step >= KeyStep.SendNew && Is(_store.Next, fingerprint);
            if (mustSwitch)
                _store.Switch();
            var mustRetire =
                step >= KeyStep.RetireOld && Is(_store.Current, fingerprint) && _store.Previous is not null;
            if (mustRetire)
                _store.Retire();
            if (mustSwitch || mustRetire)
                Use();
        }
    }

    /// <summary>Whether this node has completed that step on disk, so that it also applies after a restart.</summary>
    public bool Has(KeyStep step, string fingerprint)
    {
        lock (_sync)
        {
            return step switch
            {
                KeyStep.None or KeyStep.AcceptBoth => _store.InUse.Any(k => Is(k, fingerprint)),
                KeyStep.SendNew => Is(_store.Current, fingerprint),
                _ => Is(_store.Current, fingerprint) && _store.Previous is null,
            };
        }
    }

    private static bool Is(byte[]? key, string fingerprint) =>
        key is not null && AuthKeyStore.FingerprintOf(key) == fingerprint;

    private void Use()
    {
        var keys = Derived();
        Codec.Replace([.. keys.Select(k => k.KeepAlive)]);
        Transport.Replace([.. keys.Select(k => k.Tls)]);
    }

    private AuthKeys[] Derived() => [.. _store.InUse.Select(k => AuthKeys.Derive(k))];
}
