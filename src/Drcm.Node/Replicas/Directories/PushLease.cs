using Drcm.StateMachine;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The right to one push, which can end before the push does.</summary>
internal sealed class PushLease(string row, LogIndex token, CancellationToken cancellationToken) : IDisposable
{
    private readonly CancellationTokenSource _ended = CancellationTokenSource.CreateLinkedTokenSource(
        cancellationToken
    );
    private readonly Lock _lock = new();
    private bool _isOver;

    public string Row => row;

    public LogIndex Token => token;

    /// <summary>Cancelled: rsync is killed.</summary>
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
