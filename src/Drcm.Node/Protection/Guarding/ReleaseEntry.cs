using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;

namespace Drcm.Node.Protection.Guarding;

/// <summary>How the guard releases one exclusive resource without the daemon.</summary>
/// <param name="Resource">For the guard's log; also identifies the same entry in two tables.</param>
/// <param name="Groups">Process groups in which starts and monitors are still running, or have left processes.</param>
internal sealed record ReleaseEntry(ResourceId Resource, ImmutableArray<ProcessGroup> Groups)
{
    /// <summary>The address to remove from <see cref="Interfaces"/>, 4 or 16 bytes; empty: none.</summary>
    public ImmutableArray<byte> Address { get; init; } = [];

    /// <summary>Interfaces from which the address is removed. An equal address on another interface belongs to the
    /// host. Empty: all interfaces but lo.</summary>
    public ImmutableArray<string> Interfaces { get; init; } = [];

    /// <summary>The same interfaces by the kernel's numbers, because their names may have changed since the address was
    /// added.</summary>
    public ImmutableArray<uint> Links { get; init; } = [];

    /// <summary>Files to be removed.</summary>
    public ImmutableArray<string> Files { get; init; } = [];

    /// <summary>The stop script, ready to be started; null: there is none, or the guard's own steps are
    /// enough.</summary>
    public LaunchPlan? Script { get; init; }

    /// <summary>Time limit of the script. After that, its process group is killed.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>How long after the end of the lease the resource may still be here, if <c>self_fence</c> is on. After
    /// that, the host is reset. Zero: no limit.</summary>
    public TimeSpan Limit { get; init; }

    /// <summary>How long after the end of the lease the resources that have to stop before this one may need for
    /// that.</summary>
    public TimeSpan UsersTime { get; init; }
}
