using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Engine;

/// <summary>What the replica agent relies on in each step. The same tests run against PostgreSQL and against the model
/// of the simulation, so that the model cannot drift.</summary>
public abstract class EngineContractTests : IAsyncLifetime
{
    private protected static readonly NodeId A = new("a"),
        B = new("b");

    private static readonly DetachReplica Takeover = new(new LogIndex(1));

    private IEnginePair _pair = null!;

    public async ValueTask InitializeAsync() => _pair = await MakeAsync();

    public async ValueTask DisposeAsync()
    {
        if (_pair is not null)
            await _pair.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task BecomePrimary_DetachedReplica_BeginsATimelineAtItsAnswer_AndRestartsAsAReplica()
    {
        Assert.True(_pair.Observe(A) is { IsForeign: true, Server: null });
        var answer = await StartDetachedAsync(A);
        Assert.True(_pair.Observe(A) is { IsForeign: false, Server: { IsPrimary: false, IsReady: true, IsOwn: true } });
        Assert.False(await AskAsync(A, new Step.Inspect()));

        await PromoteAsync(A);
        Assert.True(_pair.Observe(A) is { HasStandbySignal: true, Server.IsPrimary: true });
        var history = await AskAsync(A, new Step.ReadHistory());
        Assert.Equal((answer.Timeline + 1, answer), (history.Timeline, Assert.Single(history.Forks)));

        await _pair.DoAsync(A, new Step.StopAtOnce());
        Assert.False((await AskAsync(A, new Step.ReadLastRun())).WasReplica);
        Assert.True(await StartDetachedAsync(A) > answer);
        await _pair.DoAsync(A, new Step.StopAtOnce());
        Assert.True((await AskAsync(A, new Step.ReadLastRun())).WasReplica);
    }

    [Fact]
    public async Task Copy_PrimaryIsStoppedOrAReplica_FailsAndChangesNothing()
    {
        await Assert.ThrowsAnyAsync<ReplicaException>(() => _pair.DoAsync(B, new Step.Reach(A)));
        _ = await StartDetachedAsync(A);

        await _pair.DoAsync(B, new Step.Reach(A));
        await Assert.ThrowsAnyAsync<ReplicaException>(() => _pair.DoAsync(B, new Step.Copy(A)));

        Assert.True(_pair.Observe(B) is { IsForeign: true, IsDamaged: false, HasBackupLabel: false });
    }

    [Fact]
    public async Task Detach_StreamingReplica_ReceivesNothingMore_AlsoAfterARestart()
    {
        await ReplicateAsync();
        var answer = await AskAsync(B, new Step.Detach(Takeover, Started: null));

        await _pair.WriteAsync(A);
        await _pair.DoAsync(B, new Step.StopAtOnce());

        Assert.Equal(answer, await StartDetachedAsync(B));
        var primary = await AskAsync(B, new Step.Compare(A, _ => answer));
        Assert.True(primary is { IsSameSystem: true, HasSameWal: true } && primary.End > answer.Position, $"{primary}");
    }

    [Fact]
    public async Task Drain_ThenStopAtOnce_TheTargetHasAllWal()
    {
        await ReplicateAsync();
        var target = _pair.Observe(B).Memory.Name;
        var since = await AskAsync(A, new Step.Enforce(new Serve(new LogIndex(3), SyncList.Of([target], 1))));
        await _pair.WriteAsync(A);

        await _pair.DoAsync(A, new Step.Drain(target));
        await _pair.DoAsync(A, new Step.StopAtOnce());

        var answer = await AskAsync(B, new Step.Detach(Takeover, Started: null));
        Assert.True(answer.Position > since);
        Assert.Equal(answer, await StartDetachedAsync(A));
    }

    [Fact]
    public async Task Rewind_FormerPrimaryWithARowOfItsOwn_NeedsTheNewPrimaryToBecomeWhole()
    {
        await ReplicateAsync();
        var fork = await AskAsync(B, new Step.Detach(Takeover, Started: null));
        await _pair.WriteAsync(A);
        await _pair.DoAsync(A, new Step.StopAtOnce());
        await PromoteAsync(B);
        var end = await StartDetachedAsync(A);
        var primary = await AskAsync(A, new Step.Compare(B, history => history.Forks[^1]));
        Assert.Equal((fork, true, true), (primary.Forks[^1], primary.HasSameWal, end > fork));

        Assert.True(await AskAsync(A, new Step.PrepareRewind(B, fork, end, "b has every commit")));
        Assert.True(await AskAsync(A, new Step.Rewind(B, "b has every commit")));
        await _pair.DoAsync(A, new Step.MarkRewound(new LogIndex(2)));
        Assert.True(_pair.Observe(A) is { Server: null, HasBackupLabel: true, IsDamaged: false, RewoundFor.Value: 2 });

        await FollowAsync(A, B);
        Assert.True(_pair.Observe(A) is { Server.IsReady: true, HasBackupLabel: false, RewoundFor: null });
        Assert.Equal(fork.Timeline + 1, (await AskAsync(A, new Step.Detach(Takeover, Started: null))).Timeline);
    }

    [Fact]
    public async Task Release_RunningPrimary_LeavesForeignData()
    {
        _ = await StartDetachedAsync(A);
        await PromoteAsync(A);
        await _pair.DoAsync(A, new Step.Remember(memory => memory.Promoting(new LogIndex(2))));
        var former = _pair.Observe(A).Memory;

        await _pair.DoAsync(A, new Step.Release());

        Assert.True(_pair.Observe(A) is { Server: null, IsForeign: true, Memory.IsPromoting: false });
        Assert.NotEqual(former.Name, _pair.Observe(A).Memory.Name);
    }

    private protected abstract Task<IEnginePair> MakeAsync();

    private async Task<T> AskAsync<T>(NodeId node, Step<T> step)
    {
        await _pair.DoAsync(node, step);
        return step.Answer;
    }

    private async Task<WalEnd> StartDetachedAsync(NodeId node)
    {
        await _pair.DoAsync(node, new Step.StartDetached(IsWithoutSessions: false));
        return await AskAsync(node, new Step.Detach(Takeover, _pair.Observe(node).Server));
    }

    private async Task PromoteAsync(NodeId node)
    {
        await _pair.DoAsync(node, new Step.BecomePrimary(new Promote(new LogIndex(2), SyncList.Nobody)));
        _ = await AskAsync(node, new Step.Enforce(new Serve(new LogIndex(2), SyncList.Nobody)));
        await _pair.DoAsync(node, new Step.Checkpoint());
    }

    private async Task FollowAsync(NodeId node, NodeId primary)
    {
        await _pair.DoAsync(node, new Step.StartFollowing(primary));
        Assert.Null(await AskAsync(node, new Step.Receive(primary)));
    }

    /// <summary>Makes a the primary, and b a replica that streams from it.</summary>
    private async Task ReplicateAsync()
    {
        _ = await StartDetachedAsync(A);
        await PromoteAsync(A);
        await _pair.DoAsync(B, new Step.Copy(A));
        await _pair.DoAsync(B, new Step.Exchange(FormerData.Unused));
        Assert.True(_pair.Observe(B) is { Server: null, HasBackupLabel: true, IsDamaged: false });
        await FollowAsync(B, A);
    }
}

[Calm]
public sealed class RealEngineTests : EngineContractTests
{
    private protected override Task<IEnginePair> MakeAsync() => RealEnginePair.MakeAsync(A, B);
}

public sealed class SimulatedEngineTests : EngineContractTests
{
    private protected override Task<IEnginePair> MakeAsync() =>
        Task.FromResult<IEnginePair>(new SimulatedEnginePair(A, B));
}
