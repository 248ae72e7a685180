namespace Drcm.StateMachine.Configuration.Model.Fencing;

/// <summary>What is known of a fence agent from its metadata. For an agent without metadata, only the convention
/// applies.</summary>
/// <param name="Reach">What a successful <c>off</c> takes from a node.</param>
/// <param name="Actions">The actions that the metadata names; if empty, the agent is assumed to know all.</param>
/// <param name="Defaults">Default values of its parameters, by name with underscores.</param>
public sealed record AgentFacts(
    FenceReach Reach,
    ImmutableSortedSet<string> Actions,
    ImmutableSortedDictionary<string, string> Defaults
)
{
    /// <summary>Longest time that any agent gets for <c>off</c> or <c>reboot</c>: an agent that hangs delays the
    /// fencing of every other node.</summary>
    public static TimeSpan ActionMax { get; } = TimeSpan.FromMinutes(30);

    /// <summary>Longest time that any agent gets for <c>status</c> or <c>monitor</c>.</summary>
    public static TimeSpan LookMax { get; } = TimeSpan.FromMinutes(2);

    /// <summary>Commands that an agent sends its device in one call, each with a <c>shell_timeout</c>.</summary>
    private const int CommandsPerCall = 4;

    /// <summary>Time until an interpreter has loaded its modules.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(3);

    /// <summary>ClusterLabs' agents that leave a host running. The list is needed when an agent cannot print its
    /// metadata.</summary>
    private static readonly ImmutableSortedSet<string> KnownForStorage = ImmutableSortedSet.Create(
        StringComparer.Ordinal,
        "fence_brocade",
        "fence_cisco_mds",
        "fence_ifmib",
        "fence_mpath",
        "fence_sanbox2",
        "fence_scsi"
    );

    /// <summary>Agents whose success stops no resource, whatever actions they name: they move OpenStack's instances,
    /// change firewall rules, or only look whether the host answers.</summary>
    private static readonly ImmutableSortedSet<string> KnownForNothing = ImmutableSortedSet.Create(
        StringComparer.Ordinal,
        "fence_aws_vpc_net",
        "fence_compute",
        "fence_crosslink",
        "fence_dummy",
        "fence_evacuate",
        "fence_heuristics_ping"
    );

    /// <summary>Facts about an agent without metadata.</summary>
    public static AgentFacts Undeclared(string agent) =>
        new(
            ReachOf(agent, FenceReach.Power),
            ImmutableSortedSet<string>.Empty,
            ImmutableSortedDictionary<string, string>.Empty
        );

    /// <param name="agent">Name or path.</param>
    /// <param name="declared">What the agent's metadata declares.</param>
    public static FenceReach ReachOf(string agent, FenceReach declared)
    {
        var name = agent[(agent.LastIndexOf('/') + 1)..];
        return KnownForNothing.Contains(name) ? FenceReach.Nothing
            : KnownForStorage.Contains(name) ? FenceReach.Storage
            : declared;
    }

    /// <summary>The agent itself waits until the device reports the new state. ClusterLabs' library gives each such
    /// agent a <c>power_timeout</c>.</summary>
    public bool VerifiesItself => Defaults.ContainsKey("power_timeout");

    public bool Knows(string action) => Actions.IsEmpty || Actions.Contains(action);

    /// <summary>Time limit for <c>off</c> or <c>reboot</c>: the longest time that the agent itself waits, according to
    /// the node's options or the agent's defaults. So the agent can end with a message of its own. At most
    /// <see cref="ActionMax"/>.</summary>
    public TimeSpan ActionLimit(FenceDefinition fence)
    {
        // The agent has no timeouts, or waits for the device without a limit.
        if (
            fence.Option("disable_timeout") is "1" or "true" or "yes" or "on"
            || Seconds(fence, "power_timeout", 20) <= 0
        )
            return ActionMax;
        var change = VerifiesItself
            ? VerifiedChange(fence)
            : Seconds(fence, "power_wait", 0) + (2 * Seconds(fence, "power_timeout", 20));
        var changes = fence.Reboots ? 1 + Math.Max(1, Seconds(fence, "retry_on", 1)) : 1;
        return Within(
            ActionMax,
            Session(fence) + (changes * change) + Seconds(fence, "timeout", 0) + Seconds(fence, "operation_timeout", 0)
        );
    }

    /// <summary>Time limit for <c>status</c> or <c>monitor</c>. At most <see cref="LookMax"/>.</summary>
    public TimeSpan LookLimit(FenceDefinition fence) => Within(LookMax, Session(fence) + Seconds(fence, "timeout", 0));

    private double Session(FenceDefinition fence) =>
        StartTime.TotalSeconds + Seconds(fence, "login_timeout", 5) + StatusRound(fence);

    /// <summary>ClusterLabs' library gives the command for each outlet a <c>power_timeout</c>. Then the same number
    /// limits the rounds of questions for the new state, not the seconds.</summary>
    private double VerifiedChange(FenceDefinition fence)
    {
        var timeout = Seconds(fence, "power_timeout", 20);
        var rounds = timeout * (StatusRound(fence) + Seconds(fence, "stonith_status_sleep", 1));
        return (Outlets(fence) * (Seconds(fence, "power_wait", 0) + timeout)) + rounds;
    }

    /// <summary>One question for the state of each outlet.</summary>
    private double StatusRound(FenceDefinition fence)
    {
        var commands = CommandsPerCall * Seconds(fence, "shell_timeout", 3);
        return Outlets(fence) * Math.Max(commands, Seconds(fence, "apitimeout", 0));
    }

    /// <summary>A host with two power supplies has two outlets.</summary>
    private int Outlets(FenceDefinition fence)
    {
        var separator = fence.Option("plug_separator") ?? Defaults.GetValueOrDefault("plug_separator") ?? ",";
        return (fence.Option("port") ?? fence.Option("plug") ?? "").Split(separator).Length;
    }

    private static TimeSpan Within(TimeSpan max, double seconds) =>
        seconds < max.TotalSeconds ? TimeSpan.FromSeconds(seconds) : max;

    /// <param name="usual">Default in ClusterLabs' library.</param>
    private double Seconds(FenceDefinition fence, string parameter, double usual) =>
        IsNumber(fence.Option(parameter), out var own) || IsNumber(Defaults.GetValueOrDefault(parameter), out own)
            ? own
            : usual;

    private static bool IsNumber(string? text, out double number) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out number)
        && number < int.MaxValue;
}
