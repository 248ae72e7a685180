using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Replicas.Directories;

/// <content>Answers to <c>drcm sync</c>, and findings for the status, so that operators can see and start pushes. A
/// push is an rsync run of one directory, which a row of <c>[CM_REPLICATION]</c> configures. Only the owner of the
/// resource that the row follows may push.</content>
internal sealed partial class Replicator
{
    private const int RefusedCode = 1;
    private const int UsageCode = 2;

    /// <summary>Operators ask for the status or a run. A <c>sync_*.sh</c> script asks for permission before it pushes
    /// its own list of directories, and reports the end (Replicator.Lists.cs).</summary>
    /// <param name="user">The script's user, who also runs its last push before a move.</param>
    public async Task<ImmutableArray<ControlAnswer>> AnswerAsync(
        string command,
        SyncRequest request,
        uint user,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return command switch
            {
                ControlProtocol.SyncStatus => [.. Status(await _readState())],
                ControlProtocol.SyncRun => await RunNowAsync(request, cancellationToken),
                ControlProtocol.SyncBegin => await BeginListAsync(request, user, cancellationToken),
                _ => await EndListAsync(request, cancellationToken),
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [ControlAnswer.Refused(e.Message, "look at the disk of this node", RefusedCode)];
        }
    }

    /// <summary>A finding for each row that this node owns, and whose newest push to some node has failed or was
    /// refused. Releases below feature level 6 accept a wrong <c>via</c>, so it counts only after the upgrade.
    /// </summary>
    public IEnumerable<UnfitReport> Failures(ClusterState state) =>
        from row in state.Level < FeatureLevel.Fifth ? [] : state.Definition?.Replications ?? []
        let token = ActiveSide.OfResource(state, row.Follows).Token
        from failed in PushRule
            .Targets(state, row.Follows, _self)
            .Where(to => state.Level >= FeatureLevel.Sixth || !IsMisrouted(state.Definition!, row, to))
            .Select(to => Results.Newest(row.Name, to))
            .Where(push => push is { Outcome: PushOutcome.Failed or PushOutcome.Refused } && push.Token == token)
            .Take(1)
        select new UnfitReport($"{new HostFault(HostFaultKind.Push, row.Name)}", failed.Detail);

    /// <summary>A finding for each row that this node pushes although its <c>exclude</c> has an error, which releases
    /// below feature level 6 have accepted. Only the text of the file shows a repeated key.</summary>
    /// <param name="text">The cm.cfg in force.</param>
    public IEnumerable<UnfitReport> WrongExcludes(ClusterState state, string text)
    {
        if (state is not { Level: >= FeatureLevel.Sixth, Definition.Replications: [_, ..] rows })
            return [];
        var errors = CmConfigReader.Read(text).Diagnostics.Where(found => found.Severity == Severity.Error).ToArray();
        return from row in rows
            where ActiveSide.OfResource(state, row.Follows).Node == _self
            from error in errors.Where(found => found.ExcludeOf == row.Name).Take(1)
            select new UnfitReport($"{new HostFault(HostFaultKind.Exclude, row.Name)}", error.What);
    }

    private static bool IsMisrouted(ClusterDefinition definition, ReplicationDefinition row, NodeId to) =>
        row.WhyMisrouted(definition.Nodes.First(n => n.Id == to), definition) is not null;

    private IEnumerable<ControlAnswer> Status(ClusterState state) =>
        (state.Definition?.Replications ?? [])
            .SelectMany(row => StatusOf(state, row))
            .Select(line => new ControlAnswer(Sync: line));

    private IEnumerable<SyncLine> StatusOf(ClusterState state, ReplicationDefinition row)
    {
        var owner = ActiveSide.OfResource(state, row.Follows);
        if (PushRule.WhyNotPush(owner, _self, LeaseLeft) is { } whyNot)
        {
            yield return Line(row, owner, null, "idle", whyNot, null);
            yield break;
        }
        var targets = PushRule.Targets(state, row.Follows, _self);
        if (targets.IsEmpty)
            yield return Line(row, owner, null, "idle", "no other node that may own it is up", null);
        foreach (var to in targets)
        {
            var newest = Results.Newest(row.Name, to) is { } result && result.Token == owner.Token ? result : null;
            yield return Line(
                row,
                owner,
                to,
                newest is null ? "never" : StatusReport.Word(newest.Outcome),
                newest?.Detail ?? "",
                newest?.At
            );
        }
    }

    private async Task<ImmutableArray<ControlAnswer>> RunNowAsync(
        SyncRequest request,
        CancellationToken cancellationToken
    )
    {
        var state = await _readState();
        var rows = (state.Definition?.Replications ?? []).Select(r => r.Name).ToList();
        if (state.Definition?.Replications.FirstOrDefault(r => r.Name == request.Name) is not { } row)
        {
            var near = Nearest.To(request.Name, rows);
            return
            [
                ControlAnswer.Refused(
                    $"there is no replication {request.Name}",
                    rows.Count == 0 ? "add a row to [CM_REPLICATION]"
                        : near is null ? $"there are {string.Join(", ", rows)}"
                        : $"did you mean {near}?",
                    UsageCode
                ),
            ];
        }
        var owner = ActiveSide.OfResource(state, row.Follows);
        if (PushRule.WhyNotPush(owner, _self, LeaseLeft) is { } whyNot)
            return [ControlAnswer.Refused($"{row.Name} is not pushed from here: {whyNot}", "ask there", RefusedCode)];
        _history.Writing(new CopyName(row.Name, IsList: false), owner.Token);
        var options = new PushOptions(IsDryRun: request.DryRun, IsOverwriting: request.Overwrite);
        var results = await PushToAllAsync(state, row, owner.Token, options, cancellationToken);
        return results.Count == 0
            ? [ControlAnswer.Refused($"no other node that may own {row.Follows} is up", "start one", RefusedCode)]
            :
            [
                .. results.Select(r => new ControlAnswer(
                    Sync: Line(row, owner, r.To, StatusReport.Word(r.Outcome), r.Detail, r.At)
                )),
            ];
    }

    private SyncLine Line(
        ReplicationDefinition row,
        ActiveSide owner,
        NodeId? to,
        string result,
        string detail,
        DateTimeOffset? at
    ) =>
        new(
            row.Name,
            row.Follows.ToString(),
            row.Directory,
            row.Mode == ReplicationMode.Mirror ? "mirror" : "copy",
            owner.Node?.Value,
            owner.Token.Value,
            to?.Value,
            result,
            detail,
            at,
            to is { } node && Results.CompleteAt(row.Name, node) is { } complete
                ? Math.Round((MonotonicClock.Now - complete).TotalMilliseconds)
                : null,
            _history.Of(new CopyName(row.Name, IsList: false)).Newest.Value
        );
}
