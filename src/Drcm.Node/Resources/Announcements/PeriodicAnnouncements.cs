using Drcm.Node.Host.Network;

namespace Drcm.Node.Resources.Announcements;

/// <summary>Repeats the announcements of held addresses, for neighbours that have missed the first ones or learned
/// another place.</summary>
internal static class PeriodicAnnouncements
{
    /// <summary>Runs until cancelled, which causes no exception.</summary>
    /// <param name="held">Called before each round; returns the addresses that are held under a lease.</param>
    /// <param name="announce">Announces an address once.</param>
    internal static async Task RunAsync(
        TimeSpan interval,
        Func<ImmutableArray<ScopedAddress>> held,
        Action<ScopedAddress> announce,
        CancellationToken cancellationToken
    )
    {
        using var timer = new PeriodicTimer(interval);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                foreach (var address in held())
                    announce(address);
            }
        }
        catch (OperationCanceledException)
        {
            // The daemon ends.
        }
    }
}
