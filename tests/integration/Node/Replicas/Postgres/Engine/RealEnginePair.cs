using Drcm.Node.Replicas.Postgres;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Roles;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.StateMachine;
using Drcm.StateMachine.Replicas.Databases.Agent;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Engine;

/// <summary>Two <see cref="PostgresEngine"/>s, each with a real server.</summary>
internal sealed class RealEnginePair : IEnginePair
{
    private readonly Dictionary<NodeId, RealNode> _nodes = [];
    private int _tables;

    public static async Task<IEnginePair> MakeAsync(params NodeId[] names)
    {
        var pair = new RealEnginePair();
        foreach (var name in names)
            pair.Add(name, await TestDatabase.MakeAsync());
        return pair;
    }

    public ReplicaFacts Observe(NodeId node) => _nodes[node].Engine.Observe();

    public Task DoAsync(NodeId node, Step step) =>
        _nodes[node].Engine.DoAsync(step, TestContext.Current.CancellationToken);

    public Task WriteAsync(NodeId node) => _nodes[node].Database.AskAsync($"create table t{++_tables} ()");

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.Values)
        {
            await node.Session.DisposeAsync();
            await node.Database.DisposeAsync();
        }
    }

    private void Add(NodeId name, TestDatabase database)
    {
        var context = new ReplicaContext(
            "shop",
            database.Files,
            new ReplicaStateFile(database.Beside("copy"), name),
            other => _nodes[other].Database.Address,
            TimeSpan.FromSeconds(3),
            TestContext.Current.SendDiagnosticMessage
        )
        {
            Self = name,
        };
        var (session, hold, work) = (new LocalSession(database.Files), new MaintenanceHold(), new WorkState(() => { }));
        var engine = new PostgresEngine(context, session, hold, new ServerUpkeep(context, hold), work);
        _nodes.Add(name, new RealNode(database, session, engine));
    }

    private sealed record RealNode(TestDatabase Database, LocalSession Session, PostgresEngine Engine);
}
