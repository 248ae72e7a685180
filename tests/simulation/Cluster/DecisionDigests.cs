using System.Security.Cryptography;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;

namespace Drcm.Simulation.Cluster;

/// <summary>Prints for each seed a hash of all that its leaders have decided. Two programs that print the same have
/// the same events and kinds of refusals, in the same order. The wording of reasons does not count.</summary>
internal static class DecisionDigests
{
    public static int Run(ClusterOptions options)
    {
        var lines = new string[options.Last - options.First + 1];
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = options.Parallel };
        Parallel.For(0, lines.Length, parallel, i => lines[i] = Of(options, options.First + (ulong)i));
        foreach (var line in lines)
            Console.WriteLine(line);
        return 0;
    }

    private static string Of(ClusterOptions options, ulong seed)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var (rules, count) = (options.Rules.Decisions, 0);
        var hashed = rules with
        {
            Decide = (state, command) =>
            {
                var decision = rules.Decide(state, command);
                hash.AppendData(BytesOf(decision));
                count++;
                return decision;
            },
        };
        var run = new ClusterRun(options.StoryOf(seed), options.Rules with { Decisions = hashed }).Run(
            options.MustSettle
        );
        return (
            $"seed {seed}: {count} decisions, {Convert.ToHexStringLower(hash.GetHashAndReset())} " + $"{run.Violation}"
        ).TrimEnd();
    }

    private static byte[] BytesOf(Decision decision) =>
        [
            .. decision.Events.IsEmpty ? [] : EventCodec.Encode(new EventBatch(default, "leader", Bare(decision))),
            .. decision.Refusals.Select(refusal => (byte)refusal.Code),
        ];

    private static ImmutableArray<ReasonedEvent> Bare(Decision decision) =>
        [.. decision.Events.Select(e => e with { Reason = "-" })];
}
