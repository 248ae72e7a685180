using Drcm.Consensus.Engines.DotNext;
using Drcm.Consensus.Storage;
using Drcm.Consensus.Transport;
using Drcm.Consensus.Transport.Messages;

namespace Drcm.Consensus.Membership;

/// <content>Answers requests of other nodes.</content>
public sealed partial class ClusterLog
{
    private void Serve()
    {
        _requests.Serve(RequestKinds.Hello, OnHelloAsync);
        _requests.Serve(RequestKinds.Join, OnJoinAsync);
        _requests.Serve(RequestKinds.Follow, OnFollowAsync);
        _requests.Serve(RequestKinds.Barrier, OnBarrierAsync);
        _requests.Serve(RequestKinds.RemoveMe, OnRemoveMeAsync);
    }

    private async ValueTask<ReadOnlyMemory<byte>> OnHelloAsync(PeerRequest request, CancellationToken cancellationToken)
    {
        var hello = Hello.Read(request.Body.Span) ?? throw new IOException("the hello is none of this release");
        if (hello.State == HelloState.Begin && Generation.IsFirst && hello.Digest == BeginningDigest)
        {
            await BeginAsync(cancellationToken);
        }

        return Present(request.From, hello.State).ToBytes();
    }

    /// <summary>A voter that has started, but has not met another member since, counts as a node with an empty spool:
    /// the node with which it should start the cluster may have missed its answer.</summary>
    private bool IsUntouched(DotNextLog voter) =>
        voter.IsAtBeginning && voter.Members.Count > 1 && _met?.IsEmpty == true;

    private Hello Present(string asker, HelloState asked) =>
        Current switch
        {
            DotNextLog voter when asked == HelloState.Unused && IsUnused(voter) => new(
                HelloState.Unused,
                HasMet: true,
                0,
                BeginningDigest,
                MemberList.Empty
            ),
            DotNextLog voter when asked != HelloState.Begin && IsUntouched(voter) => new(
                HelloState.Empty,
                HasMet: false,
                0,
                BeginningDigest,
                MemberList.Empty
            ),
            DotNextLog voter
                when asked == HelloState.Cluster
                    && voter.NewestList.Find(asker) is not null
                    && voter.Members.All(m => m.Name != asker) => WhileAdded(voter),
            DotNextLog voter => new(
                HelloState.Cluster,
                _met?.Contains(asker) != false,
                voter.CommittedListIndex,
                BeginningDigest,
                MemberList.Of(voter.Members)
            ),
            FollowedLog { HasFollowed: true } learner => new(
                HelloState.Cluster,
                HasMet: false,
                0,
                BeginningDigest,
                MemberList.Of(learner.Members)
            ),
            _ => new(HelloState.Empty, HasMet: false, 0, BeginningDigest, MemberList.Empty),
        };

    /// <summary>The list that adds the asker is not committed yet. The asker has to keep its log, because an election
    /// may need its vote.</summary>
    private Hello WhileAdded(DotNextLog voter) =>
        new(HelloState.Cluster, HasMet: true, voter.NewestListIndex, BeginningDigest, voter.NewestList);

    /// <summary>A learner becomes a voter; a voter only reports the end of its log. Up to the floor, the log may
    /// contain an earlier node with the same name.</summary>
    private async ValueTask<ReadOnlyMemory<byte>> OnJoinAsync(PeerRequest request, CancellationToken cancellationToken)
    {
        var join = JoinRequest.Read(request.Body.Span)
            ?? throw new IOException("the join request is none of this release");
        _timeout.Ask();
        if (Current is FollowedLog)
        {
            await SwitchFromAsync<FollowedLog>(
                () =>
                    NewVoter(
                        join.Members.Members.ToDictionary(m => m.Name, m => m.EndPoint, StringComparer.Ordinal),
                        join.Floor
                    ),
                _stop.Token
            );
        }

        return JoinRequest.WriteAnswer(((DotNextLog)Current).JoinedIndex);
    }

    private ValueTask<ReadOnlyMemory<byte>> OnFollowAsync(PeerRequest request, CancellationToken cancellationToken) =>
        Current is DotNextLog voter && !IsUntouched(voter)
            ? new FollowServer(voter).AnswerAsync(request, cancellationToken)
            : throw NoVoter();

    private async ValueTask<ReadOnlyMemory<byte>> OnBarrierAsync(
        PeerRequest request,
        CancellationToken cancellationToken
    ) =>
        Current is DotNextLog voter && await voter.ConfirmAsync(cancellationToken) is { } index
            ? JoinRequest.WriteAnswer(index)
            : throw NoVoter();

    private async ValueTask<ReadOnlyMemory<byte>> OnRemoveMeAsync(
        PeerRequest request,
        CancellationToken cancellationToken
    )
    {
        await RemoveMemberAsync(request.From, cancellationToken);
        return default;
    }

    private IOException NoVoter() => new($"{_options.Self} does not lead, or keeps no log");
}
