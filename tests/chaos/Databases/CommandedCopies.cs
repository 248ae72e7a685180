using System.Text.Json;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;
using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>An operator moves a replicated PostgreSQL with commands of drcm. Each is asked first what it will
/// do.</summary>
public static class CommandedCopies
{
    /// <summary>The words of each command, and of <c>drcm simulate</c> for the same; empty: it does not know the
    /// command.</summary>
    private static readonly (string Command, string Simulated)[] Commands =
    [
        ("node standby node1", "--standby node1"),
        ("node activate node1", ""),
        ("resource move ip:shop@node1 node3", ""),
        ("node standby node3", "--standby node3"),
        ("node activate node3", ""),
    ];

    /// <exception cref="TimeoutException">No replica can take over. The message has the logs.</exception>
    public static async Task<ImmutableArray<CommandedMove>> RunAsync(CancellationToken cancellationToken)
    {
        await using var cluster = await CopiesRun.StartAsync(cancellationToken);
        var moves = ImmutableArray.CreateBuilder<CommandedMove>();
        foreach (var (command, simulated) in Commands)
        {
            await ReadyAsync(cluster, cancellationToken);
            var said = await OwnersAsync(cluster, $"{command} --dry-run --json", cancellationToken);
            var imagined =
                simulated.Length == 0
                    ? said
                    : await OwnersAsync(cluster, $"simulate {simulated} --json", cancellationToken);
            var given = await DrcmAsync(cluster, $"{command} --wait", cancellationToken);
            moves.Add(
                new CommandedMove(
                    command,
                    said,
                    imagined,
                    OwnersIn(await cluster.StatusAsync(cluster.Daemons[1], cancellationToken)),
                    given.ExitCode,
                    given.Output
                )
            );
        }
        moves.Add(await DrillAsync(cluster, cancellationToken));
        // The address stays on the backup node with its primary, and nobody has to mend that.
        await cluster.UntilAllAsync(
            "the cluster is healthy",
            s => Health.Of(s).Level == HealthLevel.Good,
            cancellationToken
        );
        var events = await ClusterOfHosts.EventsAsync(cluster.Daemons[1], cancellationToken);
        var failures = string.Join("; ", events.Where(e => e.Event == "resource.failed").Select(e => e.Reason));
        moves.Add(new CommandedMove("failures that all these have caused", "", "", failures, 0, ""));
        moves.Add(await StopAsync(cluster, cancellationToken));
        return moves.ToImmutable();
    }

    /// <summary>A drill moves the primary away and back. The old primary has to catch up before it can take over
    /// again.</summary>
    private static async Task<CommandedMove> DrillAsync(ClusterOfHosts cluster, CancellationToken cancellationToken)
    {
        var ready = await ReadyAsync(cluster, cancellationToken);
        var (before, command) = (OwnersIn(ready), $"drill {ready.Databases[0].Primary} --yes --force --hold 0");
        var drill = await DrcmAsync(cluster, command, cancellationToken);
        var after = OwnersIn(await cluster.StatusAsync(cluster.Daemons[1], cancellationToken));
        return new CommandedMove(command, before, before, after, drill.ExitCode, drill.Output);
    }

    /// <summary>The daemon beside the primary is stopped (<c>systemctl stop drcm</c>). When it has ended, another node
    /// serves.</summary>
    private static async Task<CommandedMove> StopAsync(ClusterOfHosts cluster, CancellationToken cancellationToken)
    {
        var before = await ReadyAsync(cluster, cancellationToken);
        var stopped = cluster.DaemonOf(before.Databases[0].Primary!);
        var other = cluster.Daemons.First(d => d != stopped);
        var exit = await stopped.TerminateAsync(cancellationToken);
        var after = await cluster.UntilAsync(
            other,
            "another node serves",
            s => s.Databases is [{ Primary: { } primary }] && primary != stopped.Name,
            cancellationToken
        );
        var events = await ClusterOfHosts.EventsAsync(other, cancellationToken);
        // The stopped node is declared down in any case, after the takeover has begun.
        var way = events
            .Reverse()
            .SkipWhile(e => e.Event != "database.takeover_begun")
            .First(e => e.Event is "database.move_ordered" or "node.down")
            .Event;
        return new CommandedMove(
            "stop",
            "database.move_ordered",
            "database.move_ordered",
            way,
            exit,
            $"{after.Databases[0].Primary} serves"
        );
    }

    /// <summary>Waits until each replica may take over.</summary>
    private static Task<ClusterStatus> ReadyAsync(ClusterOfHosts cluster, CancellationToken cancellationToken) =>
        cluster.UntilAllAsync(
            "each replica may take over",
            s =>
                s.Databases is [{ Primary: not null } line]
                && line.Successors.Length == cluster.Daemons.Length - 1
                && s.Slots.All(slot => slot is { IsRunning: true }),
            cancellationToken
        );

    private static async Task<string> OwnersAsync(
        ClusterOfHosts cluster,
        string words,
        CancellationToken cancellationToken
    )
    {
        var result = await DrcmAsync(cluster, words, cancellationToken);
        var answer =
            result.ExitCode == 0 ? JsonSerializer.Deserialize(result.Output, ControlJson.Default.ForecastAnswer) : null;
        return answer is null ? result.Output : string.Join(' ', answer.Owners.Select(o => $"{o.Slot}={o.After}"));
    }

    private static string OwnersIn(ClusterStatus status) =>
        string.Join(' ', status.Slots.Select(s => $"{s.Slot}={s.Owner}"));

    private static Task<ToolResult> DrcmAsync(
        ClusterOfHosts cluster,
        string words,
        CancellationToken cancellationToken
    ) =>
        cluster
            .Daemons[1]
            .Host.RunAsync(
                ["env", $"DOTNET_ROOT={HostDaemon.DotnetRoot}", TestPrograms.Cli, .. words.Split(' ')],
                cancellationToken
            );
}

/// <param name="Command">The words of the command.</param>
/// <param name="Forecast">Where everything runs afterwards, according to <c>--dry-run</c>.</param>
/// <param name="Simulated">The same according to <c>drcm simulate</c>.</param>
/// <param name="Happened">Where everything ran when the command returned.</param>
/// <param name="Exit">Exit code of the command with <c>--wait</c>.</param>
public sealed record CommandedMove(
    string Command,
    string Forecast,
    string Simulated,
    string Happened,
    int Exit,
    string Output
);
