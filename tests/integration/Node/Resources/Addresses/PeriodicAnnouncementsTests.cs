using Drcm.Node.Host.Network;
using Drcm.Node.Resources.Announcements;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Addresses;

public sealed class PeriodicAnnouncementsTests
{
    private static readonly ScopedAddress Address = IPAddress.Parse("10.88.0.100");

    [Fact]
    public async Task Run_HeldThenNot_EachTimeWhileHeldAndNeverAfter()
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var announced = new List<ScopedAddress>();
        var asked = 0;

        await PeriodicAnnouncements.RunAsync(TimeSpan.FromMilliseconds(5), Held, announced.Add, ending.Token);

        Assert.Equal(Enumerable.Repeat(Address, 3), announced);

        ImmutableArray<ScopedAddress> Held()
        {
            if (++asked == 6)
                ending.Cancel();
            return asked <= 3 ? [Address] : [];
        }
    }
}
