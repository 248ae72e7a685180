namespace Drcm.StateMachine.Configuration.Describing;

/// <summary>Describes in plain words what the cluster of a definition survives, what it does not survive, and the one
/// change that helps most.</summary>
/// <param name="Survives">Clauses.</param>
/// <param name="StopsFor">Clauses.</param>
/// <param name="HelpsMost">A sentence; empty if no change of the file would help.</param>
public sealed record Survival(ImmutableArray<string> Survives, ImmutableArray<string> StopsFor, string HelpsMost)
{
    private const string AddWitness =
        "a small third machine as a witness: drcm node join --witness, or witness = 1 (docs/two-nodes.md)";

    public static Survival On(IHostFacts host, ClusterDefinition definition) => Of(ConfigSummary.On(host, definition));

    public static Survival Of(ConfigSummary summary)
    {
        var (hosts, sites) = (OfHosts(summary), summary.SiteLosses);
        return new(
            [
                .. hosts.Survives,
                .. sites.Where(loss => loss.Gaps.IsEmpty).Select(loss => $"the loss of the site {loss.Site}"),
            ],
            [
                .. hosts.StopsFor,
                .. sites.SelectMany(loss => loss.Gaps, (loss, gap) => $"the loss of the site {loss.Site}: {gap.What}"),
            ],
            sites
                .SelectMany(loss => loss.Gaps, (_, gap) => gap.Remedy)
                .FirstOrDefault(remedy => remedy.Length > 0, hosts.HelpsMost)
        );
    }

    private static Survival OfHosts(ConfigSummary summary)
    {
        var held = summary.Exclusive.IsEmpty ? "resources" : "exclusive resources";
        return summary.Voters.Length switch
        {
            1 => new(
                [],
                [$"the loss of {summary.Voters[0]}, by crash or planned: nothing is taken over"],
                "a second machine as a backup, and a third one, which may be small (witness = 1)"
            ),
            2 when summary.Arbitrator.Length > 0 => OfPair(summary),
            2 when summary.IsFencedPair => OfFencedPair(summary),
            2 when summary.Nodes.FirstOrDefault(n => n.IsWitness && summary.Voters.Contains(n.Id)) is { } witness =>
                BesideWitness(summary, witness.Id, held),
            2 => new(
                ["a resource that fails on one node, but not the loss of a host", QuickRestart(summary)],
                [
                    $"the loss of {summary.Voters[0]} or {summary.Voters[1]}, by crash or planned: there is no "
                        + $"majority, and {held} stop on the other node until both are back",
                    "a broken connection between them: both release their exclusive resources",
                ],
                AddWitness
            ),
            _ => Of(summary, summary.LossesSurvived),
        };
    }

    private static string QuickRestart(ConfigSummary summary) =>
        $"a restart of drcmd that takes less than {Words.Seconds(summary.Timing.Lease)}";

    /// <summary>One node runs everything, and a witness votes with it.</summary>
    private static Survival BesideWitness(ConfigSummary summary, NodeId witness, string held)
    {
        var worker = summary.Voters.First(v => v != witness);
        return new(
            [$"{QuickRestart(summary)}, but not the loss of a host"],
            [
                $"the loss of {worker}, by crash or planned: nothing is taken over",
                $"the loss of {witness}, by crash or planned: there is no majority, "
                    + $"and {held} stop on {worker} until both are back",
            ],
            $"a second machine that runs resources, as a backup of {worker}"
        );
    }

    private static Survival OfPair(ConfigSummary summary) =>
        new(
            [
                $"the loss of {summary.Voters[0]} or {summary.Voters[1]}, with its host: the surviving node continues "
                    + $"alone and takes over while it can reach {summary.Arbitrator}",
                $"a broken connection between them: the node that reaches {summary.Arbitrator} continues, "
                    + "and the other releases its exclusive resources; if both reach it and each other's host, "
                    + "each keeps what it has",
                "a planned stop of one of them: the other node takes over first",
            ],
            [
                $"the loss of {summary.Arbitrator} together with one node: the other node releases its "
                    + "exclusive resources",
                "drcmd and its guard both dead on a host that still runs: its resources wait until drcmd is back, "
                    + "the host is off, or an operator runs drcm node confirm-down",
                $"a broken connection after which both reach {summary.Arbitrator} and neither host answers the other: "
                    + "both may continue",
                .. Unbounded(summary)
                    .Select(r =>
                        $"the crash of the owner of {r}: its takeover waits, because nothing ensures that it "
                        + "was stopped there"
                    ),
                .. summary.WithoutBackup.Select(s => $"the loss of {s.Home}, for {s.Resource}: no node backs it up"),
            ],
            AddWitness
        );

    /// <summary>Nothing runs twice, whichever node is cut off. The price is that a healthy host may be switched
    /// off.</summary>
    private static Survival OfFencedPair(ConfigSummary summary) =>
        new(
            [
                $"the loss of {summary.Voters[0]} or {summary.Voters[1]}: the surviving node switches it off with its "
                    + "fence agent, continues alone and takes over",
                "a broken connection between them: one node switches the other off and continues",
                "a planned stop of one of them: the other node takes over first",
            ],
            [
                "the loss of a node together with its fence device: the other node releases its exclusive resources "
                    + "until an operator runs drcm node confirm-down",
                "a node that only its users cannot reach: it may be the one that switches the other off",
                .. summary.WithoutBackup.Select(s => $"the loss of {s.Home}, for {s.Resource}: no node backs it up"),
            ],
            AddWitness
        );

    private static Survival Of(ConfigSummary summary, int losses)
    {
        var any = losses == 1 ? "one of its voters" : $"{losses} of its voters";
        return new(
            [
                $"the loss of any {any}, whether it crashes, is unreachable or is shut down: "
                    + "the others continue and take over",
            ],
            [
                $"the loss of {losses + 1} at once: the remaining nodes start nothing and release their "
                    + "exclusive resources",
                .. summary
                    .SyncCopies.Where(d => d.Count < losses)
                    .Select(d =>
                        $"the loss of the primary of {d.Database} together with {d.Count} of its "
                        + $"{(summary.SiteLosses.IsEmpty ? "" : "synchronous ")}replicas: it stays "
                        + $"down, because only they may have the newest rows (sync_copies={d.Count})"
                    ),
                .. Unbounded(summary)
                    .Select(r =>
                        $"the crash of the owner of {r}: its takeover waits, because nothing ensures that it "
                        + "was stopped there"
                    ),
                .. summary.WithoutBackup.Select(s => $"the loss of {s.Home}, for {s.Resource}: no node backs it up"),
            ],
            Advice(summary)
        );
    }

    private static string Advice(ConfigSummary summary)
    {
        if (Unbounded(summary).ToArray() is { Length: > 0 } unbounded)
            return $"self_fence = watchdog, or a fence line for each node: then {string.Join(", ", unbounded)} "
                + "is taken over after a crash (docs/fencing.md)";
        if (!summary.WithoutBackup.IsEmpty)
            return $"a backup for {summary.WithoutBackup[0]} on another node";
        return summary.Voters.Length % 2 == 0
            ? $"one voter more or less: {summary.Voters.Length} voters survive no more losses than "
                + $"{summary.Voters.Length - 1}; a small machine with witness = 1 is enough"
            : "";
    }

    private static IEnumerable<ResourceId> Unbounded(ConfigSummary summary) =>
        summary
            .Budgets.Where(b => b.Budget == ReleaseRules.Unbounded && !summary.Fenced.Contains(b.Resource))
            .Select(b => b.Resource);
}
