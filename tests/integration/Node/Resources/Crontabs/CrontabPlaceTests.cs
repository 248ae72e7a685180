using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Resources.Probes;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Configuration.Model;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Crontabs;

public sealed class CrontabPlaceTests : IDisposable
{
    private const string Template = "MAILTO=ops\n* * * * * root echo a | tr a b\n";

    private readonly CronHost _host = new();

    public void Dispose() => _host.Dispose();

    [Fact]
    public void StartTwiceChangeStartStopTwice_GuardedLinesThenNothing()
    {
        var crontab = _host.Crontab(Template);
        var place = _host.Place();
        Assert.Equal(ProbeState.Absent, place.Probe(crontab).State);
        for (var i = 0; i < 2; i++)
            Assert.Equal(WorkStep.Done, place.Start(crontab, CronHost.Token));
        Assert.Equal(ProbeState.Active, place.Probe(crontab).State);

        var target = Assert.Single(Directory.GetFileSystemEntries(_host.Location));
        Assert.Matches(
            @"^MAILTO=ops\n\* \* \* \* \* root /\S+ (/\S+ )?cron-exec /\S+ cron:apps -- 'echo a \| tr a b'\n$",
            File.ReadAllText(target)
        );

        File.WriteAllText(target, Template);
        Assert.Equal(ProbeState.Unknown, place.Probe(crontab).State);
        Assert.Equal(WorkStep.Done, place.Start(crontab, CronHost.Token));
        for (var i = 0; i < 2; i++)
            Assert.Equal(WorkStep.Done, place.Stop(crontab));
        Assert.Equal(ProbeState.Absent, place.Probe(crontab).State);
        Assert.Empty(Directory.GetFileSystemEntries(_host.Location));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void StartOrStop_FileOfSomebodyElse_IsKeptOnceWhereCronIgnoresIt(bool starts)
    {
        const string mine = "@daily root mine\n";
        var (crontab, place) = (_host.Crontab(Template), _host.Place());

        for (var i = 0; i < 2; i++)
        {
            File.WriteAllText(crontab.InstalledFile, mine);
            Assert.False(place.MayBeOwn(crontab));
            Assert.Equal(WorkStep.Done, starts ? place.Start(crontab, CronHost.Token) : place.Stop(crontab));
        }

        Assert.Equal(starts, place.MayBeOwn(crontab));
        Assert.Equal(mine, File.ReadAllText(Assert.Single(Directory.GetFiles(_host.Location, ".*"))));
    }

    [Fact]
    public void Stop_SomebodyHasAddedAJob_KeepsTheFile()
    {
        var (crontab, place) = (_host.Crontab(Template), _host.Place());
        Assert.Equal(WorkStep.Done, place.Start(crontab, CronHost.Token));
        File.AppendAllText(crontab.InstalledFile, "5 5 * * * root mine\n");
        Assert.True(place.MayBeOwn(crontab));

        Assert.Equal(WorkStep.Done, place.Stop(crontab));

        var kept = Assert.Single(Directory.GetFiles(_host.Location));
        Assert.StartsWith(".", Path.GetFileName(kept), StringComparison.Ordinal);
        Assert.EndsWith(" root mine\n", File.ReadAllText(kept), StringComparison.Ordinal);
    }

    [Fact]
    public void Stop_SomebodyHasChangedAJob_KeepsTheFile()
    {
        var (crontab, place) = (_host.Crontab(Template), _host.Place());
        Assert.Equal(WorkStep.Done, place.Start(crontab, CronHost.Token));
        Assert.Equal(ProbeState.Active, place.Probe(crontab).State);
        var changed = File.ReadAllText(crontab.InstalledFile).Replace("echo a", "echo b", StringComparison.Ordinal);
        File.WriteAllText(crontab.InstalledFile, changed);

        Assert.Equal(WorkStep.Done, place.Stop(crontab));

        Assert.Equal(changed, File.ReadAllText(Assert.Single(Directory.GetFiles(_host.Location, ".*"))));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Stop_AJobWasChangedBeforeTheDaemonRestarted_TheFileIsSetAside(bool hasGuardReleased)
    {
        var crontab = _host.Crontab(Template);
        Assert.Equal(WorkStep.Done, _host.Place().Start(crontab, CronHost.Token));
        var changed = File.ReadAllText(crontab.InstalledFile).Replace("echo a", "echo b", StringComparison.Ordinal);
        File.WriteAllText(crontab.InstalledFile, changed);
        if (hasGuardReleased)
            File.Move(crontab.InstalledFile, crontab.ReleasedFile);
        var safety = new DataSafety(_host.RunDir);
        var restarted = new CrontabPlace(_host.RunDir, isGuarded: true, TimeProvider.System) { Safety = safety };

        Assert.Equal(WorkStep.Done, restarted.Stop(crontab));

        Assert.Equal(changed, File.ReadAllText(Assert.Single(safety.All).Path));
    }

    [Fact]
    public void StartAndStop_OnlyTheTemplateIsEdited_NothingIsSetAside()
    {
        var place = _host.Place();
        Assert.Equal(WorkStep.Done, place.Start(_host.Crontab(Template), CronHost.Token));
        Assert.Equal(WorkStep.Done, place.Start(_host.Crontab("@daily root edited\n"), CronHost.Token));

        Assert.Equal(WorkStep.Done, place.Stop(_host.Crontab("@daily root again\n")));

        Assert.Empty(Directory.GetFiles(_host.Location));
    }

    [Fact]
    public void MayBeOwn_NoLeaseChecksAndAnEditedTemplate_Yes()
    {
        Assert.Equal(WorkStep.Done, _host.Place(isGuarded: false).Start(_host.Crontab(Template), CronHost.Token));

        Assert.True(_host.Place(isGuarded: false).MayBeOwn(_host.Crontab("@daily root edited\n")));
    }

    [Fact]
    public void Start_TableOfAUser_HasNoUserFieldAndIsHisCronsAlone()
    {
        var spool = Directory.CreateDirectory(Path.Combine(_host["spool"], "cron", "crontabs")).FullName;
        var crontab = _host.Crontab("@daily tar cf - . | ssh backup\n", spool);

        Assert.Equal(WorkStep.Done, _host.Place().Start(crontab, CronHost.Token));

        var target = Path.Combine(spool, "apps");
        Assert.StartsWith("@daily /", File.ReadAllText(target), StringComparison.Ordinal);
        Assert.EndsWith(" -- 'tar cf - . | ssh backup'\n", File.ReadAllText(target), StringComparison.Ordinal);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(target));
    }

    [Fact]
    public void Start_BytesThatAreNoUtf8_StayAsTheyAre()
    {
        var crontab = _host.Crontab("");
        File.WriteAllBytes(crontab.TemplateFile, [.. "* * * * * root echo "u8, 0xe9, 0x0a]);

        Assert.Equal(WorkStep.Done, _host.Place().Start(crontab, CronHost.Token));

        Assert.True(
            File.ReadAllBytes(crontab.InstalledFile).AsSpan().EndsWith((byte[])[.. "'echo "u8, 0xe9, .. "'\n"u8])
        );
    }

    [Theory]
    [InlineData("* * * * root true\n", "apps:1: its day of week cannot be read; write minute, hour")]
    [InlineData("SHELL=/bin/csh\n* * * * * root true\n", "apps:2: its shell, /bin/csh")]
    public void Start_LineThatCannotBeGuarded_InstallsNothing(string template, string problem)
    {
        Assert.Contains(
            problem,
            _host.Place().Start(_host.Crontab(template), CronHost.Token).Problem,
            StringComparison.Ordinal
        );
        Assert.Empty(Directory.GetFileSystemEntries(_host.Location));
    }

    [Fact]
    public async Task Start_ScriptOfTheOperator_InstallsTheGuardedLinesUnderTheSameName()
    {
        var script = _host.Write(
            "mine.sh",
            "#!/bin/sh\ncase $3 in start) cp \"$1\" \"$2\";; stop) rm -f \"$2/${1##*/}\";; esac\n",
            isProgram: true
        );
        var crontab = _host.Crontab(Template, script: script);
        var place = _host.Place();

        await CallAsync(place.Start(crontab, CronHost.Token), ScriptAction.Start);

        Assert.Equal(ProbeState.Active, place.Probe(crontab).State);
        Assert.Contains(
            "cron-exec",
            await File.ReadAllTextAsync(crontab.InstalledFile, TestContext.Current.CancellationToken),
            StringComparison.Ordinal
        );
        await CallAsync(place.Stop(crontab), ScriptAction.Stop);
        Assert.Equal(ProbeState.Absent, place.Probe(crontab).State);
    }

    [Fact]
    public void Start_WithoutGuard_InstallsTheTemplate()
    {
        var crontab = _host.Crontab(Template);

        Assert.Equal(WorkStep.Done, _host.Place(isGuarded: false).Start(crontab, CronHost.Token));

        Assert.Equal(Template, File.ReadAllText(crontab.InstalledFile));
    }

    [Fact]
    public void StartAndStop_TemplateIsTheInstalledFile_LeaveIt()
    {
        var crontab = _host.Crontab(Template);
        crontab = crontab with { InstallLocation = Path.GetDirectoryName(crontab.TemplateFile)! };

        var start = _host.Place().Start(crontab, CronHost.Token);
        Assert.Equal(WorkStep.Done, _host.Place().Stop(crontab));

        Assert.Contains("is the installed file", start.Problem, StringComparison.Ordinal);
        Assert.Equal(Template, File.ReadAllText(crontab.TemplateFile));
    }

    private static async Task CallAsync(WorkStep step, ScriptAction action)
    {
        Assert.Null(step.Problem);
        var result = await new ScriptRunner().RunAsync(
            ResourceCalls.For(step.Script!, action, Sample.Context)!,
            TestContext.Current.CancellationToken
        );
        Assert.True(result.Succeeded, result.Summary);
    }
}
