using Drcm.Property.Tests.Decisions.Scenarios;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>The advice for a database that waits for a node which cm.cfg has dropped.</summary>
public sealed class UnlistedPrimaryTests
{
    private readonly StoryRun _run = new();

    [Fact]
    public void Status_TheOnlyCopyIsNoLongerListed_NamesTheRollbackFirst()
    {
        Play("upgrade n1 n2 n3", "config three-postgres", "copy shop on n1", "command begin shop on n1");
        Play("die n1", "leader n2", "expire n1 by n2 n3");
        Assert.StartsWith("postgres:shop waits for n1", WhyNoPrimary(), StringComparison.Ordinal);

        Play("config postgres-without-n1");

        Assert.StartsWith(
            "cm.cfg no longer lists n1 for postgres:shop, so list it again or use drcm config rollback; postgres",
            WhyNoPrimary(),
            StringComparison.Ordinal
        );
    }

    private string? WhyNoPrimary() => LeaderSight.Status(_run, LeaderSight.Of(_run)).Databases[0].WhyNoPrimary;

    private void Play(params string[] lines)
    {
        foreach (var line in lines.Append("quietly run"))
            Verbs.Run(_run, line);
    }
}
