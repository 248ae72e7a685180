namespace Drcm.StateMachine.Replicas.Databases.Agent;

/// <summary>This node's server of a database cannot do what is asked. The message has the remedy, if drcm knows
/// one. The engine says by the properties what kind of failure it is.</summary>
public class ReplicaException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The error in the server's own log; null: the message is all that is known.</summary>
    public string? Logged { get; set; }

    /// <summary>Sessions wait for a lock that only more WAL or a promotion would release.</summary>
    public bool IsCatalogLocked { get; init; }

    /// <summary>The server has no free connection; this is not about its disk. It counts as working.</summary>
    public virtual bool IsFull => false;

    /// <summary>drcm's role may not log in, or the database accepts no sessions. A read-only replica cannot change
    /// that.</summary>
    public virtual bool IsLockedOut => false;

    /// <summary>A file that the server needs is gone, such as its shared memory after <c>RemoveIPC</c> of systemd. Only
    /// a start recreates it.</summary>
    public virtual bool IsOfLostFile => false;

    /// <summary>The file with the server's rules of access is wrong.</summary>
    public virtual bool IsOfAccessRules => false;
}
