using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Replicas.Directories.Sending;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Replicas.Directories;

/// <content>Answers the scripts of lists, whether cron or the daemon has started them. Each asks whether this node may
/// push its list, hands over one directory after the other, and reports the end. Scripts of feature level 5 name a
/// directory when they begin and end; today's name none then, and mean the whole list.</content>
internal sealed partial class Replicator
{
    private async Task<ControlAnswer> AnswerScriptAsync(
        string command,
        SyncRequest request,
        uint user,
        CancellationToken cancellationToken
    )
    {
        var state = await Links.ReadState();
        if (ScriptRequest.WhyNot(state.Definition, _self, request, out var pair) is { } refusal)
            return refusal;
        if (!Accounts.TryFindUser(user, out var account))
            return ControlAnswer.Refused($"user {user} has no account", "run the script as another one", RefusedCode);
        if (!Links.Scripts.All.ContainsKey(request.Name) && Links.Scripts.All.Count >= ListScripts.ListsMax)
            return ControlAnswer.Refused(
                $"more than {ListScripts.ListsMax} lists",
                "put several directories into one",
                RefusedCode
            );
        var use = Links.Scripts.Asking(
            request,
            pair,
            account.Name,
            isFirst: command == ControlProtocol.SyncBegin && request.Directory.Length == 0
        );
        var (owner, files) = (
            ActiveSide.OfPair(state, pair.Primary, pair.Backup),
            ReplicatedFiles.Of(state, ReplicatedFiles.NameOf(request.Name), pair)
        );
        var script = new ScriptRequest(request, pair, _self, owner, LeaseLeft > TimeSpan.Zero);
        if (owner.Node == _self)
            _history.Writing(script.Name, owner.Token);
        var whyNot = PushRule.WhyNotPush(owner, _self, LeaseLeft);
        if (command == ControlProtocol.SyncBegin)
        {
            foreach (var copy in request.Directory.Length == 0 ? _history.Records.All(script.Name) : [])
                copy.Look();
            return new(
                Grant: whyNot is null
                    ? await BeginAsync(state, files!, script, use, cancellationToken)
                    : script.Denial(whyNot)
            );
        }
        if (whyNot is null && owner.Token.Value != request.Token)
            whyNot = $"the push was begun under token {request.Token}, it is {owner.Token} by now";
        if (command == ControlProtocol.SyncEnd)
            return whyNot is null
                ? await EndAsync(state, files!, script, use, cancellationToken)
                : ScriptRequest.Refused(whyNot);
        return new(
            Pushed: whyNot is null
                ? await PushForAsync(state, files!, script, use, account.Name, cancellationToken)
                : new(null, whyNot)
        );
    }

    /// <summary>Asks the receiver. Scripts of feature level 5 do that again for each directory, and run rsync
    /// themselves under the lock files of the answer.</summary>
    private async Task<SyncGrant> BeginAsync(
        ClusterState state,
        ReplicatedFiles files,
        ScriptRequest script,
        ListUse use,
        CancellationToken cancellationToken
    )
    {
        var (request, to) = (script.Request, script.To);
        if (!use.IsShared && state.Directories.ContainsKey(files.Name))
            await ReportListAsync(
                state,
                files,
                "it names no directory for both nodes",
                cancellationToken,
                source: PushSource.Unlisted
            );
        if (state.Nodes.GetValueOrDefault(to)?.Status != NodeStatus.Up)
            return script.Denial($"{to} is down");
        var question = QuestionOf(state, files, script, use);
        var permission = WhyRefused(state, files, to, question.IsOverwriting) is { } why
            ? new PeerAnswer(why, "")
            : await Links.Receiver.AskToBeginAsync(to, question, cancellationToken);
        if (permission.WhyNot.Length > 0)
        {
            await ReportListAsync(state, files, use.Failure = permission.WhyNot, cancellationToken);
            return script.Denial(permission.WhyNot);
        }
        var key = PushGates.KeyOf(script.Owner.Token);
        await _gates.CloseAsync(PushGates.Pushing(script.Name), key, cancellationToken);
        return script.Grant with
        {
            PeerLock = permission.Lock,
            OwnLock = _gates.OpenOwn(script.Name, key),
            Aside = permission.Aside,
            AsideRoom = permission.Room,
            IsOneFilesystem = permission.IsOneFilesystem,
        };
    }

    private async Task<ScriptPushed> PushForAsync(
        ClusterState state,
        ReplicatedFiles files,
        ScriptRequest script,
        ListUse use,
        string user,
        CancellationToken cancellationToken
    )
    {
        if (
            script.OrderOf(files, PushRule.EpochOf(state, files.Name, script.To), user, use.Revision, ListTimeout)
            is not { } order
        )
            return new(null, "the request names no directory");
        (use.Orders[order.Place.Directory], use.Named[order.Place.Directory]) = (order, true);
        if (_handovers.GetValueOrDefault(files.Name) is { HasStopped: true } handover && handover.Token == order.Token)
            order = order with { Kind = PushKind.Last, Limit = files.Handover };
        var result = await PushAsync(state, files, order, cancellationToken);
        if (result is { Outcome: not PushOutcome.Complete, Source: not PushSource.Empty })
            use.Failure = result.Detail;
        return new(
            result.Rsync?.ExitCode,
            result.Rsync?.Output ?? result.Detail,
            result.Aside,
            result.Source == PushSource.Empty
        );
    }

    /// <summary>Has the receiver record that the whole list is complete, or one directory of an older script.</summary>
    private async Task<ControlAnswer> EndAsync(
        ClusterState state,
        ReplicatedFiles files,
        ScriptRequest script,
        ListUse use,
        CancellationToken cancellationToken
    )
    {
        if (script.Request.HasFailed)
        {
            await ReportListAsync(state, files, Links.Scripts.WhyFailed(script.Name.Name), cancellationToken);
            return new(Grant: script.Grant);
        }
        var isDirectory = script.Request.Directory.Length > 0;
        if (!isDirectory && use is { Revision.Length: > 0, Named.IsEmpty: true })
            return ScriptRequest.Refused("the script has pushed no directory; its files are of different releases");
        var question = QuestionOf(state, files, script, use) with
        {
            IsDone = !isDirectory,
            IsDirectoryDone = isDirectory,
        };
        var recorded = await Links.Receiver.AskAsync(script.To, question, cancellationToken);
        if (recorded.WhyNot.Length > 0)
            return ScriptRequest.Refused(recorded.WhyNot);
        if (isDirectory)
            return new(Grant: script.Grant with { Aside = recorded.Aside });
        // A list is a script, so it can leave a directory out without an edit. People may then change it on any node.
        foreach (
            var copy in _history.Records.All(script.Name).Where(copy => !use.Named.TryRemove(copy.Directory, out _))
        )
        {
            copy.ChangeLine(_ => null);
            use.Orders.TryRemove(copy.Directory, out _);
        }
        await ReportListAsync(state, files, null, cancellationToken);
        return new(Grant: script.Grant);
    }

    private PeerQuestion QuestionOf(ClusterState state, ReplicatedFiles files, ScriptRequest script, ListUse use)
    {
        var (request, token) = (script.Request, script.Owner.Token);
        var overwrites = request.Overwrite || PushRule.ClaimOf(state, files.Name, script.To) == CopyClaim.Overruled;
        var question = new PeerQuestion(
            request.Name,
            token.Value,
            _history.Of(script.Name).ToString(),
            IsDone: false,
            use.Pair.Primary.Value,
            use.Pair.Backup.Value,
            overwrites,
            request.SetsAside || request.Directory.Length > 0,
            request.Directory,
            request.Rules
        );
        if (request.Directory.Length == 0)
            return question;
        var place = new CopyPlace(script.Name, request.Directory, request.Rules);
        var line = _history.Records.Of(place).Own(token, _history.Records.FactsOf(place), use.Revision, false);
        use.Named[request.Directory] = true;
        return question with { Versions = line.Versions, User = request.User, IsNewList = request.NewList };
    }
}
