using System.Security.Cryptography;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;

namespace Drcm.Simulation.Cluster;

/// <summary>Prints for each seed a hash of all that its leaders have decided. Two programs that print the same have
/// the same events, reasons, refusals and notes, in the same order.</summary>
internal static class DecisionDigests
{
    public static int Run(ClusterOptions options)
    {
        var lines = new string[options.Last - options.First + 1];
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = options.Parallel };
        Parallel.For(0, lines.Length, parallel, i => lines[i] = Of(options, options.First + (ulong)i));
        foreach (var line in lines) Console.WriteLine(line);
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
        new ClusterRun(options.StoryOf(seed), options.Rules with { Decisions = hashed }).Run(options.MustSettle);
        return $"seed {seed}: {count} decisions, {Convert.ToHexStringLower(hash.GetHashAndReset())}";
    }

    private static byte[] BytesOf(Decision decision) =>
    [
        .. decision.Events.IsEmpty ? [] : EventCodec.Encode(new EventBatch(default, "leader", decision.Events)),
        .. decision.Refusals.Select(r => r.Sentence).Concat(decision.Notes).SelectMany(Encoding.UTF8.GetBytes),
    ];
}
