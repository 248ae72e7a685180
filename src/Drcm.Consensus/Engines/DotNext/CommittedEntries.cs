using System.Buffers;
using System.Collections.Concurrent;
using Drcm.Consensus.Entries;
using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>Processes committed entries in order. After every start, it begins with the newest snapshot. It decides
/// which entries take effect, completes the proposals of this member and wakes readers. Payloads are not kept; readers
/// take them from the log.</summary>
internal sealed class CommittedEntries(string directory)
{
    private readonly VersionGate _gate = new();
    private readonly EffectiveIndexes _effective = new();
    private readonly ConcurrentDictionary<Guid, Proposal> _proposals = new();
    private readonly ChangeSignal _advanced = new();
    private long _appliedIndex;
    private long _version;
    private long _baseIndex;
    private LogDamagedException? _fault;

    /// <summary>Index of the newest applied entry. Barriers count, the engine's empty entries do not.</summary>
    public long AppliedIndex => Volatile.Read(ref _appliedIndex);

    /// <summary>Index of the newest effective entry.</summary>
    public long Version => Volatile.Read(ref _version);

    /// <summary>Set once, when an entry could not be decoded or written. Nothing is applied after that.</summary>
    public LogDamagedException? Fault => Volatile.Read(ref _fault);

    public Task NextAdvance => _advanced.Next;

    /// <summary>Called when a fault occurs.</summary>
    public Action? Faulted { get; set; }

    public bool IsEffective(long index) => _effective.Contains(index);

    /// <summary>Forgets the entries before <paramref name="index"/>, which no reader needs any more.</summary>
    public void ForgetBefore(long index) => _effective.ForgetBefore(index);

    public int ProposalsUnderWay => _proposals.Count;

    public Proposal Propose()
    {
        var proposal = new Proposal(Guid.NewGuid());
        _proposals[proposal.Id] = proposal;
        return proposal;
    }

    public void Forget(Proposal proposal) => _proposals.TryRemove(proposal.Id, out _);

    /// <summary>Entries up to this index are only available as a snapshot.</summary>
    public long BaseIndex => Volatile.Read(ref _baseIndex);

    /// <exception cref="LogDamagedException">This release does not know the format of the entry. Nothing more is
    /// applied.</exception>
    public void Apply(in StoredEntry entry)
    {
        if (entry.Kind == EntryKind.Configuration || entry.Payload.IsEmpty)
        {
            // This is an entry of the engine itself.
            return;
        }

        if (!EntryFrame.TryRead(new ReadOnlySequence<byte>(entry.Payload), out var header))
        {
            throw Stop(entry.Index);
        }

        Apply(entry.Index, header);
    }

    /// <summary>Restarts the count from a snapshot, which stands for the effective entry at
    /// <paramref name="index"/>.</summary>
    public void Restore(long index)
    {
        _gate.Restore(index);
        Volatile.Write(ref _version, index);
        Volatile.Write(ref _baseIndex, index);
        Volatile.Write(ref _appliedIndex, index);
    }

    public void Advance() => _advanced.Raise();

    public async Task WaitForAsync(long index, CancellationToken cancellationToken)
    {
        while (true)
        {
            var next = NextAdvance;
            ThrowIfFaulty();
            if (AppliedIndex >= index)
            {
                return;
            }

            await next.WaitAsync(cancellationToken);
        }
    }

    public void ThrowIfFaulty()
    {
        if (Fault is { } fault)
        {
            throw new LogDamagedException(fault.Message, fault);
        }
    }

    private void Apply(long index, EntryHeader header)
    {
        var isEffective = !header.IsBarrier && _gate.Admit(index, header.ExpectedVersion);
        if (isEffective)
        {
            _effective.Add(index);
            Volatile.Write(ref _version, index);
        }

        Volatile.Write(ref _appliedIndex, index);
        if (_proposals.TryRemove(header.ProposalId, out var proposal))
        {
            proposal.Complete(
                isEffective || header.IsBarrier
                    ? new(AppendStatus.Committed, index, "")
                    : new(AppendStatus.Stale, _gate.Version, StaleReason(header.ExpectedVersion, _gate.Version))
            );
        }
    }

    public static string StaleReason(long expected, long actual) =>
        $"decided on version {expected}, but version {actual} came first";

    /// <summary>The engine can no longer write or apply. From here on, every reader and every append fails with this
    /// exception.</summary>
    public LogDamagedException Fail(Exception cause) =>
        Stop(
            new LogDamagedException(
                $"{directory}: the log can no longer be written ({cause.Message}); check the disk for free space and "
                    + "errors",
                cause
            )
        );

    /// <summary>The leader has another entry at the index of a committed one.</summary>
    public void Contradict(long index) =>
        Stop(
            new LogDamagedException(
                $"{directory}: entry {index} is committed, but the other nodes have a different one. "
                    + "Either spools were restored from backups, or the others started a new cluster without this "
                    + "node. To join them, stop drcmd, move the spool directory away and start drcmd again. "
                    + "To keep this node's history instead, stop drcmd on all other nodes, then restart it here "
                    + "and run 'drcm cluster recover'"
            )
        );

    private LogDamagedException Stop(long index) =>
        Stop(
            new LogDamagedException(
                $"{directory}: entry {index} has a format that this release does not know; "
                    + "start the release that wrote it, "
                    + "or move the spool directory away and let this node copy the log from the others"
            )
            {
                IsOfLaterRelease = true,
            }
        );

    private LogDamagedException Stop(LogDamagedException fault)
    {
        var first = Interlocked.CompareExchange(ref _fault, fault, null);
        _advanced.Raise();
        Faulted?.Invoke();
        return first ?? fault;
    }
}
