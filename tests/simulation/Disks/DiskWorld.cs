namespace Drcm.Simulation.Disks;

/// <summary>Two hosts with a copy each, the log, and messages that arrive late or never.</summary>
internal sealed class DiskWorld
{
    private const int StoryMax = 60;

    private readonly List<Action> _messages = [];
    private readonly Queue<string> _story = [];

    public DiskWorld(SplitMix64 random, DiskRules rules)
    {
        (Random, Rules, Log) = (random, rules, new DiskLog(rules, hasWitness: true));
        Disks = [new SimulatedDisk(this, 1), new SimulatedDisk(this, 2)];
        foreach (var disk in Disks)
            disk.Kernel.Peer = disk.Peer.Kernel;
    }

    public SplitMix64 Random { get; }

    public DiskRules Rules { get; }

    public DiskLog Log { get; }

    public ImmutableArray<SimulatedDisk> Disks { get; }

    public bool HasLink { get; set; } = true;

    /// <summary>How a write was lost; empty: none was.</summary>
    public string Violation { get; set; } = "";

    public int Writes { get; set; }

    public int Promotions { get; set; }

    public IEnumerable<string> Story => _story;

    public void Send(Action message) => _messages.Add(message);

    /// <summary>One of the messages arrives.</summary>
    public void Deliver()
    {
        if (_messages.Count == 0)
            return;
        var at = Random.Below(_messages.Count);
        var message = _messages[at];
        _messages.RemoveAt(at);
        if (!Random.Chance(0.1))
            message();
    }

    public void Decide()
    {
        if (Log.Decide() is { Length: > 0 } decided)
            Tell($"log {Log.State.Version}: {decided}");
    }

    public void Tell(string what)
    {
        _story.Enqueue(what);
        if (_story.Count > StoryMax)
            _story.Dequeue();
    }
}
