using System.Diagnostics;
using Drcm.Consensus.Transport;
using Drcm.Node.Loop;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Joining;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Joining;

/// <summary>The cluster's part in a join, for a host whose token is good. Its methods throw
/// <see cref="JoinRefusedException"/>.</summary>
internal sealed class Admission(NodeIdentity identity, NodeLoop loop, CommandForwarder commands, KeyRing keys)
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan VisitPause = TimeSpan.FromMilliseconds(250);

    /// <summary>A daemon that has just started may need some seconds on a busy host.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(8);

    /// <summary>This node, as the author of events.</summary>
    public string Actor => $"node:{identity.Id}";

    /// <summary>Where new hosts reach this node.</summary>
    public IPEndPoint EndPoint()
    {
        var definition = Ready().State.Definition!;
        return NodeAddresses.Of(definition.Nodes.First(n => n.Id == identity.Id), definition).Log;
    }

    /// <summary>Returns when the event is in the log.</summary>
    /// <inheritdoc cref="ReportJoin"/>
    public async Task ReportAsync(
        string actor,
        JoinNews news,
        string from,
        string what,
        CancellationToken cancellationToken
    )
    {
        var request = new JoinReportRequest(identity.Id.Value, news, from, what);
        var answer = await commands.RunAsync(actor, request, cancellationToken);
        if (answer?.Outcome != CommandOutcome.Committed)
            throw Refusal(answer);
    }

    /// <param name="remaining">Until the invitation ends.</param>
    public (JoinPlan Plan, JoinOffer Offer) Prepare(GuestRequest guest, TimeSpan remaining)
    {
        var (state, file) = Ready();
        if (guest.Level < state.Level)
            throw new JoinRefusedException("drcm on the new host is older than the cluster's; upgrade it there");
        var plan = JoinPlan.Of(state, file, guest.Node, keys.Current);
        var bundle = FileBundle.Read(identity, plan.Definition, plan.Node.IsWitness);
        var mode = BestEffort.Read(() => File.GetUnixFileMode(identity.ConfigFile), AuthKeyRules.FileMode);
        return (
            plan,
            new JoinOffer(
                plan.Node.Id.Value,
                plan.Next,
                mode,
                plan.Key,
                bundle.Files,
                bundle.LeftOut,
                state.Version.Value,
                remaining.TotalMilliseconds,
                IsListed: plan.Former == plan.Next
            )
        );
    }

    /// <summary>Applies the file, and returns when the node is up. If it does not come up, applies the former file.
    /// </summary>
    public async Task AddAsync(string actor, JoinPlan plan, CancellationToken cancellationToken)
    {
        await VisitAsync(plan, cancellationToken);
        var (state, file) = Ready();
        if (!plan.Key.AsSpan().SequenceEqual(keys.Current))
            throw new JoinRefusedException("the auth key was replaced meanwhile; repeat the command");
        if (file != plan.Next)
        {
            if (file != plan.Former)
                throw new JoinRefusedException("cm.cfg has changed meanwhile; repeat the command");
            var answer = await ApplyAsync(actor, plan.Next, state, cancellationToken);
            if (answer?.Outcome is not (CommandOutcome.Committed or CommandOutcome.Unknown))
                throw Refusal(answer);
        }
        for (var waited = TimeSpan.Zero; !JoinPlan.IsUp(loop.State, plan.Node.Id); waited += Pace)
        {
            if (waited >= GuestRequest.ArrivalTimeout)
                throw await GiveUpAsync(actor, plan, cancellationToken);
            await Task.Delay(Pace, cancellationToken);
        }
    }

    private static JoinRefusedException Refusal(CommandAnswer? answer) =>
        new(answer is null ? "the cluster has no leader; see drcm status on a node" : string.Join("; ", answer.Lines));

    private Task<CommandAnswer?> ApplyAsync(
        string actor,
        string file,
        ClusterState after,
        CancellationToken cancellationToken
    ) => commands.RunAsync(actor, JoinPlan.Apply(file) with { BasedOn = after.ConfiguredAt.Value }, cancellationToken);

    private async Task<JoinRefusedException> GiveUpAsync(
        string actor,
        JoinPlan plan,
        CancellationToken cancellationToken
    )
    {
        var (node, state) = (plan.Node.Id, loop.State);
        var isRestored =
            plan.Former == plan.Next
            || (
                state.ConfigurationFile == plan.Next
                && (await ApplyAsync(actor, plan.Former, state, cancellationToken))?.Outcome == CommandOutcome.Committed
            );
        return new JoinRefusedException(
            $"{node} does not come up; open UDP port {plan.Definition.UdpPort} and TCP port "
                + $"{plan.Definition.TcpPort} between all nodes"
                + (isRestored ? "" : $". drcm status on a node shows whether cm.cfg still has {node}")
        );
    }

    /// <summary>Makes sure that the new daemon runs with the key, and that the log can reach it. In a recovered
    /// cluster, it closes its port once, to set its first log aside.</summary>
    private async Task VisitAsync(JoinPlan plan, CancellationToken cancellationToken)
    {
        var (name, endPoint) = (plan.Node.Id.Value, NodeAddresses.Of(plan.Node, plan.Definition).Log);
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            await using var asking = new PeerAsking(
                keys.Transport,
                new Dictionary<string, IPEndPoint> { [name] = endPoint },
                ConnectTimeout
            );
            try
            {
                await asking.AskAsync(name, PeerKind.Status, cancellationToken);
                return;
            }
            catch (PeerUnreachableException) when (Stopwatch.GetElapsedTime(began) < ConnectTimeout)
            {
                await Task.Delay(VisitPause, cancellationToken);
            }
            catch (PeerUnreachableException e)
            {
                throw new JoinRefusedException(
                    $"{identity.Id} cannot reach the new daemon at {endPoint}: {e.Message}; "
                        + $"open TCP port {endPoint.Port} between all nodes"
                        + (plan.Node.IsWitness ? ". Behind NAT, give the public address with --address" : "")
                );
            }
        }
    }

    /// <summary>The state and its cm.cfg, if this node can add another one now.</summary>
    private (ClusterState State, string File) Ready()
    {
        var state = loop.State;
        if (state.Definition?.Nodes.Any(n => n.Id == identity.Id) != true)
            throw new JoinRefusedException($"{identity.Id} is not in a running cluster; see drcm status there");
        if (state.Level < FeatureLevel.Fourth)
            throw new JoinRefusedException("not all nodes run this release yet; drcm status names those to upgrade");
        if (state.KeyRotation is not null)
            throw new JoinRefusedException("the auth key is being replaced; wait for the end of drcm auth rotate");
        var file = OwnFile.InForce(state, identity.ConfigFile);
        var isInForce =
            state.ConfigurationFile.Length > 0
            || (
                OwnFile.Of(file).Definition is { } own
                && CanonicalText.AreOfSameFile(state.DefinitionText, CanonicalText.Render(own))
            );
        return isInForce
            ? (state, file)
            : throw new JoinRefusedException(
                $"cm.cfg of {identity.Id} was edited; first run drcm config apply {identity.ConfigFile} there"
            );
    }
}
