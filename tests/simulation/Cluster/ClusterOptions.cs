using Drcm.Simulation.Cluster.Directories;
using Drcm.Simulation.Cluster.Drbd;
using Drcm.Simulation.Cluster.Postgres;
using Drcm.Simulation.Cluster.Roles;
using Drcm.Simulation.Cluster.SeveralSites;
using Drcm.Simulation.Cluster.Statements;

namespace Drcm.Simulation.Cluster;

/// <summary>Options of the command line.</summary>
internal sealed record ClusterOptions
{
    public ulong First { get; init; }

    public ulong Last { get; init; }

    /// <summary>Null: the seed determines the number of nodes.</summary>
    public int? Nodes { get; init; }

    /// <summary>Virtual time for which faults are injected.</summary>
    public TimeSpan Faulty { get; init; } = TimeSpan.FromSeconds(30);

    public int Parallel { get; init; } = Environment.ProcessorCount;

    public bool Json { get; init; }

    /// <summary>Prints one line for each violation, and does not stop at the first one.</summary>
    public bool IsBrief { get; init; }

    public bool KeepsGoing => IsBrief;

    public string? Break { get; init; }

    public WorldRules Rules { get; init; } = WorldRules.WithWords;

    /// <summary>The cluster is a pair, and either node may continue alone.</summary>
    public bool IsPair { get; init; }

    /// <summary>The cluster is a pair with nothing but addresses, and with <c>boot_alone</c>.</summary>
    public bool BootsAlone { get; init; }

    /// <summary>Every node begins with an earlier release, and is upgraded while faults are injected.</summary>
    public bool IsUpgraded { get; init; }

    /// <summary>A majority is lost for good, the rest is recovered, and the lost hosts return.</summary>
    public bool IsRecovered { get; init; }

    /// <summary>The cluster has a replicated database, clients that write to it, and an operator who works on it by
    /// hand.</summary>
    public bool HasDatabase { get; init; }

    /// <summary>The cluster has a DRBD resource, and a program that writes to it.</summary>
    public bool HasDisk { get; init; }

    /// <summary>The cluster has a replicated directory, and a program that writes to it.</summary>
    public bool HasDirectory { get; init; }

    /// <summary>The cluster has two sites and a witness, with delay between them.</summary>
    public bool HasSites { get; init; }

    /// <summary>An address and a crontab follow a role that another program elects.</summary>
    public bool HasRole { get; init; }

    /// <summary>One fault lasts, and then hosts fail together, in place of the many short faults.</summary>
    public bool IsLasting { get; init; }

    /// <summary>Operators move resources while something is wrong, in place of the many short faults.</summary>
    public bool IsPlanned { get; init; }

    /// <summary>The disks of the spools are slow, pause and give errors, between fewer of the other faults.</summary>
    public bool HasSickDisks { get; init; }

    /// <summary>The first release has neither databases nor disks. A recovery is not mixed with an upgrade.</summary>
    public ClusterStory StoryOf(ulong seed)
    {
        var story = FaultsOf(seed);
        if (IsPlanned)
            return PlannedWork.Of(story);
        if (IsLasting)
            return LastingStories.Of(story, HasSickDisks);
        var isFromPrevious = IsUpgraded && !story.LosesMajority && (HasDatabase || HasDisk || seed % 2 == 1);
        story = isFromPrevious ? story.FromPreviousRelease() : story;
        return HasSickDisks ? SickDisks.Among(story) : story;
    }

    private ClusterStory FaultsOf(ulong seed) =>
        HasSites ? SiteStories.Of(seed, this)
        : HasRole ? WorldRole.Among(ClusterStory.Of(seed, Nodes, Faulty))
        : HasDirectory ? DirectoryCluster.StoryOf(seed, this)
        : HasDisk ? DiskStories.Of(seed, this)
        : HasDatabase ? DatabaseStories.Of(seed, this)
        : IsRecovered ? ClusterStory.OfLostMajority(seed, Nodes)
        : BootsAlone ? Balancers(ClusterStory.Of(seed, Nodes, Faulty, isPair: true))
        : ClusterStory.Of(seed, Nodes, Faulty, IsPair, IsUpgraded);

    /// <summary>Changed rows would be of other kinds than addresses.</summary>
    private static ClusterStory Balancers(ClusterStory story) =>
        story with
        {
            Shape = ClusterStory.Balancers,
            Steps = [.. story.Steps.Select(s => s.Verb is "edit" or "change-row" ? s with { Verb = "reboot" } : s)],
        };

    public bool MustSettle => Break is null;

    /// <summary>Further options for the command that repeats one seed.</summary>
    public string Again =>
        $"{(HasDatabase ? " --databases" : "")}{(HasDisk ? " --disks" : "")}{(IsPair ? " --pair" : "")}"
        + $"{(IsUpgraded ? " --upgraded" : "")}{(IsRecovered ? " --recovered" : "")}"
        + $"{(HasDirectory ? " --directories" : "")}{(IsLasting ? " --lasting" : "")}"
        + $"{(HasRole ? " --roles" : "")}{(HasSickDisks ? " --sick-disks" : "")}"
        + $"{(BootsAlone ? " --boot-alone" : "")}"
        + $"{(IsPlanned ? " --planned" : "")}{(HasSites ? " --sites" : "")}{(Nodes is { } n ? $" --nodes {n}" : "")}"
        + $"{(Faulty == new ClusterOptions().Faulty ? "" : $" --minutes {Faulty.TotalMinutes}")}"
        + $"{(Break is null ? "" : $" --break {Break}")}";
}
