using Drcm.Cli;
using Drcm.Cli.Help.Completion;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>Shell completion in a real bash. The completions come from the tree of commands.</summary>
public sealed class CompletionTests
{
    /// <summary>A command line up to the cursor, and the completions for it.</summary>
    private static readonly (string Line, string Offered)[] Cases =
    [
        ("drcm mainte", "maintenance"),
        ("drcm maintenance ", "on off"),
        ("drcm node standby ", "alpha beta"),
        ("drcm node standby b", "beta"),
        ("drcm resource move ip:w", "web"),
        ("drcm resource move ip:web ", "alpha beta"),
        ("drcm events tail --node a", "alpha"),
        ("drcm events tail --since ", ""),
        ("drcm log ins", "inspect"),
        ("drcm audit --out", "--outages"),
        ("drcm status --w", "--watch"),
        ("drcm nosuch ", ""),
    ];

    [Fact]
    public async Task Bash_CommandLines_OfferWhatFits()
    {
        using var directory = new TemporaryDirectory();
        var script =
            BashScript.Of(DrcmCommand.Create())
            + """
                drcm() { case $2 in nodes|places) echo alpha beta ;; resources) echo ip:web cron:jobs ;; esac; }
                for COMP_LINE in "$@"; do COMP_POINT=${#COMP_LINE} COMPREPLY=(); _drcm; echo "${COMPREPLY[*]}"; done
                """;
        var result = await RunProgram.ToEndAsync(
            "/bin/bash",
            [directory.Write("try.sh", script), .. Cases.Select(c => c.Line)],
            TestContext.Current.CancellationToken,
            ("COMP_WORDBREAKS", " :=")
        );

        Assert.Equal("", result.Errors);
        Assert.Equal(
            Cases.Select(c => $"{c.Line}> {c.Offered}"),
            Cases.Zip(result.Output.Split('\n'), (c, offered) => $"{c.Line}> {offered}")
        );
    }

    [Fact]
    public void Zsh_EveryCommand_HasItsFunctionAndItsOptions()
    {
        var script = ZshScript.Of(DrcmCommand.Create());

        Assert.All(CommandTree.Of(DrcmCommand.Create()), e =>
            Assert.Contains($"\n_{e.Path.Replace(' ', '_')}() {{\n", script, StringComparison.Ordinal)
        );
        Assert.All(
            CommandTree.Of(DrcmCommand.Create()).SelectMany(e => e.Options).SelectMany(CommandTree.Spellings),
            spelling => Assert.Contains($"'{spelling}[", script, StringComparison.Ordinal)
        );
    }
}
