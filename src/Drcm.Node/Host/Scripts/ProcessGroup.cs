namespace Drcm.Node.Host.Scripts;

/// <summary>The session and process group of one script run. ID and start time together stay unique when the kernel
/// reuses numbers.</summary>
/// <param name="Id">Process, group and session id of its leader.</param>
/// <param name="StartTime">Start of the leader in clock ticks since boot, field 22 of its stat file.</param>
internal sealed record ProcessGroup(int Id, long StartTime);
