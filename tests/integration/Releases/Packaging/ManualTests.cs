using System.Text.RegularExpressions;
using Drcm.Cli;
using Drcm.Cli.Help.Completion;
using Drcm.Cli.Help.Manuals;
using Drcm.Cli.Migration.Original;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.LogTool;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The manual pages describe everything that exists, and nothing else.</summary>
public sealed partial class ManualTests
{
    private static string Drcm => DrcmPage.Of(DrcmCommand.Create()).Replace("\\-", "-", StringComparison.Ordinal);

    [Fact]
    public void Drcm_EveryCommandAndOption_IsThereWithItsMeaning()
    {
        var page = Drcm;

        Assert.All(CommandTree.Of(DrcmCommand.Create()).Skip(1).Where(e => !e.Subcommands.Any()), e =>
        {
            Assert.Contains($".SS {e.Path}", page, StringComparison.Ordinal);
            Assert.All(e.Command.Options.Where(o => !o.Hidden).Cast<System.CommandLine.Symbol>().Append(e.Command), s =>
                Assert.NotEmpty(s.Description ?? "")
            );
        });
    }

    [Fact]
    public void CmCfg_EveryKey_IsThere() =>
        Assert.All(KeyTable.All.SelectMany(s => s.Keys.Concat(s.Reserved)), key =>
            Assert.Matches($@"\b{key}\b", CmCfgPage.Text().Replace("\\fB", "", StringComparison.Ordinal))
        );

    /// <summary>drcmd reads the arguments of <c>drcm log</c> and <c>drcm audit</c>. drcm only declares them, for
    /// completions and manual pages.</summary>
    [Fact]
    public void LogAndAudit_DeclaredOptions_AreReadByDrcmd()
    {
        Assert.All(ToolOption.Audit, o => AuditArguments.Parse(Typed(o), DateTimeOffset.UnixEpoch));
        Assert.All(ToolOption.LogVerify, o => LogArguments.Parse(["verify", .. Typed(o)]));
        Assert.All(ToolOption.LogInspect, o => LogArguments.Parse(["inspect", .. Typed(o)]));
    }

    [Theory]
    [InlineData("drcmd.8", DaemonArguments.Usage)]
    [InlineData("drcm_server.8", ServerTexts.Help)]
    public void WrittenByHand_EveryOption_IsThere(string name, string help)
    {
        var page = File.ReadAllText(Path.Combine(RepositoryScripts.Root, "docs/man", name))
            .Replace("\\-", "-", StringComparison.Ordinal);

        Assert.All(OptionsIn(help), option => Assert.Contains(option, page, StringComparison.Ordinal));
    }

    /// <summary>If man is installed, it reads the pages without warnings.</summary>
    [Calm]
    [Fact]
    public async Task Pages_ReadByMan_WithoutAWarning()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/man"), "there is no man here");
        using var directory = new TemporaryDirectory();
        string[] pages =
        [
            directory.Write("drcm.1", DrcmPage.Of(DrcmCommand.Create())),
            directory.Write("cm.cfg.5", CmCfgPage.Text()),
            .. Directory.GetFiles(Path.Combine(RepositoryScripts.Root, "docs/man")),
        ];
        var result = await RunProgram.ToEndAsync(
            "/usr/bin/man",
            ["--warnings", "--encoding=utf8", "--local-file", .. pages],
            TestContext.Current.CancellationToken,
            ("MANPAGER", "cat"),
            ("LC_ALL", "C.UTF-8")
        );

        Assert.Equal("", result.Errors);
        Assert.Equal(0, result.Exit);
    }

    private static IEnumerable<string> OptionsIn(string help) =>
        OptionPattern()
            .Matches(help)
            .Select(m => m.Value)
            .Where(o => o is not ("--help" or "--version"))
            .Distinct()
            .Order(StringComparer.Ordinal);

    private static string[] Typed(ToolOption option) =>
        option.Value switch
        {
            "" => [option.Name],
            "TIME" => [option.Name, "1h"],
            "F" => [option.Name, "json"],
            _ => [option.Name, "1"],
        };

    [GeneratedRegex("--[a-z][a-z-]*", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex OptionPattern();
}
