using Drcm.Node.Replicas.Postgres.Roles;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

public sealed class ReplicaCrashesTests
{
    /// <summary>Each character is five minutes, and <c>x</c> a crash.</summary>
    [Theory]
    [InlineData("x.x.x.x", "-------")]
    [InlineData("xxx..xx", "--!!---")]
    public void Problem_Crashes_FromTheThirdUntilTenCalmMinutes(string crashed, string told)
    {
        var clock = new LastingProblemTests.Seconds();
        var crashes = new ReplicaCrashes(clock, "/var/log/postgresql.log");

        var shown = string.Concat(
            crashed.Select(seen =>
            {
                clock.Now += 300;
                if (seen == 'x')
                    crashes.Count();
                return crashes.Problem is null ? '-' : '!';
            })
        );

        Assert.Equal(told, shown);
    }
}
