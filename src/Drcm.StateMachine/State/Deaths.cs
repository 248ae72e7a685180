using Drcm.StateMachine.Events;
using Drcm.StateMachine.State.Rules;

namespace Drcm.StateMachine.State;

/// <summary>The newest unplanned deaths of a node. A host that dies again and again gets no running resource back
/// until it has been up for <see cref="QuietTime"/>. What runs nowhere starts on it as on any other node.</summary>
/// <param name="At">Time stamps of their log entries, oldest first; at most <see cref="CountMax"/>.</param>
/// <param name="DelayFailback">Failback to the node waits. Ends with <c>node.activated</c>.</param>
public sealed record Deaths(ImmutableArray<DateTimeOffset> At, bool DelayFailback)
{
    /// <summary>Number of deaths within <see cref="Window"/> after which failback waits.</summary>
    public const int CountMax = 3;

    public static TimeSpan Window { get; } = TimeSpan.FromHours(1);

    public static TimeSpan QuietTime { get; } = TimeSpan.FromMinutes(30);

    /// <summary>The cause of the wait, as a clause without a subject.</summary>
    public static string Often { get; } = $"died {CountMax} times within an hour";

    /// <summary>The end of the wait, as a clause without a subject.</summary>
    public static string Quiet { get; } = $"has been up for {QuietTime.TotalMinutes:0} minutes";

    public bool Equals(Deaths? other) =>
        other is not null && DelayFailback == other.DelayFailback && At.SequenceEqual(other.At);

    public override int GetHashCode() => At.Length;

    /// <summary>The command with which an operator ends the wait.</summary>
    public static string EndingCommand(string node) => $"drcm node activate {ShellWords.Quoted(node)}";

    /// <summary>After a shutdown, on standby and in maintenance, somebody has meant the node to go down.</summary>
    internal static bool IsMeant(ClusterState state, NodeState node) =>
        Maintenance.Covers(state, node.Id)
        || node.Standby is StandbyKind.Shutdown or StandbyKind.Operator
        || node.IsStranded;

    /// <summary>The deaths of a node that is declared down now.</summary>
    internal static Deaths? After(ClusterState state, NodeState node, DateTimeOffset now)
    {
        if (state.Level < FeatureLevel.Third || node.Status != NodeStatus.Up || IsMeant(state, node))
            return node.Deaths;
        // A time stamp far in the future comes from a clock that was wrong.
        var recent = (node.Deaths?.At ?? []).Where(at => (now - at).Duration() <= Window);
        ImmutableArray<DateTimeOffset> all = [.. recent.TakeLast(CountMax - 1), now];
        return new Deaths(all, node.DelaysFailback || all.Length == CountMax);
    }
}
