using System.Diagnostics;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Drcm.Consensus.Engines.DotNext.Waiting;

/// <summary>Replaces the pipe of a connection, and aborts the connection when the other side is silent for too long.
/// On the asking side, the time runs from a request to its answer. On the answering side, it runs while the rest of a
/// request is missing, because the engine holds its lock meanwhile.</summary>
internal sealed class LimitedPipe : IDuplexPipe
{
    private readonly ConnectionContext _connection;
    private readonly TimeSpan _limit;
    private readonly Func<TimeSpan?>? _moreTime;
    private readonly ITimer _timer;
    private readonly Lock _sync = new();

    /// <summary>Since when this side waits for the other; 0: it does not.</summary>
    private long _since;

    /// <summary>Bytes have arrived since this side last wrote.</summary>
    private volatile bool _hasRead;

    private LimitedPipe(ConnectionContext connection, TimeSpan limit, Func<TimeSpan?>? moreTime)
    {
        (_connection, _limit, _moreTime) = (connection, limit, moreTime);
        Input = new Reader(connection.Transport.Input, this);
        Output = new Writer(connection.Transport.Output, this);
        _timer = TimeProvider.System.CreateTimer(
            _ => Expire(),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
        connection.Transport = this;
        connection.ConnectionClosed.Register(_timer.Dispose);
    }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    /// <summary>On the asking side: the newest request has its answer.</summary>
    public bool IsAnswered => _hasRead;

    private bool IsAsking => _moreTime is not null;

    /// <param name="moreTime">Asked when the time is over, and again after the time that it grants; null: none.</param>
    public static LimitedPipe Asking(ConnectionContext connection, TimeSpan limit, Func<TimeSpan?> moreTime) =>
        new(connection, limit, moreTime);

    public static void Answering(ConnectionContext connection, TimeSpan limit) =>
        _ = new LimitedPipe(connection, limit, null);

    private void BeginWait()
    {
        lock (_sync)
        {
            if (_since != 0)
                return;
            _since = Stopwatch.GetTimestamp();
            _timer.Change(_limit, Timeout.InfiniteTimeSpan);
        }
    }

    private void Received()
    {
        lock (_sync)
        {
            if (_since != 0)
                _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            (_since, _hasRead) = (0, true);
        }
    }

    private void Sending()
    {
        _hasRead = false;
        if (IsAsking)
            BeginWait();
    }

    private void Expire()
    {
        var more = _moreTime?.Invoke();
        lock (_sync)
        {
            // The timer of an earlier wait may fire late. That of the present wait is set then.
            if (_since == 0 || Stopwatch.GetElapsedTime(_since) < _limit / 2)
                return;
            if (more is { } time)
            {
                _timer.Change(time, Timeout.InfiniteTimeSpan);
                return;
            }
        }

        _connection.Abort();
    }

    private sealed class Reader(PipeReader inner, LimitedPipe pipe) : PipeReader
    {
        public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            var reading = inner.ReadAsync(cancellationToken);
            if (!reading.IsCompleted && (pipe.IsAsking || pipe._hasRead))
                pipe.BeginWait();
            var result = await reading;
            pipe.Received();
            return result;
        }

        public override bool TryRead(out ReadResult result)
        {
            var hasRead = inner.TryRead(out result);
            if (hasRead)
                pipe.Received();
            return hasRead;
        }

        public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) =>
            inner.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => inner.CancelPendingRead();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);

        public override ValueTask CompleteAsync(Exception? exception = null) => inner.CompleteAsync(exception);
    }

    private sealed class Writer(PipeWriter inner, LimitedPipe pipe) : PipeWriter
    {
        public override ValueTask<FlushResult> WriteAsync(
            ReadOnlyMemory<byte> source,
            CancellationToken cancellationToken = default
        )
        {
            pipe.Sending();
            return inner.WriteAsync(source, cancellationToken);
        }

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            pipe.Sending();
            return inner.FlushAsync(cancellationToken);
        }

        public override void Advance(int bytes) => inner.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

        public override void CancelPendingFlush() => inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);

        public override ValueTask CompleteAsync(Exception? exception = null) => inner.CompleteAsync(exception);
    }
}
