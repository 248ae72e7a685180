using Drcm.Consensus.Membership;
using Drcm.Consensus.Transport;
using Drcm.Node.History.Audit;
using Drcm.Node.History.Observation;
using Drcm.Node.Loop;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Resources.Checks;
using Drcm.Node.Service.Alerts;
using Drcm.Node.Service.Commands;
using Drcm.Node.Service.Control;
using Drcm.Node.Service.Joining;
using Drcm.Node.Service.Rotation;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>Gives each request of the control protocol its handler.</summary>
internal sealed class ControlAssembly
{
    private readonly ClusterLog _log;

    public ControlAssembly(NodeIdentity identity, NodeLoop loop, ClusterLog log, CommandForwarder commands)
    {
        (Identity, Loop, _log, Commands) = (identity, loop, log, commands);
        foreach (var word in OperatorCommands.Words)
            Routes.AddCommand(word, (call, stop) => commands.RunAsync(call.Actor, call.Request, stop));
        var stops = new FailedStopHandler(identity.Id.Value, log.Requests, loop);
        Routes.AddCommand<FailedStopRequest>(
            async (call, request, stop) => await stops.RunAsync(call.Actor, request, stop)
        );
        Routes.Add<ConfigPreviewRequest>((_, request, stop) => PreviewAsync(request, stop));
    }

    public NodeIdentity Identity { get; }

    public NodeLoop Loop { get; }

    public CommandForwarder Commands { get; }

    public IPeerRequests Peers => _log.Requests;

    public ControlRoutes Routes { get; } = new();

    public void AddViews(NodeView view, ForecastHandler forecasts)
    {
        new ViewRoutes(view).AddTo(Routes);
        PeerStatusHandler.Open(Peers, view);
        var why = new LeaderWhy(Identity.Id, _log, new ExplanationHandler(Loop, _log, view));
        why.Open();
        Routes.Add<WhyRequest>(why.AnswerAsync);
        Routes.Add<ForecastRequest>(async (call, request, stop) => await forecasts.RunAsync(call.Actor, request, stop));
    }

    public void AddHistory(EventHistory history, AuditWriter audit)
    {
        var recovery = new RecoveryHandler(Identity, _log, Loop, history, TimeProvider.System);
        Routes.Add<RecoveryPreviewRequest>(async (_, _, stop) => new(Recovery: await recovery.PlanAsync(stop)));
        Routes.AddCommand<ClusterRecoverRequest>(
            async (call, request, stop) => await recovery.RecoverAsync(call.Actor, request, stop)
        );
        Routes.Add<AuditRebuildRequest>(async (_, _, stop) => new(Audit: await audit.RebuildAsync(stop)));
        Routes.Add<AuditVerifyRequest>(
            async (_, _, stop) =>
            {
                var state = await Loop.AskAsync((core, _) => core.State).WaitAsync(stop);
                return new(Audit: await audit.VerifyAsync(state, stop));
            }
        );
    }

    public void AddTiming(TimingHandler timing) =>
        Routes.Add<TimingRequest>(
            async (_, request, stop) =>
                await timing.AdviseAsync(request.Since, stop) is { } advice
                    ? new ControlAnswer(Timing: advice)
                    : ControlAnswer.Refused(
                        "this node has not read the configuration of the cluster yet",
                        "see drcm status, then try again",
                        ControlRoutes.Unavailable
                    )
        );

    public void AddNetworks()
    {
        var networks = new NetworksHandler(Identity.Id, Peers, () => Loop.State);
        networks.Open();
        Routes.Add<NetworksRequest>(async (_, _, stop) => new(Networks: await networks.AskAsync(stop)));
    }

    public void AddTargetChecks(ReadinessMonitor readiness)
    {
        var checks = new TargetChecks(Identity.Id, Peers, readiness, () => Loop.State);
        checks.Open();
        Routes.Add<TargetCheckRequest>(
            async (_, _, stop) =>
            {
                await checks.AskAllAsync(stop);
                return new(Text: "");
            }
        );
    }

    public void AddKeys(KeyRotator rotator)
    {
        Routes.Add<RotateKeyRequest>((_, _, stop) => KeyAsync(rotator, "rotate", stop));
        Routes.Add<KeyProgressRequest>((_, _, stop) => KeyAsync(rotator, "progress", stop));
    }

    public void AddDismissal(Dismissal dismissal)
    {
        dismissal.Open(Peers);
        Routes.AddCommand<NodeDismissRequest>((_, request, stop) => dismissal.RunAsync(request, stop));
    }

    public void AddJoining(GuestDoor door, KeyRing keys, ILogger<Reception> logger)
    {
        var reception = new Reception(new Admission(Identity, Loop, Commands, keys), TimeProvider.System, logger);
        door.Serve = reception.TryServeAsync;
        Routes.Add<NodeInviteRequest>(reception.InviteAsync);
        var files = new FileSender(Identity, Loop, Peers);
        Routes.Add<ConfigFilesRequest>(
            (call, request, stop) => files.SendAsync(call, request.ConfigText, isPreview: false, stop)
        );
        Routes.Add<ConfigFilesPreviewRequest>(
            (call, request, stop) => files.SendAsync(call, request.ConfigText, isPreview: true, stop)
        );
    }

    public void AddAlerts(AlertDispatcher alerts) =>
        Routes.AddCommand<AlertsTestRequest>(
            async (_, request, stop) =>
            {
                var (isGood, lines) = await alerts.TestAsync(request.Row, stop);
                return new CommandAnswer(isGood ? CommandOutcome.Committed : CommandOutcome.Refused, 0, lines);
            }
        );

    public void AddDirectories(Replicator replicator)
    {
        Routes.Add<DirectoryRequest>(
            async (call, request, stop) =>
                await call.SendAllAsync(
                    await replicator.AnswerAsync(request.Command, request.Parameters ?? new(), call.User, stop),
                    stop
                )
        );
    }

    private static async Task<ControlAnswer?> KeyAsync(KeyRotator rotator, string verb, CancellationToken stop)
    {
        try
        {
            var answer = await rotator.AskLeaderAsync(verb, stop);
            return answer.Progress is { } progress ? new ControlAnswer(Key: progress) : Refusal(answer.Why);
        }
        catch (PeerUnreachableException e)
        {
            return Refusal(e.Message);
        }

        static ControlAnswer Refusal(string why) =>
            ControlAnswer.Refused(
                $"the leader cannot be asked: {why}",
                "see drcm status, then try again",
                ControlRoutes.Unavailable
            );
    }

    private async Task<ControlAnswer?> PreviewAsync(ConfigPreviewRequest request, CancellationToken stop)
    {
        if (CmConfigReader.Read(request.ConfigText ?? "").Definition is not { } definition)
        {
            return ControlAnswer.Refused(
                "the request has no usable cm.cfg",
                "check the file with drcm config check",
                ControlRoutes.Usage
            );
        }
        var state = await Loop.AskAsync((core, _) => core.State).WaitAsync(stop);
        return new ControlAnswer(Preview: ConfigPreview.Of(state, definition));
    }
}
