using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Directories;
using Drcm.StateMachine.State;

namespace Drcm.Node.Replicas.Directories.Sending;

internal enum PushKind
{
    /// <summary>The row's interval, its delay or cron asks for it.</summary>
    Scheduled,

    /// <summary>An operator asks for it. Nothing waits for its time.</summary>
    Manual,

    DryRun,

    /// <summary>A planned move follows, but the resource still runs.</summary>
    Early,

    /// <summary>The resource has stopped.</summary>
    Last,
}

/// <summary>One push of one directory to one node.</summary>
/// <param name="Follows">The resource with which rsync ends.</param>
/// <param name="Token">The fencing token under which this node owns the directory.</param>
/// <param name="Epoch">Changes whenever the other node may have lost files.</param>
/// <param name="Limit">Time for all of it.</param>
internal sealed record PushOrder(
    CopyPlace Place,
    ResourceId Follows,
    LogIndex Token,
    NodeId To,
    LogIndex Epoch,
    RsyncJob Job,
    TimeSpan Limit
)
{
    public PushKind Kind { get; init; }

    /// <summary>Replaces changes that only the other node has; they are set aside.</summary>
    public bool IsOverwriting { get; init; }

    /// <summary>A failback waits for it.</summary>
    public bool IsAwaited { get; init; }

    /// <summary>The receiver has no files.</summary>
    public bool FindsEmpty { get; init; }

    /// <summary>Null for a list.</summary>
    public ReplicationDefinition? Row { get; init; }

    /// <summary>Null for a row.</summary>
    public ScriptCaller? Script { get; init; }

    /// <summary>Zero: each scheduled push scans.</summary>
    public TimeSpan Delay => Row?.Delay ?? TimeSpan.Zero;
}

/// <summary>The script for which the daemon runs rsync.</summary>
/// <param name="User">Its account.</param>
/// <param name="Environment">Its variables, as <c>NAME=value</c>.</param>
/// <param name="Revision">Changes with each edit of its list.</param>
internal sealed record ScriptCaller(NodePair Pair, string User, ImmutableArray<string> Environment, string Revision);
