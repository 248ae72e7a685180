using Drcm.Consensus.Membership;
using Drcm.Consensus.Transport;
using Drcm.Node.History.Audit;
using Drcm.Node.History.Observation;
using Drcm.Node.Loop;
using Drcm.Node.Replicas.Directories;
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
using Microsoft.Extensions.Logging;
using static Drcm.StateMachine.Views.Protocol.ControlProtocol;

namespace Drcm.Node.Startup;

/// <summary>Gives each word of the control protocol its handler.</summary>
internal sealed class ControlAssembly
{
    private readonly ClusterLog _log;

    public ControlAssembly(NodeIdentity identity, NodeLoop loop, ClusterLog log, CommandForwarder commands)
    {
        (Identity, Loop, _log, Commands) = (identity, loop, log, commands);
        foreach (var word in OperatorCommands.Words)
            Routes.AddCommand(word, (call, stop) => commands.RunAsync(call.Actor, call.Request, stop));
        var stops = new FailedStopHandler(identity.Id.Value, log.Requests, loop);
        foreach (var word in (string[])[ResourceStopped, ResourceStopByNewRow])
            Routes.AddCommand(word, async (call, stop) => await stops.RunAsync(call.Actor, call.Request, stop));
        Routes.Add(ControlProtocol.ConfigPreview, PreviewAsync);
    }

    public NodeIdentity Identity { get; }

    public NodeLoop Loop { get; }

    public CommandForwarder Commands { get; }

    public IPeerRequests Peers => _log.Requests;

    public ControlRoutes Routes { get; } = new();

    public void AddViews(INodeView view, ForecastHandler forecasts)
    {
        new ViewRoutes(view).AddTo(Routes);
        PeerStatusHandler.Open(Peers, view);
        var why = new LeaderWhy(Identity.Id, _log, new ExplanationHandler(Identity, Loop, _log, view));
        why.Open();
        Routes.Add(Why, why.AnswerAsync);
        Routes.Add(Forecast, async (call, stop) => await forecasts.RunAsync(call.Actor, call.Request, stop));
    }

    public void AddHistory(EventHistory history, AuditWriter audit)
    {
        var recovery = new RecoveryHandler(Identity, _log, Loop, history, TimeProvider.System);
        Routes.Add(ClusterRecovery, async (_, stop) => new(Recovery: await recovery.PlanAsync(stop)));
        Routes.AddCommand(
            ClusterRecover, async (call, stop) => await recovery.RecoverAsync(call.Actor, call.Request, stop));
        Routes.Add(AuditRebuild, async (_, stop) => new(Audit: await audit.RebuildAsync(stop)));
        Routes.Add(AuditVerify, async (_, stop) =>
        {
            var state = await Loop.AskAsync((core, _) => core.State).WaitAsync(stop);
            return new(Audit: await audit.VerifyAsync(state, stop));
        });
    }

    public void AddKeys(KeyRotator rotator)
    {
        Routes.Add(RotateKey, (_, stop) => KeyAsync(rotator, "rotate", stop));
        Routes.Add(KeyProgressCommand, (_, stop) => KeyAsync(rotator, "progress", stop));
    }

    public void AddDismissal(Dismissal dismissal)
    {
        dismissal.Open(Peers);
        Routes.AddCommand(NodeDismiss, (call, stop) => dismissal.RunAsync(call.Request, stop));
    }

    public void AddJoining(GuestDoor door, KeyRing keys, ILogger<Reception> logger)
    {
        var reception = new Reception(new Admission(Identity, Loop, Commands, keys), TimeProvider.System, logger);
        door.Serve = reception.TryServeAsync;
        Routes.Add(NodeInvite, reception.InviteAsync);
        var files = new FileSender(Identity, Loop, Peers);
        Routes.Add(ConfigFiles, (call, stop) => files.SendAsync(call, isPreview: false, stop));
        Routes.Add(ConfigFilesPreview, (call, stop) => files.SendAsync(call, isPreview: true, stop));
    }

    public void AddAlerts(AlertDispatcher alerts) => Routes.AddCommand(AlertsTest, async (call, stop) =>
    {
        var (isGood, lines) = await alerts.TestAsync(call.Request.Name, stop);
        return new CommandAnswer(isGood ? CommandOutcome.Committed : CommandOutcome.Refused, 0, lines);
    });

    public void AddDirectories(Replicator replicator)
    {
        foreach (var word in (string[])[SyncStatus, SyncRun, SyncBegin, SyncEnd])
        {
            Routes.Add(word, async (call, stop) => await call.SendAllAsync(
                await replicator.AnswerAsync(word, call.Request.Sync ?? new(), call.User, stop), stop));
        }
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

        static ControlAnswer Refusal(string why) => ControlAnswer.Refused(
            $"the leader cannot be asked: {why}", "see drcm status, then try again", ControlRoutes.Unavailable);
    }

    private async Task<ControlAnswer?> PreviewAsync(ControlCall call, CancellationToken stop)
    {
        if (CmConfigReader.Read(call.Request.File ?? "").Definition is not { } definition)
        {
            return ControlAnswer.Refused(
                "the request has no usable cm.cfg", "check the file with drcm config check", ControlRoutes.Usage);
        }
        var state = await Loop.AskAsync((core, _) => core.State).WaitAsync(stop);
        return new ControlAnswer(Preview: StateMachine.Views.Protocol.ConfigPreview.Of(state, definition));
    }
}
