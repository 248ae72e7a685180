namespace Drcm.StateMachine.Events;

public enum StandbyKind
{
    /// <summary>The node takes slots.</summary>
    None,

    /// <summary>An operator has put the node on standby; lasts until <c>node.activated</c>.</summary>
    Operator,

    /// <summary>The daemon is shutting down; ends with its next <c>node.started</c>.</summary>
    Shutdown,

    /// <summary>The node has trouble of its own, as with a full disk; ends when it has had none for a while, or with
    /// its next <c>node.started</c>.</summary>
    Trouble,
}

internal static class StandbyKinds
{
    public static string Word(this StandbyKind kind) => kind.ToString().ToLowerInvariant();
}
