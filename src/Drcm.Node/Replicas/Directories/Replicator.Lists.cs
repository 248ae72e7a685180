using System.Collections.Concurrent;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Replicas.Directories;

/// <content>Answers the cron scripts in <c>file_system_sync</c>, each of which copies (pushes) a list of directories
/// with rsync. They ask first, so that only the active node pushes, under its current fencing token. A gate is a lock
/// file that a push holds; closing it ends that push. A list follows all exclusive resources whose home is the primary
/// node and whose backup is the backup node.</content>
internal sealed partial class Replicator
{
    /// <summary>Most lists that scripts may ask for; further ones are refused.</summary>
    public const int ListsMax = 64;

    private readonly ConcurrentDictionary<string, ListUse> _lists = new(StringComparer.Ordinal);

    /// <summary>Updates the record of each list whose resources this node owns, and ends the pushes of all other
    /// lists.</summary>
    private async Task CheckListsAsync(ClusterState state, CancellationToken cancellationToken)
    {
        foreach (var (list, use) in _lists)
        {
            var name = new CopyName(list, IsList: true);
            var owner = ActiveSide.OfPair(state, use.Pair.Primary, use.Pair.Backup);
            try
            {
                if (owner.Node == _self)
                {
                    if (TryRecordOwnership(name, owner.Token))
                        await _gates.CloseAsync(PushGates.Receiving(name), null, cancellationToken);
                    await _gates.CloseAsync(
                        PushGates.Pushing(name),
                        LeaseLeft > TimeSpan.Zero ? PushGates.KeyOf(owner.Token) : null,
                        cancellationToken
                    );
                }
                else
                {
                    await _gates.CloseAsync(PushGates.Pushing(name), null, cancellationToken);
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogNotNoted(list, e.Message);
            }
        }
    }

    /// <summary>Answers a script that wants to push. If this node is active and the receiver agrees, the answer has the
    /// lock files that rsync must hold.</summary>
    private async Task<ImmutableArray<ControlAnswer>> BeginListAsync(
        SyncRequest request,
        uint user,
        CancellationToken cancellationToken
    )
    {
        var state = await _readState();
        if (ValidateRequest(state, request, out var primary, out var backup) is { } refusal)
            return [refusal];
        var name = new CopyName(request.Name, IsList: true);
        if (!_lists.ContainsKey(request.Name) && _lists.Count >= ListsMax)
            return
            [
                ControlAnswer.Refused($"more than {ListsMax} lists", "put several directories into one", RefusedCode),
            ];
        if (!_lists.ContainsKey(request.Name))
            _changedLists.MissRun(name);
        if (request.Directory.Length == 0 || !_lists.ContainsKey(request.Name))
            _lists[request.Name] = new ListUse(new NodePair(primary, backup), user, request.IsShared);
        var owner = ActiveSide.OfPair(state, primary, backup);
        if (owner.Node == _self)
            _history.Writing(name, owner.Token);
        if (request.Directory.Length == 0)
            _history.Records.NoteMissing(name);
        if (request is { Directory: "", Rules: not "" and var revision })
            _history.Revisions.See(name, revision, unchangedSince: revision);
        if (PushRule.WhyNotPush(owner, _self, LeaseLeft) is { } whyNot)
            return [Denial(whyNot)];
        var other = _self == primary ? backup : primary;
        if (state.Nodes.GetValueOrDefault(other)?.Status != NodeStatus.Up)
            return [Denial($"{other} is down")];
        var question = Question(request, owner.Token, primary, backup);
        if (request.Directory.Length > 0)
        {
            var versions = _history.Records.Pushing(new CopyPlace(name, request.Directory, request.Rules), owner.Token);
            _changedLists.Offer(name, request.Directory);
            question = question with { Versions = versions, User = request.User, IsNewList = request.NewList };
        }
        var permission = await (
            request.Directory.Length == 0
                ? _receiver!.AskAsync(other, question, cancellationToken)
                : _receiver!.AskToBeginAsync(other, question, cancellationToken)
        );
        if (permission.WhyNot.Length > 0)
            return [Denial(permission.WhyNot)];
        var (gate, key) = (PushGates.Pushing(name), PushGates.KeyOf(owner.Token));
        await _gates.CloseAsync(gate, key, cancellationToken);
        var ownLock = _gates.Open(gate, key);
        // Cron may start the script while its last run still pushes.
        if (request.Directory.Length == 0 && !PushGates.IsInUse(ownLock))
            _changedLists.BeginRun(name);
        var grant = new SyncGrant(
            LocalRole(),
            ActiveRole(),
            true,
            "",
            owner.Token.Value,
            permission.Lock,
            ownLock,
            permission.Aside,
            permission.Room,
            permission.IsOneFilesystem
        );
        return [new ControlAnswer(Grant: grant)];

        ControlAnswer Denial(string why)
        {
            if (request.Directory.Length == 0)
                _changedLists.MissRun(name);
            return new(Grant: new SyncGrant(LocalRole(), ActiveRole(), false, why, owner.Token.Value));
        }
        string LocalRole() => _self == primary ? "primary" : "backup";
        // Without a lease, a node only knows which node was active last.
        string ActiveRole() =>
            owner.Node is not { } node || (node == _self && LeaseLeft <= TimeSpan.Zero) ? "none"
            : node == primary ? "primary"
            : "backup";
    }

    /// <summary>Has the receiver record that the script has pushed one directory, or the whole list.</summary>
    private async Task<ImmutableArray<ControlAnswer>> EndListAsync(
        SyncRequest request,
        CancellationToken cancellationToken
    )
    {
        var state = await _readState();
        if (ValidateRequest(state, request, out var primary, out var backup) is { } refusal)
            return [refusal];
        var owner = ActiveSide.OfPair(state, primary, backup);
        if (PushRule.WhyNotPush(owner, _self, LeaseLeft) is { } whyNot)
            return [Refused(whyNot)];
        if (owner.Token.Value != request.Token)
            return [Refused($"the push was begun under token {request.Token}, it is {owner.Token} by now")];
        var isDirectory = request.Directory.Length > 0;
        var question = Question(request, owner.Token, primary, backup) with
        {
            IsDone = !isDirectory,
            IsDirectoryDone = isDirectory,
        };
        var recorded = await _receiver!.AskAsync(_self == primary ? backup : primary, question, cancellationToken);
        if (recorded.WhyNot.Length > 0)
            return [Refused(recorded.WhyNot)];
        var place = new CopyPlace(new CopyName(request.Name, IsList: true), request.Directory);
        if (isDirectory)
            BestEffort.Do(() => _history.Records.Change(place, record => record.Pushed()));
        else
        {
            _changedLists.EndRun(place.Name);
            await ReportCaughtUpAsync(state, request.Name, new NodePair(primary, backup), cancellationToken);
        }
        var localRole = _self == primary ? "primary" : "backup";
        return
        [
            new ControlAnswer(
                Grant: new SyncGrant(localRole, localRole, true, "", owner.Token.Value, Aside: recorded.Aside)
            ),
        ];

        static ControlAnswer Refused(string why) =>
            ControlAnswer.Refused(why, "the next run of the script pushes again", RefusedCode);
    }

    private PeerQuestion Question(SyncRequest request, LogIndex token, NodeId primary, NodeId backup) =>
        new(
            request.Name,
            token.Value,
            _history.Of(new CopyName(request.Name, IsList: true)).ToString(),
            IsDone: false,
            primary.Value,
            backup.Value,
            request.Overwrite,
            request.SetsAside || request.Directory.Length > 0,
            request.Directory,
            request.Rules
        );

    /// <summary>Validates the request, and finds its two nodes.</summary>
    /// <returns>The refusal; null: the request is valid.</returns>
    private ControlAnswer? ValidateRequest(
        ClusterState state,
        SyncRequest request,
        out NodeId primary,
        out NodeId backup
    )
    {
        (primary, backup) = (default, default);
        if (!ReplicationDefinition.IsName(request.Name))
            return ControlAnswer.Refused(
                $"'{request.Name}' is not the name of a list",
                "use letters, digits, . _ and -",
                UsageCode
            );
        if (request.Directory.Length > 0 && !ReplicationDefinition.IsDirectory(request.Directory))
        {
            return ControlAnswer.Refused(
                $"'{request.Directory}' is not a directory to replicate",
                "name an absolute path below /, without .. and quotes",
                UsageCode
            );
        }
        if (state.Definition is not { } definition)
            return ControlAnswer.Refused("the cluster is not configured yet", "wait until it is", RefusedCode);
        if (FindNode(definition, request.Primary) is not { } first)
            return Unknown(request.Primary, "PRIMARY_FILESYSTEMS_IP");
        if (FindNode(definition, request.Backup) is not { } second)
            return Unknown(request.Backup, "BACKUP_FILESYSTEMS_IP");
        (primary, backup) = (first.Id, second.Id);
        if (first == second)
            return ControlAnswer.Refused(
                $"primary and backup are both {first.Id}",
                "correct my_cluster_info.sh",
                UsageCode
            );
        return first.Id == _self || second.Id == _self
            ? null
            : ControlAnswer.Refused(
                $"{_self} is neither {first.Id} nor {second.Id}",
                "run it on one of the two",
                UsageCode
            );

        static ControlAnswer Unknown(string name, string variable) =>
            ControlAnswer.Refused(
                $"{variable} is '{name}', which is not a node of this cluster",
                $"set {variable[..^2]}KEEPALIVE_IP in my_cluster_info.sh to the keep_alive_ip, "
                    + "hostname or nodename of that node",
                UsageCode
            );
    }

    private static NodeDefinition? FindNode(ClusterDefinition definition, string name) =>
        definition.Nodes.FirstOrDefault(n =>
            n.Id.Value == name || n.Hostname == name || n.KeepAliveAddresses.Contains(name)
        );
}
