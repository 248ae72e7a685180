using System.Buffers.Binary;
using System.Collections.Concurrent;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Drcm.Consensus.Engines.DotNext;

/// <summary>The read barrier. On a follower, the engine's own barrier trusts a leader that may have been deposed. This
/// one first makes the leader confirm its leadership with a round of heartbeats. Questions and answers are sent as
/// frames between members.</summary>
public sealed partial class DotNextLog
{
    private const byte BarrierQuestion = 1;
    private const byte BarrierAnswer = 2;

    /// <summary>Number of questions of other members that are answered at the same time. Further ones get no answer,
    /// and are repeated.</summary>
    private const int BarrierAnswersMax = 64;

    /// <summary>A question without an answer is repeated after this time, because frames can be lost.</summary>
    private static readonly TimeSpan BarrierRetry = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<long, TaskCompletionSource<long>> _barriers = new();
    private long _lastBarrier;
    private int _barrierAnswers;

    /// <inheritdoc/>
    public async ValueTask<long> ReadBarrierAsync(CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        while (true)
        {
            var change = _leadership.NextChange;
            _committed.ThrowIfFaulty();
            var index = Leadership switch
            {
                { IsSelf: true } => await ConfirmAsync(either.Token) ?? await NobodyAsync(change, either.Token),
                { Leader: { } leader } => await AskAsync(leader, change, either.Token),
                _ => await NobodyAsync(change, either.Token),
            };
            if (index is { } confirmed)
            {
                await _committed.WaitForAsync(confirmed, either.Token);
                return _committed.Version;
            }
        }
    }

    /// <summary>Pauses before the next attempt if no leader is known or the engine refuses. Without a majority, or
    /// while this log is being stopped, the engine may refuse at once every time.</summary>
    private static async ValueTask<long?> NobodyAsync(Task change, CancellationToken cancellationToken)
    {
        await Task.WhenAny(change, Task.Delay(BarrierRetry, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        return null;
    }

    /// <summary>On the leader: returns the newest effective index, which covers everything committed before the call.
    /// Returns null if this member does not lead.</summary>
    /// <remarks>The engine's <c>ApplyReadBarrierAsync</c> must not be used. If the leader steps down meanwhile, it
    /// spins until another one is known, and it may do so under the lock that this would need.</remarks>
    internal async ValueTask<long?> ConfirmAsync(CancellationToken cancellationToken)
    {
        var before = Leadership;
        if (!before.IsSelf)
        {
            return null;
        }

        try
        {
            await _engine!.ForceReplicationAsync(cancellationToken);
            await ((IAuditTrail)_log!).WaitForApplyAsync(_store!.CommitIndex, cancellationToken);
        }
        catch (Exception e) when (e is NotLeaderException or ObjectDisposedException or LogDamagedException)
        {
            return null;
        }

        return Leadership == before ? _committed.Version : null;
    }

    private async ValueTask<long?> AskAsync(string leader, Task change, CancellationToken cancellationToken)
    {
        var id = Interlocked.Increment(ref _lastBarrier);
        var answer = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        _barriers[id] = answer;
        try
        {
            var question = new byte[sizeof(long) + Encoding.UTF8.GetByteCount(_options.Self)];
            BinaryPrimitives.WriteInt64LittleEndian(question, id);
            Encoding.UTF8.GetBytes(_options.Self, question.AsSpan(sizeof(long)));
            // The same question is repeated, because on slow disks its answer takes longer than the pause.
            while (!answer.Task.IsCompleted && !change.IsCompleted && _committed.Fault is null)
            {
                _transport.Send(leader, BarrierQuestion, question);
                await Task.WhenAny(answer.Task, change, Task.Delay(BarrierRetry, cancellationToken));
                cancellationToken.ThrowIfCancellationRequested();
            }

            return answer.Task.IsCompletedSuccessfully ? await answer.Task : null;
        }
        finally
        {
            _barriers.TryRemove(id, out _);
        }
    }

    private void OnBarrierFrame(byte kind, ReadOnlyMemory<byte> frame)
    {
        if (frame.Length < sizeof(long))
        {
            return;
        }

        var id = BinaryPrimitives.ReadInt64LittleEndian(frame.Span);
        switch (kind)
        {
            case BarrierQuestion:
                var asker = Encoding.UTF8.GetString(frame.Span[sizeof(long)..]);
                if (Leadership.IsSelf)
                {
                    _ = AnswerAsync(asker, id);
                }

                break;
            case BarrierAnswer when frame.Length == 2 * sizeof(long) && _barriers.TryGetValue(id, out var waiting):
                waiting.TrySetResult(BinaryPrimitives.ReadInt64LittleEndian(frame.Span[sizeof(long)..]));
                break;
            default:
                break;
        }
    }

    private async Task AnswerAsync(string asker, long id)
    {
        if (Interlocked.Increment(ref _barrierAnswers) <= BarrierAnswersMax)
        {
            try
            {
                if (await ConfirmAsync(_stop.Token) is { } index)
                {
                    var answer = new byte[2 * sizeof(long)];
                    BinaryPrimitives.WriteInt64LittleEndian(answer, id);
                    BinaryPrimitives.WriteInt64LittleEndian(answer.AsSpan(sizeof(long)), index);
                    _transport.Send(asker, BarrierAnswer, answer);
                }
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
            {
                // The log is being stopped. The asking member will ask the next leader.
            }
        }

        Interlocked.Decrement(ref _barrierAnswers);
    }
}
