extern alias simulation;

using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Replicas.Databases.Agent;
using simulation::Drcm.Simulation.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Engine;

/// <summary>Two engines of the simulation, in a world without faults.</summary>
internal sealed class SimulatedEnginePair : IEnginePair
{
    private const int TurnsMax = 200;

    private readonly Dictionary<NodeId, Data> _nodes = [];
    private readonly Timelines _timelines = new();

    public SimulatedEnginePair(params NodeId[] names)
    {
        foreach (var name in names)
            _nodes.Add(name, new Data(this, name));
    }

    public ReplicaFacts Observe(NodeId node) => _nodes[node].Engine.Observe();

    public Task DoAsync(NodeId node, Step step)
    {
        for (var turn = 0; !_nodes[node].Engine.Advance(step); turn++)
        {
            Assert.True(turn < TurnsMax, $"{step} does not end");
            foreach (var data in _nodes.Values)
            {
                data.EndPromotion();
                data.Server.Flush();
                data.Receive();
            }
        }
        return step.Failure is { } failure ? Task.FromException(failure) : Task.CompletedTask;
    }

    public Task WriteAsync(NodeId node)
    {
        _nodes[node].Server.Write();
        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private sealed class Data : SimulatedData
    {
        private readonly SimulatedEnginePair _pair;

        public Data(SimulatedEnginePair pair, NodeId name)
            : base(name, new(1), pair._timelines, DatabaseRules.All) =>
            (_pair, Engine) = (pair, new SimulatedEngine(this, new WorkState(() => { })));

        public SimulatedEngine Engine { get; }

        public override TimeSpan Now => TimeSpan.Zero;

        public override SimulatedData Of(NodeId node) => _pair._nodes[node];

        public override ReplicaReport[] Reports() => [];

        public override void Say(string what) => TestContext.Current.SendDiagnosticMessage(what);

        protected override void BecomePrimary(Promote? order) => Server.BecomePrimary(order!.List);

        protected override void Deleted(string wal) => Say($"{Node} deletes {wal}");
    }
}
