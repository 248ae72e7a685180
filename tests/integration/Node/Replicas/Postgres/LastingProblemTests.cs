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
