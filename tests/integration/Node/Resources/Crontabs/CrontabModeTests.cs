using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Crontabs;

/// <summary>No copy of a template is more readable than the template.</summary>
public sealed class CrontabModeTests : IDisposable
{
    private readonly CronHost _host = new();

    public void Dispose() => _host.Dispose();

    [Theory]
    [InlineData("755", "644", "644")]
    [InlineData("755", "666", "644")]
    [InlineData("755", "640", "600")]
    [InlineData("755", "600", "600")]
    [InlineData("750", "644", "600")]
    public async Task Start_BuiltInOrByScript_IsPublicOnlyIfTheTemplateIs(string folder, string file, string expected)
    {
        var crontab = Crontab(folder, file);

        Assert.Equal(WorkStep.Done, _host.Place().Start(crontab, CronHost.Token));
        Assert.Equal(Mode(expected), File.GetUnixFileMode(crontab.InstalledFile));

        var byScript = await RunProgram.ToEndAsync(
            ResourceScripts.PathOf("crontab.sh"),
            [crontab.TemplateFile, _host.Location, "start"],
            TestContext.Current.CancellationToken
        );
        Assert.Equal((0, Mode(expected)), (byScript.Exit, File.GetUnixFileMode(crontab.InstalledFile)));
    }

    [Fact]
    public void Start_OwnScript_GetsAPrivateText()
    {
        var crontab = Crontab("755", "600", _host.Write("own.sh", "#!/bin/sh\n", isProgram: true));

        var kept = Assert.IsType<CrontabDefinition>(_host.Place().Start(crontab, CronHost.Token).Script).TemplateFile;
        Assert.Equal(Mode("600"), File.GetUnixFileMode(kept));

        File.SetUnixFileMode(kept, Mode("644"));
        _host.Place().CloseKept();
        Assert.Equal(Mode("600"), File.GetUnixFileMode(kept));
    }

    [Fact]
    public void Probe_CopiesOfAnEarlierRelease_BecomePrivateAndStayInstalled()
    {
        var crontab = Crontab("755", "600");
        Assert.Equal(WorkStep.Done, _host.Place().Start(crontab, CronHost.Token));
        string[] copies = [crontab.InstalledFile, $"{crontab.HiddenFile}-old-0123abcd"];
        File.Copy(copies[0], copies[1]);
        Array.ForEach(copies, copy => File.SetUnixFileMode(copy, Mode("644")));

        Assert.Equal(ProbeState.Active, _host.Place().Probe(crontab).State);

        Assert.Equal([Mode("600"), Mode("600")], copies.Select(File.GetUnixFileMode));
    }

    private static UnixFileMode Mode(string octal) => (UnixFileMode)Convert.ToInt32(octal, 8);

    private CrontabDefinition Crontab(string folder, string file, string? script = null)
    {
        var crontab = _host.Crontab("PGPASSWORD=hush\n* * * * * root true\n", script: script);
        File.SetUnixFileMode(Path.GetDirectoryName(crontab.TemplateFile)!, Mode(folder));
        File.SetUnixFileMode(crontab.TemplateFile, Mode(file));
        return crontab;
    }
}
