using Drcm.Node.Host.Scripts;

namespace Drcm.Node.Spool.Storage;

/// <summary>Why a process group was started.</summary>
internal enum GroupWork
{
    /// <summary>A job beside the resource: a push, a missed line of a crontab.</summary>
    Job,

    Start,

    Watch,

    Stop,
}

/// <param name="IsHome">The process group, or the control group around it, still had processes after a successful start
/// or watch: the application lives there.</param>
internal sealed record StartedGroup(ProcessGroup Group, GroupWork Work, bool IsHome = false);
