using Drcm.TestHosts;

namespace Drcm.Bench.Clients;

/// <summary>A running cluster of drcm or keepalived, whose first host owns <see cref="Address"/>.</summary>
internal abstract class Contender(TestNetwork network) : IAsyncDisposable
{
    public static IPAddress Address { get; } = TestNetwork.FloatingAddress(1);

    public TestNetwork Network => network;

    public TestHost Owner => network.Hosts[0];

    /// <summary>Begins a planned move to the second host.</summary>
    public abstract Task MoveAsync();

    /// <summary>Stops the owner's daemon for this time.</summary>
    public abstract Task PauseAsync(TimeSpan time);

    /// <summary>A text that changes whenever the address is stopped or taken over.</summary>
    public abstract Task<string> OwnershipAsync();

    /// <summary>How often a host was declared dead so far.</summary>
    public abstract Task<int> DeathsAsync();

    public abstract ValueTask DisposeAsync();

    /// <summary>Cuts the owner's power or moves the address, and waits for the first answer of another host.</summary>
    /// <returns>Times of the network.</returns>
    public async Task<(TimeSpan Begun, TimeSpan LastAnswer, TimeSpan FirstAnswer)> FailOverAsync(bool isPlanned)
    {
        var none = CancellationToken.None;
        using var asker = network.Client.Ask(Address);
        await Wait.ForAsync("the owner answers", ct => asker.FirstAsync(h => h == Owner.Name, default, ct), none);
        await LeaveRhythmAsync();
        var begun = network.Now;
        await (isPlanned ? MoveAsync() : Owner.PowerOffAsync(none));
        var first = await Wait.ForAsync(
            "another host answers",
            ct => asker.FirstAsync(h => h != Owner.Name, default, ct),
            none
        );
        if (first.ReceivedAt < begun)
            throw new InvalidOperationException("the address has moved before the fault");
        return (begun, asker.Answers.Last(a => a.Host == Owner.Name).ReceivedAt, first.ReceivedAt);
    }

    /// <summary>Waits up to a second, so that faults do not follow the rhythm of keep-alives and adverts.</summary>
    public static Task LeaveRhythmAsync() => Task.Delay(Random.Shared.Next(1000));
}
