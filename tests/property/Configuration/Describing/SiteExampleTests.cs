using System.Text.RegularExpressions;
using Drcm.Cli.Shell.Forecasts;
using Drcm.Property.Tests.Project.Interfaces;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Describing;

/// <summary>The files in <c>etc/examples</c>, which administrators copy for sites like theirs.</summary>
public sealed partial class SiteExampleTests
{
    private static readonly string Folder = Path.Combine(InterfaceList.Root, "etc", "examples");

    public static TheoryData<string> Names => [.. Titles.Select(t => t.Name)];

    /// <summary>Each file with its first line.</summary>
    internal static IEnumerable<(string Name, string Title)> Titles =>
        Directory
            .GetFiles(Folder)
            .Order(StringComparer.Ordinal)
            .Select(f => (Path.GetFileName(f), File.ReadLines(f).First().TrimStart('#', ' ')));

    [Theory]
    [MemberData(nameof(Names))]
    public void Read_Example_FollowsEveryRecommendation(string name)
    {
        var file = CmConfigReader.Read(File.ReadAllText(Path.Combine(Folder, name)));

        Assert.Empty(file.Diagnostics.Select(d => d.Render(name)));
        var summary = ConfigSummary.Of(file.Definition!);
        Assert.Empty(summary.RowsToStop);
        Assert.Empty(summary.MountWaits);
        Assert.Empty(summary.AssumedUsers);
        Assert.Empty(summary.WithoutStatus);
        Assert.Empty(summary.WithoutBackup);
    }

    /// <summary>The second and third line of each file. <c>DRCM_REWRITE=1</c> writes them.</summary>
    [Theory]
    [MemberData(nameof(Names))]
    public void Comment_Example_SaysWhatTheClusterSurvives(string name)
    {
        var path = Path.Combine(Folder, name);
        var lines = File.ReadAllLines(path);
        var definition = CmConfigReader.Read(string.Join('\n', lines)).Definition!;

        string[] survives =
        [
            $"# Survives: {Survival.Of(ConfigSummary.Of(definition)).Survives[0]}.",
            $"# {LossOfEachNode(definition)}",
        ];

        if (Environment.GetEnvironmentVariable("DRCM_REWRITE") == "1")
            File.WriteAllLines(path, [lines[0], .. survives, .. lines[3..]]);
        Assert.Equal(survives, File.ReadLines(path).Skip(1).Take(2));
        Assert.InRange(lines.TakeWhile(l => l.StartsWith('#')).Count(), 4, 6);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Scripts_OfExample_AreInstalled(string name)
    {
        var scripts = Script()
            .Matches(File.ReadAllText(Path.Combine(Folder, name)))
            .Select(m => m.Groups["name"].Value);

        Assert.All(scripts, s => Assert.True(File.Exists(Path.Combine(InterfaceList.Root, "etc", "resources", s)), s));
    }

    /// <summary>What <c>drcm simulate --each</c> prints, with one sentence for nodes whose loss does the
    /// same.</summary>
    private static string LossOfEachNode(ClusterDefinition definition)
    {
        var losses = Losses
            .Of(new Imagined(PredictedView.AfterStart(definition), RunTimes.None, DateTimeOffset.UnixEpoch))
            .ToLookup(l => Outcome(l.Answer), l => l.Name, StringComparer.Ordinal);
        return string.Join(
            ' ',
            losses.Select(l => $"If {(losses.Count == 1 ? "any node" : string.Join(" or ", l))} is lost, {l.Key}.")
        );
    }

    /// <summary>The time does not include the starts of services: how long they take is not known here.</summary>
    private static string Outcome(ForecastAnswer answer)
    {
        var words = ForecastPage.Summary(answer).Split("; ")[0];
        var longest = answer.Outages.Max(o => o.LastsMs);
        return longest is { } time ? $"{words} (takeover after {Math.Ceiling(time / 1000):0} s)" : words;
    }

    [GeneratedRegex(
        @"/etc/drcm/resources/(?<name>[\w.]+)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Script();
}
