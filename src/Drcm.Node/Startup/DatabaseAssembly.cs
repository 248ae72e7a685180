using Drcm.Node.Loop;
using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Spool.Identity;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Protocol;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>Connects the copies of replicated databases with the log and with the other nodes.</summary>
internal static class DatabaseAssembly
{
    /// <summary>A loop that has ended answers no question.</summary>
    private static readonly TimeSpan LoopPatience = TimeSpan.FromSeconds(1);

    public static CopySites Sites(NodeIdentity identity, KeyRing keys, NodeLoop loop, CommandForwarder commands, ILogger logger) => new(
        identity.Id, identity.Local.SpoolDir, keys, () => loop.State.Definition ?? identity.Definition, text => logger.LogWarning("{Text}", text))
    {
        IsCopied = name => loop.State.Databases.TryGetValue(name, out var database) && database.Last.Node != identity.Id
            && !Maintenance.Covers(loop.State, new ResourceId(ResourceKind.Postgres, name), identity.Id),
        MayGiveUp = name => loop.State is { Level: >= FeatureLevel.Fourth } state
            && (!state.Databases.TryGetValue(name, out var database) || (database.MayBeWithdrawn && database.Last.Node == identity.Id)),
        HeardCopies = name => HeardCopiesAsync(loop, name),
        Deleted = (name, folder) => Tell(commands, identity.Id, ControlProtocol.PostgresDeleted, name, folder),
        SetAside = (name, why) => Tell(commands, identity.Id, ControlProtocol.PostgresSetAside, name, why),
    };

    /// <summary>Asks for an event. Without a leader, only the node's log has it.</summary>
    private static void Tell(CommandForwarder commands, NodeId self, string command, string database, string text) =>
        _ = commands.RunAsync(
            $"node:{self}",
            new ControlRequest(ControlProtocol.Version, command, Name: database, Node: self.Value, Words: [text]),
            CancellationToken.None);

    private static async Task<CopyReport[]> HeardCopiesAsync(NodeLoop loop, string name)
    {
        try
        {
            var reports = await loop.AskAsync((core, now) => core.Seen(now).Reports).WaitAsync(LoopPatience);
            return [.. reports.Values.SelectMany(heard => heard.Report.Databases).Where(copy => copy.Database == name)];
        }
        catch (TimeoutException)
        {
            return [];
        }
    }
}
