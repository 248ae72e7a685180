using System.Diagnostics;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres;

[Calm]
public sealed class TakeoverTests
{
    private const int Rounds = 3;

    /// <summary>The primary loses its power under a writing client, and returns as a replica, several times.</summary>
    [Fact]
    public async Task Takeover_PowerCutUnderWrites_KeepsEveryAcknowledgedRow()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        await trio[trio.State.Last.Node].Database.AskAsync("create table t (i int)");
        await using var client = new RowClient(trio);
        for (var round = 0; round < Rounds; round++)
        {
            await client.NextAsync(Stopwatch.GetTimestamp());
            await TakeOverAsync(trio, client);
        }
        await client.EndAsync();

        var rows = await ReadAsync(trio);
        Assert.DoesNotContain(client.Acknowledged.Keys, number => !rows.Contains(number));
    }

    [Fact]
    [Full]
    public async Task Takeover_NewPrimaryIsLostAfterItsFirstCommit_ItsReplicaIsPromoted()
    {
        await using var trio = await DatabaseTrio.StartAsync();
        var (a, c) = (DatabaseTrio.Names[0], DatabaseTrio.Names[2]);
        var end = (await trio.StopAsync(a)).End;
        _ = await trio.UntilAsync(c, r => r.IsSilent);
        trio.PromoteTo(a, end, SyncList.Of([trio[c].Report!.Copy], 1));
        await trio.UntilAsync(a, r => r.Role == ReplicaRole.Primary);
        await trio[a].Database.AskAsync("create table t as select 1 as i");
        await trio.CutAsync(a);

        await trio.UntilAsync(c, r => r.Receipt != StreamState.Streaming && Decides(r));
        var answer = await trio.StopAsync(c);

        Assert.True(Decides(answer));
        Assert.False(Decides(answer with { End = end }));
        trio.PromoteTo(c, answer.End, SyncList.Nobody);
        await trio.UntilAsync(c, r => r.Role == ReplicaRole.Primary && r.End.Timeline == end.Timeline + 2);
        Assert.Equal(1, Assert.Single(await ReadAsync(trio)));

        bool Decides(ReplicaReport report)
        {
            var view = new DatabaseView { Copies = [new(c, report)], Up = [c] };
            return DatabaseDecider.Next(trio.State with { EarlySuccessors = trio.State.List }, view) is not null;
        }
    }

    private static async Task TakeOverAsync(DatabaseTrio trio, RowClient client)
    {
        var old = trio.State.Last.Node;
        await trio.CutAsync(old);
        var begun = Stopwatch.GetTimestamp();
        var takeover = trio.BeginTakeover();
        var others = DatabaseTrio.Names.Where(n => n != old).ToArray();
        var reports = new List<(NodeId Node, ReplicaReport Report)>();
        foreach (var node in others)
            reports.Add((node, await trio.UntilAsync(node, r => r.IsSilent && r.Entry == takeover)));
        var reported = Stopwatch.GetTimestamp();

        var (next, best) = reports.MaxBy(r => r.Report.End);
        trio.PromoteTo(next, best.End, SyncList.Of(reports.Where(r => r.Node != next).Select(r => r.Report.Copy), 1));
        await trio.UntilAsync(next, r => r.Role == ReplicaRole.Primary);
        var promoted = Stopwatch.GetTimestamp();
        var written = await client.NextAsync(reported);

        trio.Boot(old);
        var booted = Stopwatch.GetTimestamp();
        await trio.UntilAsync(old, r => r.Receipt == StreamState.Streaming);
        var returned = Stopwatch.GetTimestamp();
        await trio.SecureAsync();
        TestContext.Current.SendDiagnosticMessage(
            $"{old} to {next}: reported {Ms(begun, reported)}, promoted {Ms(reported, promoted)}, "
                + $"first row {Ms(begun, written)}, "
                + $"returned {Ms(booted, returned)}, secured {Ms(returned, Stopwatch.GetTimestamp())}"
        );
    }

    private static string Ms(long since, long until) =>
        $"{Stopwatch.GetElapsedTime(since, until).TotalMilliseconds:0} ms";

    private static async Task<HashSet<int>> ReadAsync(DatabaseTrio trio)
    {
        await using var session = await trio[trio.State.Last.Node].Database.OpenAsync();
        var rows = await session.AskAsync("select i from t", CancellationToken.None);
        return [.. rows.Select(r => int.Parse(r[0]!))];
    }
}
