namespace Drcm.Consensus.Engines.DotNext;

/// <content>Informs the other members of a commit. They learn of it in the next round, which would be a heartbeat later
/// if no further entry is appended.</content>
public sealed partial class DotNextLog
{
    /// <summary>If a caller appends one entry after another, this is long enough for its next entry. The round for that
    /// entry then also carries the commit index.</summary>
    private static readonly TimeSpan NextProposal = TimeSpan.FromMilliseconds(1);

    private int _isTelling;

    private void TellCommitSoon()
    {
        if (_engine?.Leader is { IsRemote: false } && Interlocked.Exchange(ref _isTelling, 1) == 0)
        {
            _ = TellCommitAsync(_engine);
        }
    }

    private async Task TellCommitAsync(Engine engine)
    {
        try
        {
            await Task.Delay(NextProposal, _stop.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            return;
        }

        Volatile.Write(ref _isTelling, 0);
        if (!_log!.HasUncommitted)
        {
            engine.ForceReplicationSoon();
        }
    }
}
