using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Requests;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Connections;

/// <summary>The way of this node's lists to one backup node. One request runs at a time, and a newer list replaces
/// one that still waits, so a slow node delays nobody. Thread-safe.</summary>
internal sealed class ListSender(NodeId backup, IPeerRequests peers)
{
    /// <summary>An unchanged list is sent again after this time, in case the backup node has dropped it.</summary>
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<ResourceId, ConnectionList> _offered = [];
    private readonly Dictionary<ResourceId, ConnectionList> _waiting = [];
    private Incarnation _incarnation;
    private TimeSpan _repeatAt;
    private bool _isSending;

    /// <summary>Sends a list, unless this incarnation of the backup node has it already. Returns at once.</summary>
    public void Offer(ConnectionList list, Incarnation incarnation)
    {
        lock (_lock)
        {
            var now = MonotonicClock.Now;
            if (incarnation != _incarnation || now >= _repeatAt)
            {
                _offered.Clear();
                (_incarnation, _repeatAt) = (incarnation, now + RepeatInterval);
            }
            if (ReferenceEquals(_offered.GetValueOrDefault(list.Row), list))
                return;
            _offered[list.Row] = _waiting[list.Row] = list;
            if (_isSending)
                return;
            _isSending = true;
        }
        _ = SendAsync();
    }

    private async Task SendAsync()
    {
        while (Next() is [_, ..] lists)
        {
            try
            {
                var request = ConnectionList.Encode(lists);
                _ = await peers.AskAsync(backup.Value, PeerKind.Connections, request, CancellationToken.None);
            }
            catch (Exception e)
                when (e is PeerUnreachableException or OperationCanceledException or ObjectDisposedException)
            {
                // The next offer sends them again.
                lock (_lock)
                    _offered.Clear();
            }
        }
    }

    private List<ConnectionList> Next()
    {
        lock (_lock)
        {
            var bytes = 0;
            var lists = _waiting.Values.TakeWhile(list => (bytes += list.BytesMax) <= RequestLimits.BytesMax).ToList();
            foreach (var list in lists)
                _waiting.Remove(list.Row);
            _isSending = lists.Count > 0;
            return lists;
        }
    }
}
