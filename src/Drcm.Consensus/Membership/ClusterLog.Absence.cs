namespace Drcm.Consensus.Membership;

/// <content>A member that is taken out for a while keeps its log in place. With empty spools, a majority of such nodes
/// would start a second cluster after a boot (O12), and none of them could recover the first one.</content>
public sealed partial class ClusterLog
{
    /// <summary>The stored log is that of a former member, and is closed.</summary>
    private volatile bool _hasFormerLog;

    /// <summary>Whether this node may become a member again after it was taken out. Called on any thread.</summary>
    public Func<bool> MayReturn { get; set; } = () => false;

    /// <summary>After a restart the node opens the log again, like a member that has missed its removal.</summary>
    private FollowedLog NewLearnerAfterRemoval()
    {
        _hasFormerLog = MayReturn();
        return _hasFormerLog ? NewLearnerWithoutMembers() : NewLearnerInPlaceOfVoter();
    }

    private async Task DropFormerLogAsync()
    {
        if (!_hasFormerLog || MayReturn())
            return;
        await _switching.WaitAsync(_stop.Token);
        try
        {
            DropFormerLog();
        }
        finally
        {
            _switching.Release();
        }
    }

    private void DropFormerLog()
    {
        if (_hasFormerLog)
            SetLogAside();
    }
}
