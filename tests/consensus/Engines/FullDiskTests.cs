using Drcm.Consensus.Tests.Storage;
using Drcm.Consensus.Tests.Support;

namespace Drcm.Consensus.Tests.Engines;

/// <summary>The engine stops for good if a term or a vote cannot be written. Our log has to recover when the disk has
/// space again.</summary>
[Timed]
public sealed class FullDiskTests
{
    private readonly Dictionary<string, WatchedFiles> _files = new(StringComparer.Ordinal)
    {
        ["a"] = new(),
        ["b"] = new(),
        ["c"] = new(),
    };

    [Fact]
    public async Task Elect_EveryDiskIsFull_OneLeadsWhenThereIsRoom()
    {
        using var limit = new Limit();
        await using var cluster = await StartAsync(limit.Token);
        var first = await cluster.LeaderAsync(limit.Token);
        await cluster[first].AppendNextAsync(LogVersion.Any, "before", limit.Token);
        SetFull(isFull: true);
        await cluster.StopAsync(first);
        await OneInTroubleAsync(cluster, limit.Token);

        SetFull(isFull: false);
        var next = await cluster.LeaderAsync(limit.Token);
        await cluster[next].AppendNextAsync(LogVersion.Any, "after", limit.Token);
    }

    [Fact]
    public async Task Dispose_DiskIsFull_Ends()
    {
        using var limit = new Limit();
        await using var cluster = await StartAsync(limit.Token);
        var first = await cluster.LeaderAsync(limit.Token);
        SetFull(isFull: true);
        await cluster.StopAsync(first);
        await OneInTroubleAsync(cluster, limit.Token);
        foreach (var name in cluster.Running.ToList())
        {
            await cluster.StopAsync(name).WaitAsync(limit.Token);
            Assert.Equal(0, _files[name].OpenFiles);
        }
    }

    /// <summary>A leader whose disk is full reports that it no longer leads. Later it leads or follows again without
    /// help.</summary>
    [Fact]
    public async Task Append_LeadersDiskIsFull_AnotherLeadsAndItFollowsWhenThereIsRoom()
    {
        using var limit = new Limit();
        await using var cluster = await StartAsync(limit.Token);
        var first = await cluster.LeaderAsync(limit.Token);
        _files[first].WriteFails = NoSpace;
        var outcome = await cluster[first].AppendAsync(LogVersion.Any, LogClusterExtensions.Bytes("lost"), limit.Token);
        Assert.NotEqual(AppendStatus.Committed, outcome.Status);
        await cluster[first].UntilAsync(l => !l.IsSelf, limit.Token);
        var next = await cluster.LeaderAsync(limit.Token);
        Assert.NotEqual(first, next);
        var index = await cluster[next].AppendNextAsync(LogVersion.Any, "kept", limit.Token);
        _files[first].WriteFails = null;
        Assert.Equal("kept", (await cluster[first].ReadUpToAsync(index, limit.Token))[^1].Text());
    }

    /// <summary>The others have the entry that the leader drops. Its disk works again at once, and the next append
    /// follows immediately.</summary>
    [Theory]
    [InlineData("a")]
    [InlineData("a", "b", "c")]
    public async Task Append_LeadersDiskRefusesOneWrite_ItsTermEndsAndAllHaveTheSameEntries(params string[] names)
    {
        using var limit = new Limit();
        await using var cluster = new DotNextLogCluster(names) { Files = n => _files[n] };
        await Task.WhenAll(names.Select(n => cluster.RestartAsync(n, limit.Token)));
        var first = await cluster.LeaderAsync(limit.Token);
        var leader = cluster.Log(first);
        var (term, before) = leader.Tip;
        var second = new TaskCompletionSource<Task<AppendOutcome>>(TaskCreationOptions.RunContinuationsAsynchronously);
        leader.HealthChanged = () =>
        {
            if (leader.Trouble is null)
                second.SetResult(AppendAsync("second"));
        };
        _files[first].Refuses = what =>
        {
            if (!what.EndsWith(".log", StringComparison.Ordinal))
                return null;
            _files[first].Refuses = null;
            SpinWait.SpinUntil(() => names.All(n => cluster.Log(n).LastIndex > before), Limit.TestMax);
            return NoSpace();
        };

        await AppendAsync("dropped");

        Assert.Equal(AppendStatus.Rejected, (await await second.Task.WaitAsync(limit.Token)).Status);
        var next = cluster[await cluster.LeaderAsync(limit.Token)];
        Assert.True(next.Leadership.Term > term);
        var last = await next.AppendNextAsync(LogVersion.Any, "last", limit.Token);
        string[] expected = names.Length == 1 ? ["last"] : ["dropped", "last"];
        foreach (var name in names)
            Assert.Equal(expected, (await cluster[name].ReadUpToAsync(last, limit.Token)).Select(e => e.Text()));

        Task<AppendOutcome> AppendAsync(string text) =>
            leader.AppendAsync(LogVersion.Any, LogClusterExtensions.Bytes(text), limit.Token).AsTask();
    }

    /// <summary>The engine names this member as leader until there is another one, and here there is none.</summary>
    [Fact]
    public async Task Confirm_LeaderStepsDownMeanwhile_HasNoIndexAndTheMemberLeadsAgain()
    {
        using var limit = new Limit();
        await using var cluster = new DotNextLogCluster("a") { Files = n => _files[n] };
        await cluster.RestartAsync("a", limit.Token);
        var leader = cluster.Log(await cluster.LeaderAsync(limit.Token));
        var confirming = new TaskCompletionSource<Task<long?>>(TaskCreationOptions.RunContinuationsAsynchronously);
        _files["a"].Refuses = what =>
        {
            // No round ends before this write does.
            if (!confirming.Task.IsCompleted && what.EndsWith(".log", StringComparison.Ordinal))
                confirming.SetResult(leader.ConfirmAsync(limit.Token).AsTask());
            return confirming.Task.IsCompleted ? NoSpace() : null;
        };

        await leader.AppendAsync(LogVersion.Any, LogClusterExtensions.Bytes("dropped"), limit.Token);

        Assert.Null(await await confirming.Task.WaitAsync(limit.Token));
        _files["a"].Refuses = null;
        await cluster.LeaderAsync(limit.Token);
        var last = await leader.AppendNextAsync(LogVersion.Any, "last", limit.Token);
        Assert.Equal(last, await leader.ConfirmAsync(limit.Token));
    }

    private async Task<DotNextLogCluster> StartAsync(CancellationToken cancellationToken)
    {
        var cluster = new DotNextLogCluster([.. _files.Keys]) { Files = n => _files[n] };
        await Task.WhenAll(_files.Keys.Select(n => cluster.RestartAsync(n, cancellationToken)));
        return cluster;
    }

    private void SetFull(bool isFull)
    {
        foreach (var files in _files.Values)
        {
            files.WriteFails = isFull ? NoSpace : null;
        }
    }

    private static IOException NoSpace() => new("No space left on device");

    /// <summary>Waits for one member only. The other one may have nothing to write, because nobody grants it a
    /// vote.</summary>
    private static async Task OneInTroubleAsync(DotNextLogCluster cluster, CancellationToken cancellationToken) =>
        await await Task.WhenAny(cluster.Running.Select(n => InTroubleAsync(cluster, n, cancellationToken)));

    private static async Task InTroubleAsync(
        DotNextLogCluster cluster,
        string name,
        CancellationToken cancellationToken
    )
    {
        var inTrouble = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.Log(name).HealthChanged = () => inTrouble.TrySetResult();
        if (cluster.Log(name).Trouble is null)
        {
            await inTrouble.Task.WaitAsync(cancellationToken);
        }
    }
}
