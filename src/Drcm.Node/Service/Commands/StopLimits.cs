using Drcm.Consensus.Transport;
using Drcm.Node.Host.Clock;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Resources.Checks;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Forecasts;

namespace Drcm.Node.Service.Commands;

/// <summary>Asks the owners of <see cref="LateAddresses"/> how long systemd lets their services stop. The history does
/// not tell, unless a long request has met a move before.</summary>
internal sealed class StopLimits(string self, IPeerRequests peers)
{
    /// <summary>After this time, the forecast uses the history.</summary>
    private static readonly TimeSpan Limit = Patience.For(TimeSpan.FromSeconds(1));

    /// <summary>Most services that a forecast asks about.</summary>
    private const int ServicesMax = 64;

    public void Open() =>
        peers.Serve(PeerKind.StopLimit, async (asked, cancellationToken) =>
            await SystemdUnits.StopLimitAsync(Encoding.UTF8.GetString(asked.Body.Span), cancellationToken) is { } limit
                ? Encoding.ASCII.GetBytes(limit.ToString("c", CultureInfo.InvariantCulture))
                : []
        );

    public async Task<RunTimes> AddAsync(RunTimes times, ClusterState state, CancellationToken cancellationToken)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limited.CancelAfter(Limit);
        var late = LateAddresses.Services(state).Where(one => one.Service.Unit is not null).Take(ServicesMax).ToList();
        var limits = await Task.WhenAll(late.Select(one => AskAsync(one.Owner, one.Service.Unit!, limited.Token)));
        foreach (var ((_, service), limit) in late.Zip(limits).Where(pair => pair.Second is not null))
            times = times.WithStopLimit(
                service.Id,
                limit < service.StopTimeout.Time ? limit.Value : service.StopTimeout
            );
        return times;
    }

    private async Task<TimeSpan?> AskAsync(NodeId owner, string unit, CancellationToken cancellationToken)
    {
        try
        {
            if (owner.Value == self)
                return await SystemdUnits.StopLimitAsync(unit, cancellationToken);
            var question = Encoding.UTF8.GetBytes(unit);
            var answer = await peers.AskAsync(owner.Value, PeerKind.StopLimit, question, cancellationToken);
            var text = Encoding.ASCII.GetString(answer.Span);
            return TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var limit) ? limit : null;
        }
        catch (Exception e) when (e is PeerUnreachableException or OperationCanceledException)
        {
            return null;
        }
    }
}
