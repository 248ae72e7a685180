namespace Drcm.Cli.Watching;

/// <summary><c>drcm runs-here</c>: answers with its exit code whether this node runs a resource. In doubt, it never
/// says yes.</summary>
internal static class RunsHereCommand
{
    private const string Explanation =
        "for scripts: does this node run a resource, or all members of a group? The exit code is 0 for yes, 1 for no, "
        + "2 for an unknown or ambiguous name, and 3 without quorum or daemon. The answer is no lock: the resource "
        + "can move right after it";

    /// <summary>An answer that took longer than the lease it reports proves nothing. On a busy host, the next one is
    /// usually faster.</summary>
    private const int QuestionsMax = 3;

    public static Command Create()
    {
        var name = new Argument<string>("RESOURCE") { Description = "a resource or a group" };
        var quiet = new Option<bool>("--quiet", "-q") { Description = "print neither yes nor no" };
        return new Command("runs-here", Explanation) { name, quiet }.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var (status, age) = await AskAsync(client, cancellationToken);
                var (exit, text) = Answer(status, age, parsed.GetRequiredValue(name));
                if (!parsed.GetValue(quiet))
                    parsed.Terminal.Say(text);
                return exit;
            }
        );
    }

    /// <param name="age">Upper bound of the time since the daemon built the status.</param>
    /// <exception cref="ControlException">The name is unknown or ambiguous, or the node has no lease.</exception>
    internal static (int Exit, string Text) Answer(ClusterStatus status, TimeSpan age, string name)
    {
        var self = status.Cluster.Node;
        if (status.IsRemoved || status.IsOfWitness)
            return (ExitCodes.Failed, $"no: {self} is {(status.IsRemoved ? "no longer in the cluster" : "a witness")}");
        if (!HasLease(status, age))
        {
            throw new ControlException(
                $"{self} is not in touch with a majority of the cluster, so {name} does not count as running here",
                "see drcm status",
                ExitCodes.Unavailable
            );
        }
        // Several nodes may each run their own instance of a resource. One instance on this node is enough.
        var missing = SlotsOf(name, status)
            .GroupBy(slot => slot.Resource)
            .FirstOrDefault(instances => !instances.Any(slot => slot.Owner == self && slot.IsRunning));
        if (missing is null)
            return (ExitCodes.Success, $"yes: {name} runs on {self}");
        return missing.FirstOrDefault(slot => slot.IsRunning) is { Owner: { } owner }
            ? (ExitCodes.Failed, $"no: {missing.Key} runs on {owner}, and this is {self}")
            : (ExitCodes.Failed, $"no: {missing.Key} does not run; see drcm why {missing.Key}");
    }

    /// <summary>A group wins over resources with its nickname. Resources that only share a nickname may run on
    /// different nodes, and then no node would answer yes.</summary>
    private static List<SlotLine> SlotsOf(string name, ClusterStatus status)
    {
        var members = status.Slots.Where(slot => SlotNames.MeansGroupOf(name, slot)).ToList();
        if (members.Count > 0)
            return members;
        var slots = status.Slots.Where(slot => SlotNames.Means(name, slot)).ToList();
        return slots.Select(slot => slot.Resource).Distinct().ToList() switch
        {
            [] => throw new ControlException(
                $"there is no resource {name}",
                EventNamesKnown.Subject(new EventFilter(null, null, name), status)?.Remedy ?? "",
                ExitCodes.Usage
            ),
            [_] => slots,
            _ when slots.TrueForAll(slot => slot.Group is not null && slot.Group == slots[0].Group) => slots,
            var several => throw new ControlException(
                $"{name} is the nickname of {Words.List(several)}",
                "name one of them, or put them into a group",
                ExitCodes.Usage
            ),
        };
    }

    private static bool HasLease(ClusterStatus status, TimeSpan age) =>
        status.Cluster.LeaseRemainingMs > age.TotalMilliseconds;

    private static async Task<(ClusterStatus Status, TimeSpan Age)> AskAsync(
        ControlClient client,
        CancellationToken cancellationToken
    )
    {
        for (var asked = 1; ; asked++)
        {
            var began = TimeProvider.System.GetTimestamp();
            var status = await client.StatusAsync(cancellationToken);
            var age = TimeProvider.System.GetElapsedTime(began);
            if (HasLease(status, age) || status.Cluster.LeaseRemainingMs <= 0 || asked == QuestionsMax)
                return (status, age);
        }
    }
}
