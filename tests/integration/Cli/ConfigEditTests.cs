using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary><c>drcm config edit</c> with a real daemon, and a script as the editor.</summary>
[Calm]
public sealed class ConfigEditTests : IDisposable
{
    private const string Terminal = "/usr/bin/script";

    private const string Manual = """sed -i 's/^initdead.*/&\nfailback = manual/' "$1" """;

    private const string Mistake = """sed -i 's/^initdead.*/&\nfailback = never/' "$1" """;

    private const string Correction = """sed -i s/never/manual/ "$1" """;

    private readonly LoopbackCluster _cluster = new();

    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string Config => _cluster.ConfigOf(1);

    private string[] Drafts => Directory.GetFiles(Path.GetDirectoryName(Config)!, "cm.cfg.draft-*");

    public void Dispose()
    {
        _cluster.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task Edit_ErrorThenItsCorrection_TextIsKeptAndThenApplied()
    {
        await StartAsync();
        Assert.Equal((0, 0), ((await EditAsync("true", "--yes")).Exit, Drafts.Length));
        Assert.Equal((1, 0), ((await EditAsync("false", "--yes")).Exit, Drafts.Length));
        Assert.Equal((2, 0), ((await EditAsync(Manual)).Exit, Drafts.Length));

        var wrong = await EditAsync(Mistake, "--yes");

        var draft = Assert.Single(Drafts);
        Assert.Equal(1, wrong.Exit);
        Assert.Contains($"Your text is kept as {draft}", wrong.Errors);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(draft));

        var right = await EditAsync(Correction, draft, "--yes");

        Assert.True(right.Exit == 0, right.Errors);
        Assert.Contains("\n+failback = manual\n", right.Output);
        Assert.Empty(Drafts);
        await UntilWrittenAsync("failback = manual");
    }

    [Fact]
    public async Task Edit_SomebodyAppliesMeanwhile_IsRefusedAndTheTextIsKept()
    {
        await StartAsync();
        var theirs = _files.Write("theirs.cfg", await File.ReadAllTextAsync(Config, Test) + "# theirs\n");

        var mine = await EditAsync($"{Manual}; {RunProgram.Drcm} config apply {theirs} {Daemon}", "--yes");

        Assert.Equal(1, mine.Exit);
        Assert.Contains("somebody has applied another change meanwhile", mine.Errors);
        Assert.Contains("failback = manual", await File.ReadAllTextAsync(Assert.Single(Drafts), Test));
        await UntilWrittenAsync("# theirs");
        Assert.Contains("another change meanwhile", (await EditAsync("true", Drafts[0], "--yes")).Errors);
    }

    [Fact]
    public async Task Edit_OwnFileHasAnEditThatNobodyApplied_IsRefused()
    {
        await StartAsync();
        await File.AppendAllTextAsync(Config, "services_check = 7\n", Test);

        var edit = await EditAsync(Manual, "--yes");

        Assert.Equal(1, edit.Exit);
        Assert.Contains("is not the configuration in force", edit.Errors);
    }

    [Theory]
    [InlineData("no", 1)]
    [InlineData("y", 0)]
    public async Task Edit_OnATerminal_OffersTheEditorAgainAndAsks(string answer, int exit)
    {
        Assert.SkipUnless(File.Exists(Terminal), $"{Terminal} is missing: install util-linux");
        await StartAsync();
        var editor = Editor($"""if grep -q never "$1"; then {Correction}; else {Mistake}; fi""");

        var typed = await RunProgram.ToEndAsync(
            "/bin/sh",
            ["-c", $"printf 'y\\n{answer}\\n' | {Terminal} -qec '{RunProgram.Drcm} config edit {Daemon}' /dev/null"],
            Test,
            ("VISUAL", editor)
        );

        Assert.Matches(@"(?s)Edit it again\?.*\+failback = manual.*Type yes to confirm this change", typed.Output);
        Assert.Equal((exit, exit), (typed.Exit, Drafts.Length));
    }

    [Fact]
    public async Task Edit_ControlCAtTheQuestion_ChangesNothingAndNamesTheText()
    {
        Assert.SkipUnless(File.Exists(Terminal), $"{Terminal} is missing: install util-linux");
        await StartAsync();
        var screen = _files.Write("screen", "");
        var keys = $$"""
            shown() { until grep -q "$1" {{screen}}; do sleep 0.1; done; }
            (shown 'Type yes'; printf '\003'; shown COMMAND_EXIT_CODE) |
                {{Terminal}} -qfec 'exec env --default-signal {{RunProgram.Drcm}} config edit {{Daemon}}' {{screen}}
            """;

        var typed = await RunProgram.ToEndAsync("/bin/sh", ["-c", keys], Test, ("VISUAL", Editor(Manual)));

        Assert.Equal(1, typed.Exit);
        Assert.Contains($"Your text is kept as {Assert.Single(Drafts)}", typed.Output);
        Assert.Contains("not confirmed, nothing was changed", typed.Output);
    }

    private string Daemon => $"--config {Config} --run-dir {Path.GetDirectoryName(Config)}/run";

    private async Task StartAsync()
    {
        _cluster.Start(1, _cluster.Text([1]));
        await _cluster.UntilAtHomeAsync(1, [1], Test);
    }

    private Task UntilWrittenAsync(string line) =>
        Wait.UntilAsync(
            $"cm.cfg has {line}",
            async limit => (await File.ReadAllTextAsync(Config, limit)).Contains(line),
            Test
        );

    private string Editor(string script) => $"sh {_files.Write("editor", script)}";

    private Task<ProgramResult> EditAsync(string script, params string[] words) =>
        RunProgram.ToEndAsync(
            RunProgram.Drcm,
            ["config", "edit", .. words, .. Daemon.Split(' ')],
            Test,
            ("VISUAL", Editor(script))
        );
}
