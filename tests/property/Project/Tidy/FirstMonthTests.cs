using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>The trial on real hosts types every command that README and the how-to show.</summary>
public sealed partial class FirstMonthTests
{
    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/howto.md")]
    public void Commands_OfThePage_AreTypedInTheTrial(string page)
    {
        var trial = (Read("packaging/trials/first-month.sh") + Read("packaging/trials/manual.sh"))
            .Replace("\\\"", "\"", StringComparison.Ordinal)
            .Replace("$net.", "192.168.10.", StringComparison.Ordinal);
        var commands = Command().Matches(Read(page)).Select(m => m.Groups["command"].Value).ToArray();

        Assert.NotEmpty(commands);
        Assert.DoesNotContain(commands, command => !trial.Contains(command, StringComparison.Ordinal));
    }

    private static string Read(string file, [CallerFilePath] string here = "") =>
        File.ReadAllText(Path.Combine(Path.GetDirectoryName(here)!, "../../../..", file));

    /// <summary>A line after a prompt, or one that lists a command with a comment.</summary>
    [GeneratedRegex(
        @"^\$ (?<command>.+?)( +#.*)?$|^(?<command>(drcm|systemctl) .+?) +#",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Command();
}
