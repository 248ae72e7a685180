using System.Collections.Concurrent;

namespace Drcm.Node.Protection.Gate;

/// <summary>The thread that calls libnftables for the gate. The library reads the ruleset again whenever another
/// program changes it, so a call can take minutes.</summary>
internal sealed class TableWriter : IDisposable
{
    private readonly BlockingCollection<Func<Nftables, string?>> _calls = [];
    private readonly Thread _thread;
    private volatile bool _isBusy;

    /// <param name="nft">Is disposed of with this object.</param>
    /// <param name="finished">Called after each call, on this thread.</param>
    public TableWriter(Nftables nft, Action finished)
    {
        _thread = new Thread(() => Run(nft, finished)) { IsBackground = true, Name = "gate tables" };
        _thread.Start();
    }

    public bool IsBusy => _isBusy;

    /// <summary>The error of the last call; null: it has succeeded.</summary>
    public string? Error { get; private set; }

    /// <summary>Starts a call. The previous one must have finished.</summary>
    public void Begin(Func<Nftables, string?> call)
    {
        _isBusy = true;
        _calls.Add(call);
    }

    public void Dispose()
    {
        _calls.CompleteAdding();
        _thread.Join();
        _calls.Dispose();
    }

    private void Run(Nftables nft, Action finished)
    {
        foreach (var call in _calls.GetConsumingEnumerable())
        {
            Error = call(nft);
            _isBusy = false;
            finished();
        }
        nft.Dispose();
    }
}
