using Drcm.Consensus.Transport;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories;

/// <summary>The receiving side of pushes. It allows a push according to its own projection and the lineage of its own
/// copy, and records a complete one. Also sends these questions to other nodes.</summary>
internal sealed class PushReceiver
{
    private static readonly PeerCall<PeerQuestion, PeerAnswer> Call = new(
        PeerKind.Push,
        PushJson.Default.PeerQuestion,
        PushJson.Default.PeerAnswer
    );

    private readonly NodeId _self;
    private readonly IPeerRequests _peers;
    private readonly CopyHistory _copies;
    private readonly PushGates _gates;
    private readonly ReceivedCopies _received;
    private readonly Func<Task<ClusterState>> _look;

    /// <param name="look">Returns the present projection.</param>
    public PushReceiver(
        NodeId self,
        IPeerRequests peers,
        CopyHistory copies,
        PushGates gates,
        DataSafety safety,
        Func<Task<ClusterState>> look
    )
    {
        (_self, _peers, _copies, _gates, _look) = (self, peers, copies, gates, look);
        _received = new ReceivedCopies(self, copies, safety);
        Call.Serve(peers, AnswerOrRefuseAsync, why => No(why));
    }

    /// <summary>Never throws because the other node is unreachable or sends an invalid answer.</summary>
    public async Task<PeerAnswer> AskAsync(NodeId node, PeerQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            return await Call.AskAsync(_peers, node.Value, question, cancellationToken);
        }
        catch (PeerUnreachableException e)
        {
            return No($"drcmd of {node} cannot be asked: {e.Message}");
        }
    }

    /// <summary>Asks whether the push of a directory may begin, and where it keeps what it replaces. For a node of an
    /// earlier release, this node decides: it keeps everything until one push under its token is complete.</summary>
    /// <returns>In <see cref="PeerAnswer.Aside"/>, a new folder for each push, so that none overwrites what another
    /// one has kept.</returns>
    public async Task<PeerAnswer> AskToBeginAsync(
        NodeId node,
        PeerQuestion question,
        CancellationToken cancellationToken
    )
    {
        var leave = await AskAsync(node, question, cancellationToken);
        if (leave.WhyNot.Length > 0)
            return leave;
        // Such a node accepts an empty lineage only if it has none, and a single token if that is its newest.
        if (
            !leave.IsJudged
            && (question.IsNewList || await AcceptsAsync("") || !await AcceptsAsync($"{question.Token}"))
        )
            leave = leave with { Aside = AsideRule.FolderOf(question.Directory, new LogIndex(question.Token)) };
        var now = TimeProvider.System.GetUtcNow().ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        return leave.Aside.Length == 0 ? leave : leave with { Aside = $"{leave.Aside}/{now}-{CopyRecords.NewName()}" };

        async Task<bool> AcceptsAsync(string lineage) =>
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
            return No($"{_self}: {e.Message}");
        }
    }

    private async Task<PeerAnswer> AnswerAsync(NodeId from, PeerQuestion question, CancellationToken cancellationToken)
    {
        if (!ReplicationDefinition.IsName(question.Name) || CopyLineage.Parse(question.Lineage) is not { } source)
            return No("a question that makes no sense");
        if (question.Directory.Length > 0 && !ReplicationDefinition.IsDirectory(question.Directory))
            return No($"{question.Directory} is not a directory to replicate");
        var name = new CopyName(question.Name, question.Primary.Length > 0);
        var state = await _look();
        var token = new LogIndex(question.Token);
        var row = name.IsList ? null : state.Definition?.Replications.FirstOrDefault(r => r.Name == name.Name);
        if (!name.IsList && row is null)
            return No($"{_self} knows of no replication {name.Name} yet");
        var side = row is not null
            ? ActiveSide.OfResource(state, row.Follows)
            : ActiveSide.OfPair(state, new NodeId(question.Primary), new NodeId(question.Backup));
        if (PushRule.WhyNotReceive(side, _self, from, token) is { } whyNot)
            return No(whyNot);
        if (!question.IsOverwriting && CopyRule.WhyNot(from, source, _self, _copies.Of(name)) is { } lost)
            return No($"{lost}; compare the two copies, then overwrite that one with {name.Overwriting}");
        var place = new CopyPlace(name, question.Directory, question.Rules);
        if (question.IsDone || question.IsDirectoryDone)
            return await Task.Run(() => Done(question, place, source), cancellationToken);
        if (row is not null && DirectoryCheck.WhyNotTarget(row) is { } unfit)
            return No($"{_self}: {unfit}");
        // Pushes that this node started as the owner, or received under an earlier token, must end.
        if (!await _gates.CloseAsync(PushGates.Pushing(name), null, cancellationToken))
            return No($"{_self} cannot end a push of its own");
        var gate = PushGates.Receiving(name);
        if (!await _gates.CloseAsync(gate, token.Value, cancellationToken))
            return No($"{_self} cannot end an earlier push to it");
        var leave = await Task.Run(() => Begin(from, question, place), cancellationToken);
        if (leave.WhyNot.Length > 0)
            return leave;
        // Reading the tree takes time, in which this node may have become the owner.
        return _copies.Of(name).Newest > token
            ? No($"{_self} has become the owner")
            : leave with
            {
                Lock = _gates.Open(gate, token.Value),
            };
    }

    private PeerAnswer Begin(NodeId from, PeerQuestion question, CopyPlace place)
    {
        if (!question.SetsAside)
            return new PeerAnswer(_received.WhyNotWithoutKeeping(place.Name, from, question.IsOverwriting) ?? "", "");
        if (place.Directory.Length == 0)
            return new PeerAnswer("", "", IsJudged: true);
        return CopyVersion.ParseAll(question.Versions) is { IsEmpty: false } offered
            ? _received.Begin(place, from, new LogIndex(question.Token), offered, question.User, question.IsNewList)
            : No("a question that makes no sense");
    }

    private PeerAnswer Done(PeerQuestion question, CopyPlace place, CopyLineage source)
    {
        var aside = question.IsDirectoryDone ? _received.Complete(place, new LogIndex(question.Token)) : "";
        if (_copies.Of(place.Name).Newest.Value > question.Token)
            return No($"{_self} has become the owner");
        if (question.IsDone)
        {
            _copies.Records.MarkComplete(place.Name);
            _copies.Became(place.Name, source);
        }
        return new PeerAnswer("", "", IsJudged: true, aside);
    }

    private static PeerAnswer No(string why) => new(why, "");
}
