using System.Diagnostics;
using Drcm.Cli.Configuration;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Cli.Changing.Joining;

/// <summary>The node whose daemon has just been started on this host.</summary>
/// <param name="applied">A log index at which it was not up. The log may mention an earlier host of this name.</param>
internal sealed class OwnNode(Terminal terminal, string name, CmConfigFile file, long applied)
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);

    /// <summary>For a start, and for copying the log. Both take seconds.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <returns>Null: no daemon answers.</returns>
    public static async Task<ClusterStatus?> TryStatusAsync(ControlClient daemon, CancellationToken cancellationToken)
    {
        try
        {
            return await daemon.StatusAsync(cancellationToken);
        }
        catch (ControlException)
        {
            return null;
        }
    }

    /// <returns>Null: its daemon does not answer.</returns>
    public async Task<bool?> IsUpAsync(CancellationToken cancellationToken) =>
        await TryStatusAsync(NewHost.DaemonOf(file), cancellationToken) is { } status ? IsUp(status) : null;

    /// <exception cref="ControlException">Its daemon does not answer in time.</exception>
    public async Task UntilRunsAsync(DaemonService service, CancellationToken cancellationToken)
    {
        if (!await UntilAsync(_ => true, cancellationToken))
            throw new ControlException("drcm was started, but does not answer", service.Remedy, ExitCodes.Failed);
    }

    /// <summary>Waits until the node is up, and all nodes vote that are to vote.</summary>
    /// <returns>False: that has not happened in time.</returns>
    public Task<bool> UntilSettledAsync(CancellationToken cancellationToken) =>
        UntilAsync(
            status =>
                IsUp(status)
                && status.Cluster.HasQuorum
                && status.Nodes.Any(n => n.Name == name && n.IsVoter == Definition(n)?.IsVoter),
            cancellationToken
        );

    /// <summary>Prints what <c>drcm config check</c> finds on this host.</summary>
    public void PrintFindings(NewHost host)
    {
        foreach (var finding in HostCheck.Check(file, host.Config, new NodeId(name), new LinuxHost()))
            terminal.Error.WriteLine(finding.Render(host.Config));
        if (host.Service.Advice is { } advice)
            terminal.Error.WriteLine(advice);
    }

    /// <summary>The file says that only of a cluster whose voters are all there.</summary>
    public async Task PrintSurvivalAsync(CancellationToken cancellationToken)
    {
        var definition = file.Definition!;
        // The gateways of a pair are compared when it is armed, a moment after both nodes vote.
        if (Arbitrators.AreGateways(definition))
            _ = await UntilAsync(seen => seen.Cluster.Pair is not { MayGoAlone: false }, cancellationToken);
        var status = await NewHost.DaemonOf(file).StatusAsync(cancellationToken);
        var host = new LinuxHost();
        var survival = status is { Cluster.Pair.HasTwoGateways: true, Survival: { } known }
            ? known
            : Survival.On(host, definition);
        string[] absent =
        [
            .. status
                .Nodes.Where(n => Definition(n)?.IsVoter == true)
                .Where(n => n is not { Status: NodeStatus.Up, IsVoter: true })
                .Select(n => n.Name),
        ];
        var condition = absent.Length > 0 ? $"With {string.Join(", ", absent)} up and voting, the" : "The";
        Print($"{condition} cluster survives:", survival.Survives);
        Print("It does not survive:", survival.StopsFor);
        if (DistanceFindings.OfGateways(status).FirstOrDefault() is { } warning)
            Print("Warning:", [warning.Text]);
        else if (Arbitrators.Words(definition, host) is { Length: > 0 } arbitrator)
            Print("Router:", [arbitrator]);
        if (survival.HelpsMost.Length > 0)
            Print("What helps most:", [survival.HelpsMost]);
        var daemon = NewHost.DaemonOf(file);
        await SinglePath.AdviseAsync(terminal, definition, new NodeId(name), host, daemon, cancellationToken);

        void Print(string heading, ImmutableArray<string> clauses)
        {
            if (clauses.IsEmpty)
                return;
            terminal.Out.WriteLine(heading);
            foreach (var clause in clauses)
                terminal.Out.Write($"  - {terminal.Paragraphs(clause, 4).TrimStart()}");
        }
    }

    private NodeDefinition? Definition(NodeLine line) =>
        file.Definition!.Nodes.FirstOrDefault(n => n.Id.Value == line.Name);

    private bool IsUp(ClusterStatus status) =>
        status.Nodes.Any(n => n.Name == name && n.Status == NodeStatus.Up && n.Epoch > applied);

    private async Task<bool> UntilAsync(Func<ClusterStatus, bool> holds, CancellationToken cancellationToken)
    {
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < Timeout; )
        {
            if (await TryStatusAsync(NewHost.DaemonOf(file), cancellationToken) is { } status && holds(status))
                return true;
            await Task.Delay(Pace, cancellationToken);
        }
        return false;
    }
}
