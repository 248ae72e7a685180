using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>A site's own resource script. Its exit code is enough to report a start. After a stop, the daemon also
/// checks that the resource is gone.</summary>
public sealed class SiteScriptTests : IDisposable
{
    private readonly ActionBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public async Task Start_ExitsWithZeroAndNothingIsSeen_Runs()
    {
        var address = Sample.Ip("192.0.2.77", "24", "lo", Script("exit 0"));

        Assert.Equal(ActionOutcome.Succeeded, await RunAsync(address, ActionKind.Start));
        Assert.Equal(ActionOutcome.Succeeded, await RunAsync(address, ActionKind.Monitor));
        Assert.Equal(ActionOutcome.Succeeded, await RunAsync(address, ActionKind.Stop));
    }

    [Fact]
    public async Task Start_ScriptThatComesWithDrcm_CountsOnlyWhenItsResultIsSeen()
    {
        var result = await _bench.RunAsync(
            Sample.Ip("192.0.2.77", "24", "lo", Script("# drcm-checked: its result\nexit 0")),
            ActionKind.Start
        );

        Assert.Equal(ActionOutcome.Failed, result.Outcome);
        Assert.Contains("the script reported success, but", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Monitor_WhatWasSeenIsGone_Fails()
    {
        var crontab = Crontab("case $3 in start) cp $1 $2 ;; stop) rm -f $2/jobs ;; esac");
        Assert.Equal(ActionOutcome.Succeeded, await RunAsync(crontab, ActionKind.Start));
        Assert.Equal(ActionOutcome.Succeeded, await RunAsync(crontab, ActionKind.Monitor));

        File.Delete(crontab.InstalledFile);

        Assert.Equal(ActionOutcome.Failed, await RunAsync(crontab, ActionKind.Monitor));
    }

    [Fact]
    public async Task Stop_ExitsWithZeroAndLeavesTheResource_Fails()
    {
        var crontab = Crontab("[ $3 = stop ] || cp $1 $2");
        Assert.Equal(ActionOutcome.Succeeded, await RunAsync(crontab, ActionKind.Start));

        Assert.Equal(ActionOutcome.Failed, await RunAsync(crontab, ActionKind.Stop));
    }

    /// <summary>If the resource started before the mount, its data would end up in the directory below the mount
    /// point.</summary>
    [Fact]
    public async Task Start_ItsFileSystemIsNotMountedYet_WaitsAndNamesIt()
    {
        var definition = CmConfigReader
            .Read(
                $"""
                [CM_SERVER]
                [CM_FILESYSTEMS]
                data, none, {_bench.Directory["mnt"]}, {Script("exit 0")}
                [CM_SERVICES]
                web, web, {_bench.Directory.Write("web.sh", "#!/bin/sh\nexit 0\n", isProgram: true)}
                [CM_OPTIONS]
                service:web, with=filesystem:data, start_timeout=0.3
                [CM_NODE]
                nodename = n1
                hostname = n1
                keep_alive_ip = 127.0.0.1
                node_filesystems = data
                node_services = web
                """
            )
            .Definition!;
        _bench.Actions.Follow(definition);
        foreach (var filesystem in definition.Resources.OfType<FilesystemDefinition>())
            Assert.Equal(ActionOutcome.Succeeded, await RunAsync(filesystem, ActionKind.Start));

        var result = await _bench.RunAsync(definition.Resources.OfType<ServiceDefinition>().Single(), ActionKind.Start);

        Assert.Equal(
            (ActionOutcome.Failed, $"filesystem:data has started, but {_bench.Directory["mnt"]} is not mounted"),
            (result.Outcome, result.Detail)
        );
    }

    private async Task<ActionOutcome> RunAsync(ResourceDefinition resource, ActionKind kind) =>
        (await _bench.RunAsync(resource, kind)).Outcome;

    private string Script(string text) => _bench.Directory.Write("own.sh", $"#!/bin/sh\n{text}\n", isProgram: true);

    private CrontabDefinition Crontab(string text)
    {
        Directory.CreateDirectory(_bench.Directory["cron.d"]);
        return Sample.Cron(
            _bench.Directory.Write("jobs", "0 4 * * * root true\n"),
            _bench.Directory["cron.d"],
            Script(text)
        );
    }
}
