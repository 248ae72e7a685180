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

        var told = string.Concat("aa-abcdevwxyzffffff1111112222222-".Select(seen =>
        {
            clock.Now++;
            _ = problem.See(seen == '-' ? null : $"{seen} is wrong");
            return problem.Text is null ? '-' : problem.Text[0];
        }));

        Assert.Equal("-------eeeeeeeeeeeffffff11111111-", told);
    }

    internal sealed class Seconds : TimeProvider
    {
        public long Now { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Now;
    }
}
