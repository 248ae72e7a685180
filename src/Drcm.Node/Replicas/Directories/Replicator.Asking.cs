using Drcm.Node.History.Observation;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Directories.Sending;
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

/// <content>Answers to <c>drcm sync</c> and <c>drcm aside restore</c>, and findings for the status.</content>
internal sealed partial class Replicator
{
    private const int RefusedCode = ScriptRequest.RefusedCode;

    /// <param name="user">The caller. The rsync of a script runs as that user.</param>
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
                ControlProtocol.SyncStatus => [.. Status(await Links.ReadState())],
                ControlProtocol.SyncRun => await RunNowAsync(request, cancellationToken),
                ControlProtocol.AsideRestore => [await RestoreAsync(request, cancellationToken)],
                _ => [await AnswerScriptAsync(command, request, user, cancellationToken)],
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [ControlAnswer.Refused(e.Message, "look at the disk of this node", RefusedCode)];
        }
    }

    /// <summary>A finding for each row or list that this node owns, and whose newest push to some node has failed or
    /// was refused. Releases below feature level 6 accept a wrong <c>via</c>, so it counts only after the upgrade.
    /// </summary>
    public IEnumerable<UnfitReport> Failures(ClusterState state) =>
        from files in state.Level < FeatureLevel.Fifth ? [] : FilesOf(state)
        where IsForLog(state, files)
        let token = files.OwnerIn(state).Token
        from failed in PushRule
            .Targets(state, files, _self)
            .Where(to => state.Level >= FeatureLevel.Sixth || WhyRefused(state, files, to, overwrites: true) is null)
            .Select(to => Results.Newest(files.Name, to))
            .Where(push => push is { Outcome: PushOutcome.Failed or PushOutcome.Refused } && push.Token == token)
            .Take(1)
        select new UnfitReport($"{new HostFault(HostFaultKind.Push, files.Name)}", failed.Detail);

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

    private IEnumerable<ControlAnswer> Status(ClusterState state)
    {
        foreach (var row in state.Definition?.Replications ?? [])
        {
            var owner = ActiveSide.OfResource(state, row.Follows);
            var whyNot = PushRule.WhyNotPush(owner, _self, LeaseLeft);
            var targets = whyNot is null ? PushRule.Targets(state, ReplicatedFiles.Of(state, row)!, _self) : [];
            if (targets.IsEmpty)
                yield return Line(row, owner, null, null, whyNot ?? "no other node that may own it is up");
            foreach (var to in targets)
                yield return Line(
                    row,
                    owner,
                    to,
                    Results.Newest(row.Name, to) is { } last && last.Token == owner.Token ? last : null
                );
        }
    }

    private async Task<ImmutableArray<ControlAnswer>> RunNowAsync(
        SyncRequest request,
        CancellationToken cancellationToken
    )
    {
        var state = await Links.ReadState();
        var rows = (state.Definition?.Replications ?? []).Select(r => r.Name).ToList();
        if (state.Definition?.Replications.FirstOrDefault(r => r.Name == request.Name) is not { } row)
        {
            var remedy =
                rows.Count == 0 ? "add a row to [CM_REPLICATION]"
                : Nearest.To(request.Name, rows) is { } near ? $"did you mean {near}?"
                : $"there are {string.Join(", ", rows)}";
            return [ControlAnswer.Refused($"there is no replication {request.Name}", remedy, ScriptRequest.UsageCode)];
        }
        var owner = ActiveSide.OfResource(state, row.Follows);
        if (PushRule.WhyNotPush(owner, _self, LeaseLeft) is { } whyNot)
            return [ControlAnswer.Refused($"{row.Name} is not pushed from here: {whyNot}", "ask there", RefusedCode)];
        var (files, kind) = (ReplicatedFiles.Of(state, row)!, request.DryRun ? PushKind.DryRun : PushKind.Manual);
        _history.Writing(CopyName.Of(files), owner.Token);
        var lines = await Task.WhenAll(
            PushRule
                .Targets(state, files, _self)
                .Select(async to =>
                {
                    var order = OrderOf(state, files, to) with { Kind = kind, IsOverwriting = request.Overwrite };
                    return Line(row, owner, to, await PushAsync(state, files, order, cancellationToken));
                })
        );
        return lines.Length == 0
            ? [ControlAnswer.Refused($"no other node that may own {row.Follows} is up", "start one", RefusedCode)]
            : [.. lines];
    }

    private async Task<ControlAnswer> RestoreAsync(SyncRequest request, CancellationToken cancellationToken)
    {
        var (state, asked) = (await Links.ReadState(), request.Restore ?? new("", "", false, false));
        var (from, end) = (new NodeId(asked.Node), asked.Path.LastIndexOf(KeepRule.Mark, StringComparison.Ordinal));
        if (state.Nodes.GetValueOrDefault(from)?.SetAside.GetValueOrDefault(asked.Path) is not { } data)
            return Refused($"{from} has nothing set aside in {asked.Path}", "see drcm aside list");
        var named = FilesOf(state).Where(files => end > 0 && CopyName.Of(files).Name == data.Subject).ToList();
        if (named.Count == 0)
            return Refused(
                $"{asked.Path} is not from a directory that is replicated",
                "copy back what you need by hand"
            );
        if (named.Find(files => WhyNotPush(state, files) is null) is not { } owned)
            return Refused($"only the owner restores files: {WhyNotPush(state, named[0])}", "run the command there");
        var orders = owned.Row is null ? UseOf(owned)?.Orders.Values ?? [] : [OrderOf(state, owned, from)];
        if (orders.FirstOrDefault(o => IsAt(o.Job.Directory, asked.Path[..end])) is not { } order)
        {
            return Refused(
                $"{asked.Path[..end]} is not in the last push of {owned.Name} from this node",
                $"run {ReplicatedFiles.Pushing(owned.Name)} first, or copy the files back by hand"
            );
        }
        using var lease = Lease(new(order.Place.Name, owned.OwnerIn(state).Token, from, cancellationToken));
        try
        {
            var runs = new RsyncRuns(Links.Pusher.Tools, order, lease.Ended);
            var lines = await new AsideRestorer(runs, Links.Safety, asked, from != _self).RunAsync(request.DryRun);
            return new(Text: string.Concat(lines.Select(line => $"{line}\n")));
        }
        catch (Exception e) when (e is PushException or OperationCanceledException)
        {
            var why = e is PushException ? e.Message : "this node is no longer the owner";
            return Refused($"not all files are restored: {why}", "repeat the command afterwards");
        }

        static ControlAnswer Refused(string what, string remedy) => ControlAnswer.Refused(what, remedy, RefusedCode);

        // The other node may have a link in the path where this one has none.
        static bool IsAt(string directory, string path) => FileFacts.RealPath(directory) == FileFacts.RealPath(path);
    }

    /// <param name="to">Null: this node does not push, for the reason in <paramref name="idle"/>.</param>
    private ControlAnswer Line(
        ReplicationDefinition row,
        ActiveSide owner,
        NodeId? to,
        PushResult? result,
        string idle = ""
    ) =>
        new(
            Sync: new(
                row.Name,
                row.Follows.ToString(),
                row.Directory,
                row.Mode == ReplicationMode.Mirror ? "mirror" : "copy",
                owner.Node?.Value,
                owner.Token.Value,
                to?.Value,
                to is null ? "idle"
                    : result is null ? "never"
                    : StatusReport.Word(result.Outcome),
                result?.Detail ?? idle,
                result?.At,
                to is { } node && Results.CompleteAt(row.Name, node) is { } complete
                    ? Math.Round((MonotonicClock.Now - complete).TotalMilliseconds)
                    : null,
                _history.Of(new CopyName(row.Name, IsList: false)).Newest.Value
            )
        );
}
