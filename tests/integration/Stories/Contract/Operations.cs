using Drcm.Integration.Tests.Node.Replicas.Drbd;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Contract;

/// <summary>Carries out each <see cref="Operation"/> as the manual says. Commands are given on node2.</summary>
internal sealed class Operations(ClusterOfHosts hosts, DrbdHosts drbd, ContractConfiguration first)
{
    private static readonly ToolResult Done = new(0, "");

    private ContractConfiguration _configuration = first;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private HostDaemon Home => hosts.Daemons[0];

    private HostDaemon Second => hosts.Daemons[1];

    /// <returns>The result of the first command that fails, or of the last one.</returns>
    public Task<ToolResult> RunAsync(Operation operation, ImmutableArray<Subject> subjects) =>
        operation switch
        {
            Operation.Restart => AskAsync(slot => new ResourceRestartRequest(slot), subjects),
            Operation.Stop => AskAsync(slot => new ResourceStopRequest(slot), subjects),
            Operation.Start => AskAsync(slot => new ResourceStartRequest(slot), subjects),
            Operation.Move => AskAsync(slot => new ResourceMoveRequest(slot, "node2"), subjects),
            Operation.CancelMove => AskAsync(slot => new ResourceMoveRequest(slot), subjects),
            Operation.Standby => DrcmAsync("node standby node1"),
            Operation.Activate => DrcmAsync("node activate node1"),
            Operation.Maintenance => StopByHandAsync(subjects),
            Operation.EndMaintenance => DrcmAsync("maintenance off"),
            Operation.ChangeRow => ApplyAsync(_configuration with { Changed = subjects }),
            Operation.Rollback => RollBackAsync(),
            Operation.StopDaemon => StopDaemonAsync(),
            Operation.StartDaemon => StartDaemonAsync(),
            Operation.Shutdown => ShutDownAsync(),
            Operation.RemoveNode => ApplyAsync(_configuration with { Nodes = _configuration.Nodes.Remove(1) }),
            Operation.RemoveRow => ApplyAsync(
                _configuration with
                {
                    Subjects = _configuration.Subjects.RemoveRange(subjects),
                }
            ),
            Operation.Upgrade => UpgradeAsync(),
            Operation.Recover => RecoverAsync(),
            Operation.TwoNodes => CutPowerAsync(),
        };

    private async Task<ToolResult> StopByHandAsync(ImmutableArray<Subject> subjects)
    {
        Assert.Equal(0, (await DrcmAsync("maintenance on")).ExitCode);
        await hosts.UntilAllAsync("all nodes know of the maintenance", s => s.Cluster.InMaintenance, Test);
        await ClusterOfHosts.RunSiteAsync(
            Home.Host,
            $"cd /\n{string.Join('\n', subjects.Select(s => s.StopByHand))}",
            Test
        );
        // A node reports its stopped server only after 5 s, in which it checks each resource twice.
        await hosts.UntilAsync(
            Second,
            "node1 leaves its server stopped",
            s => s.Unfit.Any(u => u.Why.Contains("until the maintenance ends", StringComparison.Ordinal)),
            Test
        );
        return Done;
    }

    private async Task<ToolResult> ApplyAsync(ContractConfiguration next)
    {
        var file = Path.Combine(Second.Host.SharedDirectory, "next.cfg");
        await File.WriteAllTextAsync(file, next.Text, Test);
        var applied = await DrcmAsync($"config apply {file} --yes");
        if (applied.ExitCode == 0)
            _configuration = next;
        return applied;
    }

    private Task<ToolResult> RollBackAsync()
    {
        _configuration = _configuration with { Changed = [] };
        return DrcmAsync("config rollback --yes");
    }

    private async Task<ToolResult> StopDaemonAsync() => new(await Home.TerminateAsync(Test), "");

    private async Task<ToolResult> StartDaemonAsync()
    {
        await Home.StartAsync(Test);
        return Done;
    }

    /// <summary>On a host without systemd, the runlevel tells the daemon.</summary>
    private async Task<ToolResult> ShutDownAsync()
    {
        var runlevel = Path.Combine(drbd.Programs, "runlevel");
        ProgramFile.Write(runlevel, "#!/bin/sh\necho 2 0\n");
        var stopped = await StopDaemonAsync();
        File.Delete(runlevel);
        return stopped;
    }

    /// <summary>The package kills the daemon, and the new one adopts what runs.</summary>
    private async Task<ToolResult> UpgradeAsync()
    {
        foreach (var daemon in hosts.Daemons)
        {
            await daemon.KillAsync(Test);
            daemon.Program = TestPrograms.Daemon;
            await daemon.StartAsync(Test);
            await hosts.UntilAllAsync("all is well", s => Health.Of(s).Level == HealthLevel.Good, Test);
        }
        await hosts.UntilAllAsync("all features are there", s => s.Cluster.FeatureLevel == FeatureLevel.Newest, Test);
        return Done;
    }

    private async Task<ToolResult> RecoverAsync()
    {
        await hosts.Daemons[2].PowerOffAsync(Test);
        await CutPowerAsync();
        await hosts.UntilAsync(
            "node2 has given the others up",
            async limit => (await Second.Control.RecoveryAsync(limit)).WhyNot.Length == 0,
            Test
        );
        return await DrcmAsync("cluster recover --yes");
    }

    private async Task<ToolResult> CutPowerAsync()
    {
        await Home.PowerOffAsync(Test);
        drbd["node1/off"] = "";
        return Done;
    }

    /// <summary>Sends what <c>drcm resource</c> sends. A start of that program for each subject would double the time
    /// of a story.</summary>
    private async Task<ToolResult> AskAsync(Func<string, ControlRequest> requestFor, ImmutableArray<Subject> subjects)
    {
        foreach (var subject in subjects)
        {
            var answer = await Second.Control.CommandAsync(requestFor($"{subject.Id}@node1"), Test);
            if (answer.Outcome != CommandOutcome.Committed)
                return new ToolResult(1, string.Join('\n', answer.Lines));
        }
        return Done;
    }

    private Task<ToolResult> DrcmAsync(string words) =>
        Second.Host.RunAsync(
            ["env", $"DOTNET_ROOT={HostDaemon.DotnetRoot}", TestPrograms.Cli, .. words.Split(' ')],
            Test
        );
}
