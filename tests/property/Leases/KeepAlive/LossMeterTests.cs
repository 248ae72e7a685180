using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Meters;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Xunit;

namespace Drcm.Property.Tests.Leases.KeepAlive;

public sealed class LossMeterTests
{
    private static readonly IPAddress[] Own = [IPAddress.Parse("10.0.0.1"), IPAddress.Parse("10.1.0.1")];

    [Theory]
    [InlineData(100, 51)]
    [InlineData(300, 51)]
    [InlineData(300, 30)]
    public void Judge_BadCable_LastsWithin30SecondsUntilItIsReplaced(int paceMs, int percent)
    {
        for (var seed = 0UL; seed < 20; seed++)
        {
            var random = new SplitMix64(seed);

            var seen = Run(paceMs, 1, (second, _) => second is >= 60 and < 300 && random.Below(100) < percent);

            Assert.All(seen[..60], loss => Assert.Null(loss));
            Assert.All(seen[90..300], loss => Assert.True(loss?.IsLasting));
            Assert.InRange(seen[100..300].Average(loss => loss!.Value.Percent), percent - 8, percent + 8);
            Assert.All(seen[316..], loss => Assert.NotEqual(true, loss?.IsLasting));
            Assert.Null(seen[^1]);
        }
    }

    [Fact]
    public void Judge_OneOfTwoPathsIsBad_NamesItsNetwork()
    {
        var random = new SplitMix64(1);

        var loss = Run(300, 2, (_, path) => path == 1 && random.Below(100) < 30)[^1];

        Assert.Equal((true, "10.1.0.1"), (loss?.IsLasting, loss?.Network));
    }

    [Theory]
    [InlineData("death")]
    [InlineData("restart")]
    [InlineData("short cuts")]
    [InlineData("burst")]
    [InlineData("a few")]
    [InlineData("dead path")]
    public void Judge_NoBadCable_NeverLasts(string fault)
    {
        var random = new SplitMix64(1);

        var seen = Run(100, 2, (second, path) => fault switch
            {
                "death" => second >= 60,
                "restart" => second is >= 60 and < 70,
                "short cuts" => second % 10 < 1.5,
                "burst" => second is >= 60 and < 65 && random.Below(100) < 50,
                "a few" => random.Below(100) < 2,
                _ => second >= 60 && path == 1,
            });

        Assert.DoesNotContain(seen, loss => loss?.IsLasting == true);
    }

    [Fact]
    public void Judge_NodeComesBackAndAnswersSomeOldKeepAlives_DoesNotLast()
    {
        var meter = new LossMeter();
        for (var ms = 0; ms <= 20_000; ms += 300)
            meter.Send(TimeSpan.FromMilliseconds(ms), ms);
        for (var ms = 0; ms <= 20_000; ms += 600)
            meter.Answer(ms, Own[0], null);

        var loss = meter.Judge(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(30), new NodeId("n2"));

        Assert.NotEqual(true, loss?.IsLasting);
    }

    /// <returns>The result of each second.</returns>
    private static LossReport?[] Run(int paceMs, int paths, Func<double, int, bool> isLost)
    {
        var (meter, seen) = (new LossMeter(), new LossReport?[360]);
        for (var ms = 0; ms < seen.Length * 1000; ms += 100)
        {
            var now = TimeSpan.FromMilliseconds(ms);
            if (ms % 1000 == 0)
                seen[ms / 1000] = meter.Judge(now, TimeSpan.FromSeconds(30), new NodeId("n2"));
            if (ms % paceMs != 0)
                continue;
            meter.Send(now, ms);
            foreach (var path in Enumerable.Range(0, paths).Where(path => !isLost(now.TotalSeconds, path)))
                meter.Answer(ms, Own[path], null);
        }
        return seen;
    }
}
