using Drcm.Node.Host.Scripts;

namespace Drcm.Node.Spool.Storage;

/// <summary>Why a process group was started.</summary>
internal enum GroupWork
{
    /// <summary>A job beside the resource: a missed line of a crontab.</summary>
    Job,

    /// <summary>A push of a directory. It lasts through a restart of the resource, but not beyond its ownership.</summary>
    Push,

    Start,

    Watch,

    Stop,
}

/// <param name="IsHome">The process group, or the control group around it, still had processes after a successful start
/// or watch: the application lives there.</param>
internal sealed record StartedGroup(ProcessGroup Group, GroupWork Work, bool IsHome = false)
{
    /// <summary>It is no action on the resource.</summary>
    public bool IsBeside => Work is GroupWork.Job or GroupWork.Push;
}
