using Drcm.Property.Tests.State;
using Drcm.Simulation.Cluster.Statements;
using Drcm.StateMachine;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;
using FsCheck.Xunit;
using Xunit;

namespace Drcm.Property.Tests.Views.Audit;

/// <summary>After any history, the open intervals in the audit history match the log.</summary>
public sealed class AuditTrailProperties
{
    private const int Histories = 100;
    private const int ScriptBytes = 450;

    [Property(MaxTest = Histories, EndSize = ScriptBytes)]
    public void OpenIntervalsEqualTheState_AtEveryEntry(int seed, byte[] script) =>
        Assert.Null(FirstDifference(new History(seed).Play(script), new AuditTables(), _ => false));

    [Property(MaxTest = Histories, EndSize = ScriptBytes)]
    public void OpenIntervalsEqualTheState_AfterRestartsAndGaps(int seed, byte[] script)
    {
        var random = new SplitMix64((ulong)(uint)seed);
        Assert.Null(FirstDifference(new History(seed).Play(script), new AuditTables(), _ => random.Below(6) == 0));
    }

    [Fact]
    public void OpenIntervals_WhenEndsAreForgotten_DifferFromTheState() =>
        Assert.Contains(Enumerable.Range(0, 50), seed =>
            FirstDifference(new History(seed).Play(Script(seed)), new AuditTables { ForgetsEnds = true }, _ => false)
                is not null
        );

    /// <param name="misses">Entries that the trail does not receive. It continues from a later snapshot.</param>
    private static string? FirstDifference(History history, AuditTables tables, Func<LogIndex, bool> misses)
    {
        var trail = new AuditTrail(ClusterState.Empty, new OpenRows());
        foreach (var (index, batch, applied) in history.Cluster.Log)
        {
            if (misses(index))
                trail = AuditTrail.Resume(applied.State, tables.Open(), tables);
            else
            {
                // As after a restart of the daemon: only the tables and the state are left.
                if (index.Value % 5 == 0)
                    trail = new AuditTrail(trail.State, tables.Open());
                var before = tables.Events.Count;
                trail.Apply(index, new Term(1), batch, tables);
                if (
                    !applied
                        .Events.Select(e => e.IsEffective)
                        .SequenceEqual(tables.Events.Skip(before).Select(e => e.IsEffective))
                )
                    return $"{index}: events that took effect here have none there";
            }
            if (StateDigest.Of(trail.State) != StateDigest.Of(applied.State))
                return $"{index}: the digests differ";
            if (tables.Open().Differences(applied.State).FirstOrDefault() is { } difference)
                return $"{index}: {difference}";
        }
        return null;
    }

    private static byte[] Script(int seed)
    {
        var random = new SplitMix64((ulong)seed + 11);
        var script = new byte[ScriptBytes];
        for (var i = 0; i < script.Length; i++)
            script[i] = (byte)random.Below(256);
        return script;
    }
}
