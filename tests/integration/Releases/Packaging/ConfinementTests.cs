using System.Text.Json;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The units, the AppArmor profiles and docs/internals/confinement.md agree.</summary>
[Calm]
public sealed class ConfinementTests
{
    private const string Analyze = "/usr/bin/systemd-analyze";
    private const string Parser = "/sbin/apparmor_parser";

    public static TheoryData<string> Units => UnitTests.Units;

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
        var isWitness = unit.Contains('@', StringComparison.Ordinal);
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
    [MemberData(nameof(Units))]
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

    private static string PathOf(string file) => Path.Combine(RepositoryScripts.Root, file);
}
