using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>Following the manual causes no harm. <c>packaging/trials/recipes.sh</c> follows it on real hosts.</summary>
public sealed class RecipeTests : IDisposable
{
    private readonly UtilityShell _shell = new();

    public void Dispose() => _shell.Dispose();

    /// <summary>Each case runs in the directory that has the copied dump of n1.</summary>
    [Theory]
    [InlineData("rows=newer job", "newer")]
    [InlineData("host=n2 id=2 rows=empty job", "customers empty")]
    [InlineData("host=n2 rows=empty job", "customers empty")] // A clone of n1.
    [InlineData("id=2 rows=empty job", "customers empty")] // n1, installed again.
    [InlineData("rows=half then='exit 2' job", "customers")]
    [InlineData("rows=slow then='rows=overlapping then= job; exit 2' job", "customers")]
    public async Task ScheduledCopies_AnotherRunOfTheJob_ReplacesOnlyItsOwnDumpByACompleteOne(string run, string dumps)
    {
        var line = Page("databases").Single(l => l.Contains(" root ", StringComparison.Ordinal));
        _shell.Write("line", line.Split(" root ", 2)[1]);
        _shell.StandIn("hostname", "echo $host");
        _shell.StandIn("mariadb-dump", "echo $rows; eval \"$then\"");
        _shell.WriteProgram("bin/job", "echo $id >$dir/etc/machine-id; sh $dir/line");

        var result = await _shell.RunAsync(
            $"""
            cd $dir; mkdir -p etc run srv/dump
            sed -Ei "s,/(etc|run|srv)/,$dir&,g" line
            export host=n1 id=1
            rows=customers job
            {run}
            sort srv/dump/*.sql | xargs
            """
        );

        Assert.Equal($"{dumps}\n", result.Output);
    }

    [Fact]
    public void Upgrade_ItsSteps_EndWithThePointOfNoReturn()
    {
        var steps = Page("installing").SkipWhile(l => l != "## Upgrade").Skip(2).TakeWhile(l => l.Length > 0).ToArray();

        Assert.Contains("point of no return", steps[^1], StringComparison.Ordinal);
        Assert.Contains("(#downgrade)", steps[^2], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2.0.1", true)]
    [InlineData("2.0.2", false)]
    [InlineData("2.0.10", false)]
    [Calm]
    public async Task Prerm_AnotherVersionIsInstalled_WarnsOfADowngrade(string version, bool isWarned)
    {
        _shell.StandIn("dpkg-query", "printf 2.0.2");

        var result = await _shell.RunAsync($"sh {RepositoryScripts.Root}/packaging/deb/prerm upgrade {version}");

        Assert.True(result.Succeeded, result.Output);
        Assert.Equal(isWarned, result.Output.Contains($"{version} may not start", StringComparison.Ordinal));
    }

    private static string[] Page(string name) =>
        File.ReadAllLines(Path.Combine(RepositoryScripts.Root, "docs", $"{name}.md"));
}
