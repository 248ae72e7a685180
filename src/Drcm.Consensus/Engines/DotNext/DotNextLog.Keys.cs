namespace Drcm.Consensus.Engines.DotNext;

/// <content>Replaces the engine's connections that use a retired key.</content>
public sealed partial class DotNextLog
{
    private Task _renewing = Task.CompletedTask;

    private void RenewConnections(object? sender, EventArgs e) => _renewing = RenewConnectionsAsync(_renewing);

    /// <summary>Replaces one connection after the other, because a leader steps down if it misses the answers of a
    /// majority in one round.</summary>
    private async Task RenewConnectionsAsync(Task former)
    {
        await former;
        while (_transport.CloseRetired())
        {
            _warm.Clear();
            await WarmAsync(_engine!);
            await Task.Delay(_options.Times.Upper, _stop.Token);
        }
    }
}
