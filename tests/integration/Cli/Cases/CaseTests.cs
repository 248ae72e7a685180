using Xunit;

namespace Drcm.Integration.Tests.Cli.Cases;

/// <summary>Runs the real programs on typical files of users. A case is a line <c>$ COMMAND</c> in a transcript of
/// <c>testdata/cases</c>, with the expected output below it. <c>DRCM_REWRITE=1</c> rewrites that output.</summary>
[Calm]
public sealed class CaseTests(CaseHost host) : IClassFixture<CaseHost>
{
    public static TheoryData<string, string> Cases(bool isDemo) =>
        new(
            Transcript.Names.SelectMany(name =>
                Transcript
                    .Read(name)
                    .Where(part => part.Command.Split(' ').Contains("demo") == isDemo)
                    .Select(part => (name, part.Command))
            )
        );

    [Theory]
    [MemberData(nameof(Cases), false)]
    public Task Command_OfATranscript_PrintsTheSame(string transcript, string command) => RunAsync(transcript, command);

    [Timed]
    [Theory]
    [MemberData(nameof(Cases), true)]
    public Task Demo_OfATranscript_PrintsTheSame(string transcript, string command) => RunAsync(transcript, command);

    private async Task RunAsync(string transcript, string command)
    {
        var output = await host.RunAsync(command);

        if (Environment.GetEnvironmentVariable("DRCM_REWRITE") == "1")
            Transcript.Write(transcript, command, output);
        Assert.Equal(Transcript.Read(transcript).First(p => p.Command == command).Output, output);
    }
}
