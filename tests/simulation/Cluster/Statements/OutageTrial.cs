using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.History;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Measures for how long the clients of each address, service, application, database and group get no answer
/// after a fault, and compares that with the outages that <c>drcm audit</c> reports. Their sum may be off by D plus
/// the interval at which addresses are monitored.</summary>
internal sealed class OutageTrial(World world, StatusChecks checks)
{
    /// <summary>Clients write at random. A database that acknowledges nothing for longer does not answer.</summary>
    private static readonly TimeSpan WriteGapMax = TimeSpan.FromMilliseconds(500);

    private readonly ClusterState _first = world.Truth;

    private enum Answer
    {
        Given,

        /// <summary>The history may count this time or not: commits wait for a replica, or a program runs on a host
        /// that the cluster cannot see, or has ended unnoticed.</summary>
        Doubtful,
        Missing,
    }

    /// <summary>The step follows the fault at once, and lasts until the cluster has recovered.</summary>
    public static void Run(World world, WorldHost host, FaultStep step)
    {
        if (world.Statements is { } checks)
            new OutageTrial(world, checks).Run(step.Duration);
    }

    private void Run(TimeSpan duration)
    {
        var (log, place) = (world.Log, world.Log.Count);
        var clients = Clients();
        world.HasWallClocks = true;
        for (var time = TimeSpan.Zero; time < duration; time += World.Step)
        {
            // Daemons date the end of a lease by their wall clock, which they have in no other run.
            foreach (var each in world.Hosts.Values)
                each.Core?.SetClock(each.Clock, DateTimeOffset.UnixEpoch + world.Now);
            world.RunFor(World.Step);
            var answers = _first.Slots.Keys.ToDictionary(slot => slot, AnswerOf);
            foreach (var client in clients)
                client.Note(answers);
        }
        // The history of a new generation begins with a gap.
        if (world.Log != log || log.Leader is not { } leader)
            return;
        var tables = new AuditTables(_first.Definition);
        var trail = AuditTrail.Resume(_first, new OpenRows(), tables);
        for (; place < log.Count; place++)
            trail.Apply(log[place].Index, new Term(1), log[place].Batch, tables);
        var (outages, status) = (new Outages(tables, AuditSpan.All), checks.StatusOf(world.Hosts[leader]));
        var tolerance = world.InForce.Timing.DeadAfter + world.InForce.Nodes[0].CheckIntervals[ResourceKind.Ip];
        foreach (var client in clients)
        {
            var reported = checks.Rules.Outages(outages, client.Subject);
            var said = TimeSpan.FromTicks(reported.Sum(o => o.Length(status.At).Ticks));
            checks.Expect(
                said >= client.Least - tolerance && said <= client.Most + tolerance,
                "outage",
                status,
                $"{client.Subject} was down for {Words.Seconds(client.Least)} to {Words.Seconds(client.Most)}, "
                    + $"not {Words.Seconds(said)}"
            );
        }
    }

    /// <summary>One for each slot that answers and each group, if all that it needs has started.</summary>
    private Client[] Clients()
    {
        var own = _first
            .Slots.Keys.Where(slot => slot.Resource.Kind == ResourceKind.Ip || ClientNeeds.Answers(slot.Resource.Kind))
            .Select(slot => new ClientNeed($"{slot}", slot, IsCopy: false));
        return
        [
            .. own.Concat(ClientNeeds.Of(_first.Definition))
                .GroupBy(need => need.Subject, StringComparer.Ordinal)
                .Where(needs => ClientNeeds.IsGroup(needs.Key) || needs.Intersect(own).Any())
                .Where(needs => needs.All(need => _first.Slots[need.Slot].Phase == SlotPhase.Started))
                .Select(needs => new Client(needs.Key, [.. needs])),
        ];
    }

    private Answer AnswerOf(SlotId slot)
    {
        var (id, owner) = (slot.Resource, world.Truth.Slots[slot].Owner);
        if (id.Kind.IsDatabase())
        {
            return world.Database!.UnansweredAt == world.Now ? Answer.Missing
                : world.Now - world.Database.Rows.NewestAt > WriteGapMax ? Answer.Doubtful
                : Answer.Given;
        }
        if (
            world.Truth.Slots[slot] is { Phase: SlotPhase.Started, IsInRepair: false }
            && world.Hosts[owner!.Value].Machine.HasVanished(id)
        )
            return Answer.Doubtful;
        // What runs on other nodes may belong to other slots of the resource.
        var isAlone = !Topology.Of(_first.Definition!).SlotsOf(id).Skip(1).Any();
        WorldHost[] serving =
        [
            .. world.Hosts.Values.Where(h =>
                (isAlone || h.Id == owner || h.Id == slot.Home) && checks.Facts.Serves(h.Id, id)
            ),
        ];
        return serving.Length == 0 ? Answer.Missing
            : id.Kind == ResourceKind.Ip || serving.Any(h => h.Id == owner && world.Log.IsConnected(h)) ? Answer.Given
            : Answer.Doubtful;
    }

    private sealed record Client(string Subject, ClientNeed[] Needs)
    {
        public TimeSpan Least { get; private set; }

        public TimeSpan Most { get; private set; }

        /// <summary>Of a resource that runs on several nodes, a client needs only one slot.</summary>
        public void Note(Dictionary<SlotId, Answer> answers)
        {
            if (Needs.Any(need => !need.IsCopy && answers[need.Slot] == Answer.Missing))
                Least += World.Step;
            if (Needs.Any(need => answers[need.Slot] != Answer.Given))
                Most += World.Step;
        }
    }
}
