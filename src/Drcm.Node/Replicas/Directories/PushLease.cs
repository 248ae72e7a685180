using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The permission for one round of pushes: of a directory to all its targets, or of the sync lists of a pair.
/// <see cref="Replicator"/> ends it when the node loses its lease, or the resource of that directory.</summary>
/// <remarks>A push is an rsync run to another node. Without this limit, a former owner could overwrite the files of the
/// new one. <c>row</c> names what is copied, and <c>token</c> is the fencing token of the ownership.</remarks>
internal sealed class PushLease(string row, LogIndex token, CancellationToken cancellationToken) : IDisposable
{
    private readonly CancellationTokenSource _ended = CancellationTokenSource.CreateLinkedTokenSource(
        cancellationToken
    );
    private readonly Lock _lock = new();
    private bool _isOver;

    public string Row => row;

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
        _ended.Dispose();
    }
}
