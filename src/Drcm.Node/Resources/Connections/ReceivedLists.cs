using Drcm.StateMachine;

namespace Drcm.Node.Resources.Connections;

/// <summary>The newest list of each address that this node may take over. Only in memory. Thread-safe.</summary>
internal sealed class ReceivedLists
{
    /// <summary>The full lists of ten owners, which take 10 MB. Further lists are dropped.</summary>
    internal const int ConnectionsMax = 10 * ConnectionList.ConnectionsMax;

    private readonly Lock _lock = new();
    private readonly Dictionary<ResourceId, ConnectionList> _lists = [];
    private int _count;

    public void Put(ConnectionList list)
    {
        lock (_lock)
        {
            Forget(list.Row);
            if (list.Connections.Length == 0 || _count + list.Connections.Length > ConnectionsMax)
                return;
            _lists[list.Row] = list;
            _count += list.Connections.Length;
        }
    }

    public ConnectionList? Of(ResourceId row)
    {
        lock (_lock)
            return _lists.GetValueOrDefault(row);
    }

    public void ForgetAll(Func<ConnectionList, bool> isOutdated)
    {
        lock (_lock)
        {
            foreach (var list in _lists.Values.Where(isOutdated).ToArray())
                Forget(list.Row);
        }
    }

    private void Forget(ResourceId row)
    {
        if (_lists.Remove(row, out var former))
            _count -= former.Connections.Length;
    }
}
