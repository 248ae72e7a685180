using Drcm.Node.Replicas.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

public sealed class LastingProblemTests
{
    [Fact]
    public void See_ProblemEverySecond_TellsOnlyWhatLasts()
    {
        var clock = new Seconds();
        var problem = new LastingProblem(clock);

        var told = string.Concat(
            "aa-abcdevwxyzffffff1111112222222-".Select(seen =>
            {
                clock.Now++;
                _ = problem.See(seen == '-' ? null : $"{seen} is wrong");
                return problem.Text is null ? '-' : problem.Text[0];
            })
        );

        Assert.Equal("-------eeeeeeeeeeeffffff11111111-", told);
    }

    [Theory]
    [InlineData("it is # MB behind", "it is 15 MB behind")]
    [InlineData("n2 does not answer", "n2 does not answer")]
    public void See_AnotherProblemWithDigits_ReplacesTheFormerOne(string next, string expected)
    {
        var clock = new Seconds();
        var problem = new LastingProblem(clock);

        for (; clock.Now < 30; clock.Now++)
        {
            var text = clock.Now < 10 ? "n1 does not answer" : next;
            _ = problem.See(text.Replace("#", $"{clock.Now}", StringComparison.Ordinal));
        }

        Assert.Equal(expected, problem.Text);
    }

    [Fact]
    public void IsOld_ProblemLasts_OnlyAWhileAfterItWasTold()
    {
        var clock = new Seconds();
        var problem = new LastingProblem(clock);

        var ages = string.Concat(
            "aaaaaaaaaaa-".Select(seen =>
            {
                clock.Now++;
                _ = problem.See(seen == '-' ? null : "it is wrong");
                return problem.IsOld ? 'o'
                    : problem.Text is null ? '-'
                    : 'n';
            })
        );

        Assert.Equal("----nnnnnoo-", ages);
    }

    internal sealed class Seconds : TimeProvider
    {
        public long Now { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Now;
    }
}
