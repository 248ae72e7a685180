using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>The permission for one push. <see cref="Replicator"/> ends it when the node loses its lease, or the
/// ownership under that fencing token. Otherwise a former owner could overwrite the files of the new one.</summary>
internal sealed class PushLease(CopyName name, LogIndex token, NodeId to, CancellationToken cancellationToken)
    : IDisposable
{
    private readonly CancellationTokenSource _ended = CancellationTokenSource.CreateLinkedTokenSource(
        cancellationToken
    );
    private readonly Lock _lock = new();
    private bool _isOver;

    public CopyName Name => name;

    public NodeId To => to;

    /// <summary>It is for a scan beside the pushes.</summary>
    public bool IsScan { get; init; }

    public Action? Disposed { get; set; }

    public LogIndex Token => token;

    /// <summary>Cancelled when the permission ends, which kills rsync.</summary>
    public CancellationToken Ended => _ended.Token;

    public void End()
    {
        lock (_lock)
        {
            if (!_isOver)
                _ended.Cancel();
        }
    }

    public void Dispose()
    {
        lock (_lock)
            _isOver = true;
        Disposed?.Invoke();
        _ended.Dispose();
    }
}
