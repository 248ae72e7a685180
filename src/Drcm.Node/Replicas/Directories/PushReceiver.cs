using System.Collections.Concurrent;
using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The receiving side of directory replication. It allows a push (an incoming rsync run) only if its own
/// cluster state shows the sender as the owner, and the lineages show that no local changes are lost (unless an
/// operator overwrites them). It records each complete push, and also sends this node's own requests to other
/// receivers.</summary>
/// <remarks>A lineage is the list of the ownerships whose changes a directory has, each identified by its fencing
/// token. The data are a row of <c>[CM_REPLICATION]</c>, or a list of the <c>sync_*.sh</c> scripts. A gate is a lock
/// file that rsync holds, so that a new owner can end the push. An answer is judged if the receiver has decided what to
/// set aside.</remarks>
internal sealed class PushReceiver
{
    private static readonly PeerCall<PeerQuestion, PeerAnswer> Call = new(
        PeerKind.Push,
        PushJson.Default.PeerQuestion,
        PushJson.Default.PeerAnswer
    );

    private readonly NodeId _self;
    private readonly IPeerRequests _peers;
    private readonly CopyHistory _history;
    private readonly PushGates _gates;
    private readonly PushMountWatch _mounts;
    private readonly ReceivedCopies _received;
    private readonly Func<Task<ClusterState>> _readState;

    /// <param name="readState">Returns the current cluster state.</param>
    public PushReceiver(
        NodeId self,
        IPeerRequests peers,
        CopyHistory copies,
        PushGates gates,
        DataSafety safety,
        Func<Task<ClusterState>> readState
    )
    {
        (_self, _peers, _history, _gates, _readState) = (self, peers, copies, gates, readState);
        _mounts = new PushMountWatch(gates);
        _received = new ReceivedCopies(self, copies, safety);
        Call.Serve(peers, AnswerOrRefuseAsync, why => Refusal(why));
    }

    /// <summary>The lists that scripts have pushed to this node since its daemon started. Before a resource of such a
    /// list starts here, <c>Replicator</c> checks its directories for local changes.</summary>
    public ConcurrentDictionary<CopyName, NodePair> Lists { get; } = new();

    /// <summary>Sends a request to another node. An unreachable node or an invalid answer yields a refusal, not an
    /// exception.</summary>
    public async Task<PeerAnswer> AskAsync(NodeId node, PeerQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            return await Call.AskAsync(_peers, node.Value, question, cancellationToken);
        }
        catch (PeerUnreachableException e)
        {
            return Refusal($"drcmd of {node} cannot be asked: {e.Message}");
        }
    }

    /// <summary>Asks the receiver whether the push of a directory may begin, and where replaced files are set aside.
    /// For a receiver of an earlier release, this node decides: all replaced files are kept until one push under its
    /// token is complete.</summary>
    /// <returns>In <see cref="PeerAnswer.Aside"/>, a new folder for each push, so that none overwrites what another
    /// one has kept.</returns>
    public async Task<PeerAnswer> AskToBeginAsync(
        NodeId node,
        PeerQuestion question,
        CancellationToken cancellationToken
    )
    {
        var permission = await AskAsync(node, question, cancellationToken);
        if (permission.WhyNot.Length > 0)
            return permission;
        // A receiver of an earlier release accepts an empty lineage only if it has none, and a single token if that is
        // its newest.
        var mustChooseAsideFolder =
            !permission.IsJudged
            && (question.IsNewList || await AcceptsLineageAsync("") || !await AcceptsLineageAsync($"{question.Token}"));
        if (mustChooseAsideFolder)
            permission = permission with
            {
                Aside = AsideRule.FolderOf(question.Directory, new LogIndex(question.Token)),
            };
        var now = TimeProvider.System.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        return permission.Aside.Length == 0
            ? permission
            : permission with
            {
                Aside = $"{permission.Aside}/{now}-{CopyRecords.NewName()}",
            };

        async Task<bool> AcceptsLineageAsync(string lineage) =>
            (await AskAsync(node, question with { Lineage = lineage, IsOverwriting = false }, cancellationToken))
                .WhyNot
                .Length == 0;
    }

    private async Task<PeerAnswer> AnswerOrRefuseAsync(
        string from,
        PeerQuestion question,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await AnswerAsync(new NodeId(from), question, cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Refusal($"{_self}: {e.Message}");
        }
    }

    /// <summary>Checks that the sender owns the directory and has all local changes. Then records the end of its push,
    /// or ends older pushes and allows the new one.</summary>
    private async Task<PeerAnswer> AnswerAsync(NodeId from, PeerQuestion question, CancellationToken cancellationToken)
    {
        if (
            !ReplicationDefinition.IsName(question.Name) || CopyLineage.Parse(question.Lineage) is not { } senderLineage
        )
            return Refusal("a question that makes no sense");
        if (question.Directory.Length > 0 && !ReplicationDefinition.IsDirectory(question.Directory))
            return Refusal($"{question.Directory} is not a directory to replicate");
        var name = new CopyName(question.Name, question.Primary.Length > 0);
        var state = await _readState();
        var token = new LogIndex(question.Token);
        var row = name.IsList ? null : state.Definition?.Replications.FirstOrDefault(r => r.Name == name.Name);
        if (!name.IsList && row is null)
            return Refusal($"{_self} knows of no replication {name.Name} yet");
        var owner = row is not null
            ? ActiveSide.OfResource(state, row.Follows)
            : ActiveSide.OfPair(state, new NodeId(question.Primary), new NodeId(question.Backup));
        if (PushRule.WhyNotReceive(owner, _self, from, token) is { } whyNot)
            return Refusal(whyNot);
        if (
            !question.IsOverwriting && CopyRule.WhyNot(from, senderLineage, _self, _history.Of(name)) is { } lostChanges
        )
            return Refusal($"{lostChanges}; compare the two copies, then overwrite that one with {name.Overwriting}");
        if (name.IsList && Lists.Count < Replicator.ListsMax)
            Lists[name] = new NodePair(new NodeId(question.Primary), new NodeId(question.Backup));
        var place = new CopyPlace(name, question.Directory, question.Rules);
        if (question.IsDone || question.IsDirectoryDone)
            return await Task.Run(() => RecordCompletion(question, place, senderLineage), cancellationToken);
        if (row is not null && DirectoryCheck.WhyNotTarget(row) is { } unfit)
            return Refusal($"{_self}: {unfit}");
        // Pushes that this node started as the owner, or received under an earlier token, must end.
        if (!await _gates.CloseAsync(PushGates.Pushing(name), null, cancellationToken))
            return Refusal($"{_self} cannot end a push of its own");
        var (gate, key) = (PushGates.Receiving(name), PushGates.KeyOf(token, _self));
        if (!await _gates.CloseAsync(gate, key, cancellationToken))
            return Refusal($"{_self} cannot end an earlier push to it");
        var mounts = place.Directory.Length > 0 ? PushMountWatch.MountsOf(place) : null;
        var permission = await Task.Run(() => Begin(from, question, place), cancellationToken);
        if (permission.WhyNot.Length > 0)
            return permission;
        // Reading the tree takes time, in which this node may have become the owner.
        if (_history.Of(name).Newest > token)
            return Refusal($"{_self} has become the owner");
        permission = permission with { Lock = _gates.Open(gate, key) };
        if (mounts is not null && permission.Aside.Length == 0)
            _mounts.Begin(place, mounts);
        else if (mounts is not null)
            _mounts.End(name);
        return permission;
    }

    private PeerAnswer Begin(NodeId from, PeerQuestion question, CopyPlace place)
    {
        if (!question.SetsAside)
            return new PeerAnswer(_received.WhyNotWithoutKeeping(place.Name, from, question.IsOverwriting) ?? "", "");
        if (place.Directory.Length == 0)
            return new PeerAnswer("", "", IsJudged: true);
        return CopyVersion.ParseAll(question.Versions) is { IsEmpty: false } offered
            ? _received.Begin(place, from, offered, question)
            : Refusal("a question that makes no sense");
    }

    private PeerAnswer RecordCompletion(PeerQuestion question, CopyPlace place, CopyLineage senderLineage)
    {
        _mounts.End(place.Name);
        var aside = question.IsDirectoryDone
            ? _received.Complete(place, new LogIndex(question.Token), question.HasLateWrites)
            : "";
        if (_history.Of(place.Name).Newest.Value > question.Token)
            return Refusal($"{_self} has become the owner");
        if (question.IsDone)
        {
            _history.Records.MarkComplete(place.Name);
            _history.SetLineage(place.Name, senderLineage);
        }
        return new PeerAnswer("", "", IsJudged: true, aside);
    }

    private static PeerAnswer Refusal(string why) => new(why, "");
}
