using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Transport;

namespace Drcm.Consensus.Membership;

/// <content>Changes the election times of a running node.</content>
public sealed partial class ClusterLog
{
    /// <summary>The times in use.</summary>
    public ElectionTimes Times => _options.Times;

    /// <summary>Uses these times from now on. The engine reads them only at its start, so a voter closes its log and
    /// opens it again. If it was the leader, an election follows. Readers continue.</summary>
    /// <remarks>Does nothing while this voter joins or leaves, or while its disk refuses writes.</remarks>
    /// <exception cref="LogDamagedException">The log cannot be opened again.</exception>
    public async Task ChangeTimesAsync(ElectionTimes times, CancellationToken cancellationToken)
    {
        await _switching.WaitAsync(cancellationToken);
        try
        {
            if (times == Times || Current is DotNextLog and not { IsInForce: true, Trouble: null })
                return;
            _options = _options with { Times = times };
            (_transport as TcpTransport)?.ChangeTimes(times);
            if (Current is DotNextLog)
            {
                await SwitchLockedAsync(Reopened, _stop.Token);
                ((DotNextLog)Current).ExpectElection();
            }

            LogTimes(_logger, _options.Self, times.Lower.TotalMilliseconds);
        }
        finally
        {
            _switching.Release();
        }

        IReplicatedLog Reopened()
        {
            _leadership.Publish(new(Leadership.Term, null, false));
            return NewVoter(_options.Members, null);
        }
    }
}
