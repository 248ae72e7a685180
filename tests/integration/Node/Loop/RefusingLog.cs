using Drcm.Consensus;

namespace Drcm.Integration.Tests.Node.Loop;

/// <summary>A log without entries that refuses to be compacted at first.</summary>
internal sealed class RefusingLog : IReplicatedLog
{
    public int Refusals { get; set; }

    public List<long> Asked { get; } = [];

    public Leadership Leadership { get; init; }

    public long NewestIndex { get; init; }

    public LogRole Role => LogRole.Voter;

    public IReadOnlyList<LogMember> Members => [];

    public ValueTask CompactAsync(long index, ReadOnlyMemory<byte> state, CancellationToken cancellationToken)
    {
        Asked.Add(index);
        return Refusals-- > 0 ? throw new IOException("no space left") : ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public IAsyncEnumerable<Leadership> WatchLeadershipAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<AppendOutcome> AppendAsync(
        long expectedVersion,
        ReadOnlyMemory<byte> payload,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    public IAsyncEnumerable<CommittedEntry> ReadCommittedAsync(long afterIndex, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<long> ReadBarrierAsync(CancellationToken cancellationToken) => new(NewestIndex);

    public ValueTask ResignAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask<AppendOutcome> AddMemberAsync(LogMember member, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<AppendOutcome> RemoveMemberAsync(string name, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
