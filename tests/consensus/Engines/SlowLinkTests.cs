using Drcm.Consensus.Storage;
using Drcm.Consensus.Tests.Support;
using Drcm.Consensus.Transport;

namespace Drcm.Consensus.Tests.Engines;

/// <summary>A member returns behind a link of 10 Mbit/s. The missing data takes longer than one request may take, but
/// the member must still receive all of it.</summary>
[Timed]
public sealed class SlowLinkTests
{
    private const double TenMegabits = 10e6 / 8;

    /// <summary>Factor for all times and for the link, so that the test also works on a busy machine.</summary>
    private const double Slower = 2.5;

    private const int EntryBytes = 32 * 1024;

    private static readonly StoreOptions Storage = new()
    {
        Directory = "",
        SegmentBytes = 64 * 1024,
        ZeroedBytes = 16 * 1024,
        TailBytes = 1,
        TailEntries = 1,
        KeptEntries = 0,
    };

    [Theory]
    [InlineData(50, 0)]
    [InlineData(4, 1024 * 1024)]
    public async Task Member_WasAway_CatchesUp(int entries, int stateBytes)
    {
        using var limit = new Limit();
        SlowLink? link = null;
        await using DotNextLogCluster cluster = new("a", "b", "c")
        {
            Adjust = o =>
                o with
                {
                    Times = ElectionTimes.Within(ElectionTimes.Default.Lower * 2 * Slower),
                    Storage = stateBytes > 0 ? Storage : o.Storage,
                    Transport = options =>
                        link!.Of(options.Self, options.Self == "c", new TcpTransport(options, new(), new())),
                },
        };
        link = new(TenMegabits / Slower, cluster.Members["c"]);
        await Task.WhenAll(cluster.RestartAsync("a", limit.Token), cluster.RestartAsync("b", limit.Token));
        var leader = await cluster.LeaderAsync(limit.Token);
        var version = 0L;
        for (var i = 0; i < entries; i++)
        {
            version = await cluster[leader].AppendNextAsync(version, new string('x', EntryBytes), limit.Token);
        }

        var state = new byte[stateBytes];
        new Random(1).NextBytes(state);
        foreach (var name in stateBytes > 0 ? ["a", "b"] : Array.Empty<string>())
        {
            await cluster[name].ReadUpToAsync(version, limit.Token);
            await cluster[name].CompactAsync(version, state, limit.Token);
        }

        await cluster.RestartAsync("c", limit.Token);
        version = await cluster[leader].AppendNextAsync(version, "mark", limit.Token);
        var seen = await cluster["c"].ReadUpToAsync(version, limit.Token);

        Assert.Equal("mark", seen[^1].Text());
        Assert.Equal(stateBytes > 0 ? 2 : entries + 1, seen.Count);
        Assert.True(stateBytes == 0 || seen[0].Payload.Span.SequenceEqual(state));
    }
}
