using Drcm.Cli.Migration.Original;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Original;

public sealed class CheckConfigTests
{
    private const string Twice = "means ipaddrs_check, which is given already";

    private static readonly string[] NoLongerNeeded = ["cluster_user", "sudo_command", "verbose"];

    [Fact]
    public void Check_FileOfTheOriginal_IsAsCapturedAndThenWhatWeFind()
    {
        var (lines, isGood) = Check("cm.cfg", "/etc/drcm/cm.cfg");

        var captured = Captured.Unstamped(Captured.Read("check-config.txt"));
        var ours = lines.Where(l => !captured.Contains(l)).ToList();
        Assert.True(isGood, string.Join('\n', lines.Where(l => l.Contains("ERROR", StringComparison.Ordinal))));
        Assert.Equal(captured, lines.Where(l => !ours.Contains(l)));
        Assert.Equal(
            2,
            ours.Count(l =>
                l.StartsWith("drcm_server: WARNING - /etc/drcm/cm.cfg:", StringComparison.Ordinal)
                && l.Contains(Twice, StringComparison.Ordinal)
            )
        );
        Assert.All(NoLongerNeeded, key =>
            Assert.Contains(ours, l =>
                l.StartsWith($"drcm_server: INFO - no longer needed: {key}", StringComparison.Ordinal)
            )
        );
        Assert.Equal(2 + NoLongerNeeded.Length, ours.Count);
    }

    [Fact]
    public void Check_BadFile_IsAsCapturedAndThenEachFindingWithLineAndRemedy()
    {
        var (lines, isGood) = Check("bad.cfg", "/etc/drcm/bad.cfg", "/nope.sh");

        var captured = Captured.Unstamped(Captured.Read("check-config-bad.txt"));
        Assert.False(isGood);
        Assert.Equal(captured, lines.Where(captured.Contains));
        Assert.Contains(
            "drcm_server: ERROR - /etc/drcm/bad.cfg:28:1: missing or extra values: the row has 4, not 3; "
                + "write nickname, service_name, resource_script",
            lines
        );
        Assert.Equal("drcm_server: CM config file has ERRORS", lines[^1]);
    }

    [Fact]
    public void Check_CommandsHaveSecrets_ShowsNone()
    {
        const string text =
            "[CM_SERVER]\n[CM_APPLICATIONS]\na, root:root, run --token Mark3r, stop, API_KEY=Mark3r watch\n";

        var (lines, _) = CheckConfig.Lines("cm.cfg", text, CmConfigReader.Read(text), new Captured.Host([]), []);

        Assert.Contains("has start program: run --token ***", lines, StringComparison.Ordinal);
        Assert.DoesNotContain("Mark3r", lines, StringComparison.Ordinal);
    }

    /// <summary>Empty lists and sections, an inactive node, and a backup without its nodename.</summary>
    [Fact]
    public void Check_ListsAsPeopleWriteThem_AreAsCaptured()
    {
        var (lines, isGood) = Check("lists.cfg", "/etc/drcm/lists.cfg", "/nope.sh");

        var captured = Captured.Unstamped(Captured.Read("check-config-lists.txt"));
        Assert.False(isGood);
        Assert.Equal(captured, lines.Where(captured.Contains));
    }

    /// <summary>The documentation recommends to filter the output with <c>| grep -i -E
    /// 'error|warn|fail|info'</c>.</summary>
    [Fact]
    public void Check_BadFile_GrepAsDocumentedShowsEveryFinding()
    {
        var (lines, _) = Check("bad.cfg", "/etc/drcm/bad.cfg", "/nope.sh");

        var shown = lines.Where(l =>
            ((string[])["error", "warn", "fail", "info"]).Any(w => l.Contains(w, StringComparison.OrdinalIgnoreCase))
        );

        var findings = CmConfigReader.Read(Captured.Read("bad.cfg")).Diagnostics;
        Assert.All(findings, f =>
            Assert.Contains(shown, l =>
                l.Contains($":{f.Line}:{f.Column}: {f.What}; {f.Remedy}", StringComparison.Ordinal)
            )
        );
    }

    [Fact]
    public void Check_CountOfSixty_IsExplainedInSecondsWithTheFasterChoice()
    {
        var text = Captured
            .Read("cm.cfg")
            .Replace("dead_node_count = 3", "dead_node_count = 60;", StringComparison.Ordinal);

        var (lines, _) = CheckConfig.Lines(
            "/etc/drcm/cm.cfg",
            text,
            CmConfigReader.Read(text),
            new Captured.Host(),
            []
        );

        Assert.Contains(
            "INFO - dead_node_count = 60: a node is given up after 6 s of silence (60 keep-alives, one every 100 ms)",
            lines,
            StringComparison.Ordinal
        );
        Assert.Contains("dead_node_count = 15 takes over after 1.5 s", lines, StringComparison.Ordinal);
    }

    [Fact]
    public void Print_PrintsTheSettingsAsTheCheckDoes()
    {
        using var output = new StringWriter();

        Assert.Equal(0, CheckConfig.Print(Captured.Path("cm.cfg"), output, TextWriter.Null));

        var captured = Captured.Unstamped(Captured.Read("check-config.txt"));
        var first = captured.IndexOf("drcm_server: DR Cluster Manager Global Config");
        var last = captured.FindLastIndex(l =>
            l.StartsWith("drcm_server: node_backup_filesystems", StringComparison.Ordinal)
        );
        Assert.Equal(captured[first..(last + 1)], Captured.Unstamped(output.ToString()));
    }

    private static (List<string> Lines, bool IsGood) Check(string name, string path, params string[] missing)
    {
        var text = Captured.Read(name);
        var read = CmConfigReader.Read(text);
        var host = new Captured.Host(missing);
        var (lines, isGood) = CheckConfig.Lines(path, text, read, host, HostCheck.Check(read, path, node: null, host));
        return (Captured.Unstamped(lines), isGood);
    }
}
