namespace Drcm.Simulation.Cluster;

/// <summary>One broken variant, and the run that reveals it.</summary>
/// <param name="Rules">All rules with one of them switched off. If another rule would also prevent the fault, it is off
/// as well (<see cref="Behind"/>).</param>
/// <param name="Seed">Tried first, because it is known to show the fault.</param>
internal sealed record ClusterBreak(WorldRules Rules, ulong Seed = 1)
{
    /// <summary>File name of a story that was written for this fault; null: random faults reveal it.</summary>
    public string? Story { get; init; }

    /// <summary>The kind of the random stories.</summary>
    public ClusterOptions Random { get; init; } = new();

    /// <summary>The other rules that are off. With only these off, the same story must cause no violation.</summary>
    public WorldRules Behind { get; init; } = WorldRules.All;

    /// <exception cref="InvalidOperationException">No such story.</exception>
    public static ClusterStory StoryOf(string name)
    {
        using var stream = typeof(ClusterBreak).Assembly.GetManifestResourceStream($"stories/{name}.txt")
            ?? throw new InvalidOperationException($"there is no story {name} beside {nameof(ClusterBreak)}");
        using var reader = new StreamReader(stream);
        return ClusterStory.Parse(reader.ReadToEnd());
    }
}
