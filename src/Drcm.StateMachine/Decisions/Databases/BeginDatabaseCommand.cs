using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Takeovers;

namespace Drcm.StateMachine.Decisions.Databases;

/// <summary><c>drcm postgres init</c>: a new database begins with the promotion of the node that has the data. All
/// others copy it from there. drcm never chooses the data itself.</summary>
internal static class BeginDatabaseCommand
{
    public static void Run(Plan plan, BeginDatabase command)
    {
        if (WhyNot(plan, command) is { } refusal)
        {
            plan.Refuse(refusal);
            return;
        }
        FailureCounts.BeginDatabase(plan, NameOf(command.Database));
        // Until the node restarts PostgreSQL, others may receive more of the same WAL.
        var from = new WalEnd(command.Timeline, long.MaxValue);
        var row = (DatabaseDefinition)Topology.Of(plan.State.Definition!).Resources[NameOf(command.Database)];
        var list = ChooseList.First(row.IsStrict);
        plan.EmitAndAnswer(
            new DatabasePromoted(command.Database, LogIndex.None, command.Node, command.Copy, from, list),
            $"an operator began {NameOf(command.Database)} with the data of {command.Node}; the other nodes copy it"
        );
    }

    /// <summary>The node with the data has given up. When it reads this, it starts its server as before.</summary>
    public static void Withdraw(Plan plan, DatabaseState database)
    {
        var node = database.Last.Node;
        var why = plan.State.Nodes.GetValueOrDefault(node)?.Unfit.GetValueOrDefault(database.FullName)?.Why;
        plan.Emit(
            new DatabaseWithdrawn(database.Name, database.Last.At),
            $"{database.FullName} did not get a primary on {node}, so the nodes put everything "
                + $"back{(why is null ? "" : $": {why}")}"
        );
    }

    /// <summary>Why a database without a record does not run.</summary>
    public static string Missing(string database)
    {
        var init = NameOf(database).Kind.Command($"init {ShellWords.Quoted(database)}");
        return $"{NameOf(database)} has not begun: run '{init}' on the node that has the data";
    }

    private static Refusal? WhyNot(Plan plan, BeginDatabase command)
    {
        var (state, name) = (plan.State, NameOf(command.Database));
        if (state.Level < FeatureLevel.Third)
            return Upgrade.NeedsAll;
        if (state.Databases.GetValueOrDefault(command.Database) is { } begun)
            return new Refusal(
                RefusalCode.Unchanged,
                $"{name} has begun already, and its newest primary is on {begun.Last.Node}"
            );
        var topology = state.Definition is null ? null : Topology.Of(state.Definition);
        if (topology?.SlotsOf(name).Select(s => topology.Slots[s]).ToArray() is not { Length: > 0 } slots)
        {
            return new Refusal(
                RefusalCode.NotFound,
                $"{name} is not configured: add it to [{KindLayout.Of(name.Kind).Section}] and to the lists of its "
                    + "nodes, then run 'drcm config apply FILE'"
            );
        }
        if (StopDatabase.WhyRefused(state, slots[0].Id) is { } stopped)
            return new Refusal(RefusalCode.NotYet, stopped);
        return slots.Any(s => s.Lists(topology.Definition, command.Node))
            ? null
            : new Refusal(
                RefusalCode.CannotRun,
                $"{command.Node} is not listed for {name}: add it there in cm.cfg, then run 'drcm config apply FILE'"
            );
    }

    private static ResourceId NameOf(string database) => ResourceKinds.Database(database);
}
