using Drcm.Consensus.Transport;
using Drcm.Node.Host.Files;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Replicas.Directories.Trees;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories.Receiving;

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

    /// <summary>Asks the receiver whether a push may begin, and where replaced files are set aside. One below feature
    /// level 5 does not know that, so this node chooses the folder.</summary>
    public async Task<PeerAnswer> AskToBeginAsync(
        NodeId node,
        PeerQuestion question,
        CancellationToken cancellationToken
    )
    {
        var permission = await AskAsync(node, question, cancellationToken);
        var folder =
            permission.IsJudged || question.Directory.Length == 0
                ? permission.Aside
                : KeepRule.FolderOf(question.Directory, new(question.Token));
        return folder.Length == 0 ? permission : permission with { Aside = $"{folder}/{PeerAnswer.NewSubfolder()}" };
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
        var place = new CopyPlace(name, question.Directory, question.Rules);
        if (place.Directory.Length > 0 && !ReplicationDefinition.IsName(question.Line) && !question.IsDirectoryDone)
            return Refusal("a question that makes no sense");
        if (question.IsDone || question.IsDirectoryDone)
            return await Task.Run(() => RecordCompletion(from, question, place, senderLineage), cancellationToken);
        if (question.Step == PushStep.Judge)
            return new(
                "",
                "",
                Fates: await Task.Run(() => _received.Judge(place, from, question, senderLineage), cancellationToken)
            );
        if (row is not null && DirectoryCheck.WhyNot(row) is { } unfit)
            return Refusal($"{_self}: {unfit}");
        if (!question.IsOverwriting && WhyNoDisk(state, place) is { } bare)
            return Refusal($"{_self}: {bare}; {LocalCopy.MountOrGiveUp} run {name.Overwriting}");
        // Pushes that this node started as the owner, or received under an earlier token, must end.
        if (!await _gates.CloseAsync(PushGates.Pushing(name), null, cancellationToken))
            return Refusal($"{_self} cannot end a push of its own");
        var (gate, key) = (PushGates.Receiving(name), PushGates.KeyOf(token, _self));
        if (!await _gates.CloseAsync(gate, key, cancellationToken))
            return Refusal($"{_self} cannot end an earlier push to it");
        _ = await _gates.CloseAsync(PushGates.Scanning(name), key, cancellationToken);
        var mounts = place.Directory.Length > 0 ? PushMountWatch.MountsOf(place) : null;
        var (answer, permit) = await Task.Run(() => Begin(from, question, place), cancellationToken);
        if (answer.WhyNot.Length > 0)
            return answer;
        // That takes time, in which this node may have become the owner.
        if (_history.Of(name).Newest > token)
            return Refusal($"{_self} has become the owner");
        if (mounts is not null && permit is not null && (answer.Aside.Length == 0 || question.Step == PushStep.Kept))
            _mounts.Begin(place, mounts);
        else if (mounts is not null)
            _mounts.End(name);
        return answer with
        {
            Lock = permit is null ? "" : _gates.OpenForPushes(place, key, permit),
            ScanLock = _gates.OpenForScans(name, key),
        };
    }

    /// <summary>Files in a bare mount point would be hidden when the disk returns. A file system of cm.cfg is unmounted
    /// on purpose.</summary>
    private string? WhyNoDisk(ClusterState state, CopyPlace place) =>
        place.Directory.Length > 0
        && _history.Records.Of(place) is var copy
        && copy.WhyNoDisk() is { } why
        && !state
            .Definition!.Resources.OfType<FilesystemDefinition>()
            .Any(fs => FileFacts.RealPath(fs.Target) == copy.Record.Disk)
            ? why
            : null;

    /// <summary>Scripts of earlier releases get the gate with their first question, which names no directory.</summary>
    private (PeerAnswer Answer, Permit? Permit) Begin(NodeId from, PeerQuestion question, CopyPlace place)
    {
        var whyNot = question.SetsAside
            ? null
            : _received.WhyNotWithoutKeeping(place.Name, from, question.IsOverwriting);
        return whyNot is not null ? (Refusal(whyNot), null)
            : place.Directory.Length == 0 ? (new("", "", IsJudged: question.SetsAside), DataSafety.Covered(""))
            : question.Step == PushStep.Kept ? _received.Accept(place, from, question)
            : _received.Begin(place, from, question);
    }

    private PeerAnswer RecordCompletion(NodeId from, PeerQuestion question, CopyPlace place, CopyLineage senderLineage)
    {
        _mounts.End(place.Name);
        if (_history.Of(place.Name).Newest.Value > question.Token)
            return Refusal($"{_self} has become the owner");
        var aside = question.IsDirectoryDone ? _received.Complete(place, from, question) : "";
        if (question.IsDone)
            _history.SetLineage(place.Name, senderLineage);
        return new PeerAnswer("", "", IsJudged: true, aside);
    }

    private static PeerAnswer Refusal(string why) => new(why, "");
}
