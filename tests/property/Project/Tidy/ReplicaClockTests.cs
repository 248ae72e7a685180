using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>Checks that the node's code for replicas takes its time from a <see cref="TimeProvider"/> or from the lease
/// clock, so that its waits can be tested in virtual time.</summary>
public sealed partial class ReplicaClockTests
{
    [Fact]
    public void Code_OfReplicas_UsesNoHiddenClock()
    {
        var folder = Path.Combine(Here(), "../../../../src/Drcm.Node/Replicas");

        Assert.Empty(
            from path in Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
            from use in HiddenClocks(File.ReadAllText(path))
            select $"{Path.GetFileName(path)}: {use}"
        );
    }

    [Theory]
    [InlineData("Stopwatch.GetTimestamp()", true)]
    [InlineData("Task.Delay(Pause(a, b), cancellationToken)", true)]
    [InlineData("Task.Delay(pause.Time)", true)]
    [InlineData("work.WaitAsync(Step, cancellationToken)", true)]
    [InlineData("new CancellationTokenSource(Step)", true)]
    [InlineData("Task.Delay(\n Pause(a, b),\n files.Time\n)", false)]
    [InlineData("work.WaitAsync(cancellationToken)", false)]
    public void HiddenClocks_Call_IsFoundUnlessItNamesAProvider(string code, bool isFound) =>
        Assert.Equal(isFound, HiddenClocks(code).Any());

    private static IEnumerable<string> HiddenClocks(string code) =>
        Clocks()
            .Matches(code)
            .Concat(Waits().Matches(code).Where(wait => !ProviderOrOnlyToken().IsMatch(wait.Groups["arguments"].Value)))
            .Select(match => match.Value);

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    [GeneratedRegex(
        @"Stopwatch|TickCount|CancelAfter|Thread\.Sleep|DateTime(Offset)?\s*\.(Utc)?Now",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Clocks();

    [GeneratedRegex(
        @"(Task\s*\.Delay|\.WaitAsync|new CancellationTokenSource)\((?<arguments>([^()]|\([^()]*\))+)\)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Waits();

    [GeneratedRegex(
        @",\s*([\w.]*[tT]ime|TimeProvider\.System)\b|^\s*([\w.]*[tT]oken|end|ended)\s*$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex ProviderOrOnlyToken();
}
