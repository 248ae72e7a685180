using System.Text.Json;
using System.Text.RegularExpressions;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Upgrades;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Directories;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The units, the AppArmor profiles and docs/internals/confinement.md agree.</summary>
[Calm]
public sealed class ConfinementTests
{
    private const string Analyze = "/usr/bin/systemd-analyze";
    private const string Parser = "/sbin/apparmor_parser";

    public static TheoryData<string> Units => UnitTests.Units;

    /// <summary>The unit for IPVS runs keepalived, whose confinement is the distribution's.</summary>
    public static TheoryData<string> OwnPrograms =>
        [.. Units.Select(row => row.Data).Where(unit => unit != "drcm-lvs.service")];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Units))]
    public async Task Complaints_OfSystemdAnalyze_AreExplained(string unit)
    {
        Assert.SkipUnless(File.Exists(Analyze), $"{Analyze} is missing: install systemd");
        var result = await RunProgram.ToEndAsync(
            Analyze,
            ["security", "--offline=true", "--json=short", PathOf($"packaging/systemd/{unit}")],
            Test
        );
        using var lines = JsonDocument.Parse(result.Output);
        var complaints = lines
            .RootElement.EnumerateArray()
            .Where(line => line.GetProperty("set").ValueKind == JsonValueKind.False)
            .Select(line => line.GetProperty("name").GetString()!)
            .ToArray();

        // For the witness, a row that ends with "set" explains nothing.
        var isWitness = unit == "drcm-witness@.service";
        var rows = (await File.ReadAllLinesAsync(PathOf("docs/internals/confinement.md"), Test))
            .Where(row => row.StartsWith("| `", StringComparison.Ordinal))
            .Where(row => !isWitness || !row.EndsWith("| set |", StringComparison.Ordinal));
        var explained = rows.SelectMany(row =>
                row.Split(" | ")[0].Replace("\\", "", StringComparison.Ordinal).Split('`')
            )
            .ToHashSet(StringComparer.Ordinal);

        Assert.NotEmpty(complaints);
        Assert.All(complaints, name =>
            Assert.True(explained.Overlaps([name, name.Split('=')[0] + "=", name.Split('~')[^1]]), name)
        );
    }

    /// <summary>Without the minus, the unit would not start on a host that has not loaded the profile.</summary>
    [Theory]
    [MemberData(nameof(OwnPrograms))]
    public void Profile_OfAUnit_ExistsAndIsOptional(string unit)
    {
        var setting = Assert.Single(File.ReadLines(PathOf($"packaging/systemd/{unit}")), line =>
            line.StartsWith("AppArmorProfile=-", StringComparison.Ordinal)
        );

        var profiles = File.ReadAllText(PathOf("packaging/apparmor/drcm"));
        Assert.Contains($"\nprofile {setting.Split('-', 2)[1]} ", profiles, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Profiles_All_Compile()
    {
        Assert.SkipUnless(File.Exists(Parser), $"{Parser} is missing: install apparmor");
        var result = await RunProgram.ToEndAsync(
            Parser,
            ["--skip-kernel-load", "--skip-cache", "--quiet", PathOf("packaging/apparmor/drcm")],
            Test
        );

        Assert.True(result.Exit == 0, result.Errors);
    }

    [Fact]
    public async Task Profile_FoldersBesideTheData_MayBeWrittenButNotTheData()
    {
        var mayWrite = await MayWriteAsync(await File.ReadAllTextAsync(PathOf("packaging/apparmor/drcm"), Test));
        const string date = "20270104-120000";
        string[] endings =
        [
            KeepRule.FolderOf("", new LogIndex(57)),
            $".{BaseBackup.New}{date}",
            $".{KeptData.Replaced}{date}",
            $".{KeptData.Diverged}2-3000000",
            $".{KeptData.Unarchived}2",
            $".{DatabaseFiles.SavedEnding}",
            UpgradePlaces.WorkOf(""),
            ".restored",
            ".rehearsal-2",
        ];

        Assert.All(endings, e => Assert.True(mayWrite($"/srv/data{e}/") && mayWrite($"/data{e}/a/b"), e));
        Assert.True(mayWrite("/srv/data.rewound.drcm-tmp"));
        Assert.DoesNotContain(["/srv/data/", "/srv/data/a", "/srv/data.old/", "/etc/passwd"], path => mayWrite(path));
    }

    [Fact]
    public async Task LocalRule_OfTheManual_CoversTheDataAndWhatIsBesideThem()
    {
        var manual = await File.ReadAllTextAsync(PathOf("docs/deploying.md"), Test);
        var rule = manual.Split('`').Single(text => text.EndsWith(" rwkl,", StringComparison.Ordinal));

        var mayWrite = await MayWriteAsync($"profile drcmd {{\n  {rule}\n}}\n");

        Assert.All(["/", "/base/1", ".log", ".restored/", ".restored/a"], e =>
            Assert.True(mayWrite($"/srv/pgdata{e}"))
        );
        Assert.False(mayWrite("/srv/pgdata2/"));
    }

    /// <summary>Whether a rule of the first profile lets the daemon write a path. The parser translates the rules into
    /// regular expressions, so no kernel with AppArmor is needed.</summary>
    private static async Task<Func<string, bool>> MayWriteAsync(string profiles)
    {
        Assert.SkipUnless(File.Exists(Parser), $"{Parser} is missing: install apparmor");
        var rules = profiles
            .Split('\n')
            .TakeWhile(line => line != "}")
            .Where(line => line.Split(' ') is ["", "", ['/', ..], var access] && access.Contains('w'));
        using var directory = new TemporaryDirectory();
        directory.Write("profile", $"profile writes {{\n{string.Join('\n', rules)}\n}}\n");
        var result = await RunProgram.ToEndAsync(
            Parser,
            ["--skip-kernel-load", "--skip-cache", "--dump=rule-exprs", directory["profile"]],
            Test
        );
        Assert.True(result.Exit == 0, result.Errors);
        var expressions = result
            .Errors.Split('\n')
            .Where(line => line.StartsWith("aare: /", StringComparison.Ordinal))
            .Select(line => new Regex($"^{line.Split(' ')[^1]}$", RegexOptions.None, Regex.InfiniteMatchTimeout))
            .ToList();
        return path => expressions.Exists(expression => expression.IsMatch(path));
    }

    private static string PathOf(string file) => Path.Combine(RepositoryScripts.Root, file);
}
