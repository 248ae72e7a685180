using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Chaos.Databases;

/// <summary>What happens to hosts with copies of a database, and how it ends.</summary>
internal sealed class CopyFaults(ClusterOfHosts cluster, string database, Func<string, string> configurationWith)
{
    /// <summary>The brackets keep the patterns from matching the command lines that contain them.</summary>
    private const string Everything = "[d]rcmd|[p]ostgres";

    private const string Server = "[p]ostgres";

    /// <summary>Choices for the row of the database, in turn.</summary>
    private static readonly string[] Choices =
    [
        "available",
        "always",
        "available, sync_copies=2",
        "always, sync_copies=2",
    ];

    private int _choice;

    /// <summary>The names of all faults.</summary>
    public static ImmutableArray<string> All { get; } =
    [
        "power",
        "power of all",
        "reboot",
        "cable",
        "frozen host",
        "frozen PostgreSQL",
        "killed PostgreSQL",
        "killed checkpointer",
        "killed daemon",
        "full disk",
        "move",
        "sync",
    ];

    public string Slot => $"postgres:{database}@node1";

    public Task InjectAsync(string fault, HostDaemon daemon, CancellationToken cancellationToken) =>
        fault switch
        {
            "power" => daemon.PowerOffAsync(cancellationToken),
            "power of all" => Task.WhenAll(cluster.Daemons.Select(each => each.PowerOffAsync(cancellationToken))),
            "reboot" => ShutDownAsync(daemon, cancellationToken),
            "cable" => daemon.Host.UnplugAsync(cancellationToken),
            "frozen host" => SignalAsync(daemon, "STOP", Everything, cancellationToken),
            "frozen PostgreSQL" => SignalAsync(daemon, "STOP", Server, cancellationToken),
            "killed PostgreSQL" => SignalAsync(daemon, "KILL", Server, cancellationToken),
            "killed checkpointer" => SignalAsync(daemon, "KILL", "[c]heckpointer", cancellationToken),
            "killed daemon" => daemon.KillAsync(cancellationToken),
            "full disk" => daemon.Host.RunAsync(
                ["sh", "-c", $"cat /dev/zero >{CopiedDatabase.Data}/../ballast"],
                cancellationToken
            ),
            "move" => MoveAsync(cancellationToken),
            "sync" => ConfigureAsync(cancellationToken),
            _ => throw new ArgumentOutOfRangeException(nameof(fault), fault, null),
        };

    /// <summary>Ends every fault, and starts what has ended, as a service manager does.</summary>
    public async Task HealAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        if (!daemon.Host.IsOn)
        {
            await daemon.Host.PowerOnAsync(cancellationToken);
            await ClusterOfHosts.RunSiteAsync(daemon.Host, CopiedDatabase.Site, cancellationToken);
        }
        await daemon.Host.PlugInAsync(cancellationToken);
        await daemon.Host.RunAsync(["rm", "-f", $"{CopiedDatabase.Data}/../ballast"], cancellationToken);
        await SignalAsync(daemon, "CONT", Everything, cancellationToken);
    }

    /// <summary>To be called repeatedly: a frozen daemon ends a little after the thaw.</summary>
    public async Task KeepRunningAsync(CancellationToken cancellationToken)
    {
        foreach (var daemon in cluster.Daemons.Where(d => d.Host.IsOn))
        {
            if (daemon.IsRunning)
                daemon.Thaw();
            else
                await daemon.StartAsync(cancellationToken);
        }
    }

    private static async Task ShutDownAsync(HostDaemon daemon, CancellationToken cancellationToken)
    {
        _ = await daemon.TerminateAsync(cancellationToken);
        await daemon.PowerOffAsync(cancellationToken);
    }

    /// <summary>It is not an error if there is no such process.</summary>
    private static Task SignalAsync(
        HostDaemon daemon,
        string signal,
        string pattern,
        CancellationToken cancellationToken
    ) => daemon.Host.RunAsync(["pkill", $"-{signal}", "-f", pattern], cancellationToken);

    private async Task MoveAsync(CancellationToken cancellationToken)
    {
        var control = cluster.Daemons[0].Control;
        var line = (await control.StatusAsync(cancellationToken)).Databases.Single();
        if (line.Successors is [var target, ..])
            await control.CommandAsync(new ResourceMoveRequest(Slot, target), cancellationToken);
    }

    private async Task ConfigureAsync(CancellationToken cancellationToken)
    {
        _choice = (_choice + 1) % Choices.Length;
        await cluster
            .Daemons[0]
            .Control.CommandAsync(new ConfigApplyRequest(configurationWith(Choices[_choice])), cancellationToken);
    }
}
