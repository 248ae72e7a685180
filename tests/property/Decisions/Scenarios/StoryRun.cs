using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Replicas.Drbd;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Property.Tests.Decisions.Scenarios;

/// <summary>Plays a story and writes down what happened: events with reasons, refusals, and the slots and nodes that
/// changed.</summary>
internal sealed class StoryRun
{
    private readonly StringBuilder _out = new();
    private ClusterState _shown = ClusterState.Empty;
    private int _logShown;
    private int _stepsShown;

    public ModelCluster Cluster { get; } = new();

    /// <summary>What each node remembers of its looks at DRBD.</summary>
    public Dictionary<NodeId, DiskWatch> DiskWatches { get; } = [];

    /// <summary>Events are left out. Only the changes that they cause are written.</summary>
    public bool IsQuiet { get; set; }

    public string Play(Story story)
    {
        var outputs = new List<string>();
        foreach (var input in story.Inputs)
        {
            IsQuiet = false;
            foreach (var line in input)
                Verbs.Run(this, line);
            var block = Block();
            outputs.Add(outputs.Count == 0 && input.Any(SetsTheStage) ? "" : block);
        }
        return story.Render(outputs);
    }

    public void Tell(Decision decision)
    {
        WriteEvents();
        WriteLogSteps();
        foreach (var refusal in decision.Refusals)
            Write($"refused: {refusal.Sentence}");
    }

    public void Write(string line) => _out.Append(line).Append('\n');

    public void WriteEvents()
    {
        for (; _logShown < Cluster.Log.Count; _logShown++)
        {
            var (_, _, applied) = Cluster.Log[_logShown];
            Assert.Empty(StateInvariants.Check(applied.State));
            if (IsQuiet)
                continue;
            foreach (var entry in applied.Events)
            {
                Write($"event {EventText.Of(entry.Event.Event)}  ({entry.Event.Reason})");
                if (!entry.IsEffective)
                    Write($"  no effect: {entry.WhyNot}");
            }
        }
    }

    public void WriteLogSteps()
    {
        for (; _stepsShown < Cluster.LogSteps.Count; _stepsShown++)
        {
            var step = Cluster.LogSteps[_stepsShown];
            if (!IsQuiet)
                Write($"log {step.Kind.ToString().ToLowerInvariant()} {step.Node}  ({step.Reason})");
        }
    }

    public NodeId Node(string name)
    {
        var id = new NodeId(name);
        Assert.True(
            Cluster.State.Definition is null || Cluster.State.Nodes.ContainsKey(id) || Cluster.Hosts.ContainsKey(id),
            $"no node {name}"
        );
        return id;
    }

    public SlotId Slot(string text)
    {
        Assert.True(SlotId.TryParse(text, out var slot), $"no slot {text}");
        return slot;
    }

    public static string Text(string name)
    {
        var own = Path.Combine(Story.Folder(), "configs", $"{name}.cfg");
        var path = File.Exists(own) ? own : Path.Combine(Story.Folder(), "..", "config", $"{name}.cfg");
        return File.ReadAllText(path);
    }

    public static string Definition(string name)
    {
        var definition = CmConfigReader.Read(Text(name)).Definition;
        Assert.NotNull(definition);
        return CanonicalText.Render(definition);
    }

    /// <summary>The start of the cluster is the same in most stories, and one story shows it. So the first block of a
    /// story may hide its results.</summary>
    private static bool SetsTheStage(string line) => line.StartsWith("quietly ", StringComparison.Ordinal);

    private string Block()
    {
        WriteEvents();
        WriteLogSteps();
        if (!_shown.Voters.IsEmpty && !_shown.Voters.SetEquals(Cluster.State.Voters))
            Write($"voters {string.Join(' ', Cluster.State.Voters)}");
        if (StateText.Of(_shown) != StateText.Of(Cluster.State))
            Write(StateText.Of(Cluster.State));
        foreach (var node in Cluster.State.Nodes.Values)
        {
            var line = StateText.Of(node);
            if (!_shown.Nodes.TryGetValue(node.Id, out var before) || StateText.Of(before) != line)
                Write(line);
        }
        foreach (var slot in Cluster.State.Slots.Values)
        {
            var line = StateText.Of(slot);
            if (!_shown.Slots.TryGetValue(slot.Id, out var before) || StateText.Of(before) != line)
                Write(line);
        }
        foreach (var gone in _shown.Slots.Keys.Where(s => !Cluster.State.Slots.ContainsKey(s)))
            Write($"slot {gone} is gone");
        foreach (var gone in _shown.Nodes.Keys.Where(n => !Cluster.State.Nodes.ContainsKey(n)))
            Write($"node {gone} is gone");
        _shown = Cluster.State;
        if (_out.Length == 0)
            Write("nothing");
        var block = _out.ToString();
        _out.Clear();
        return block;
    }
}
