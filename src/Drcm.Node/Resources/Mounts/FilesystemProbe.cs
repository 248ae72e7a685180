using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Mounts;

/// <summary>Checks whether the file system is mounted. Reads only the kernel's table, because a stat on a stale network
/// mount could hang.</summary>
internal static class FilesystemProbe
{
    internal static ProbeResult Of(FilesystemDefinition resource)
    {
        string[] lines;
        try
        {
            lines = File.ReadAllLines(MountEntry.Table);
        }
        catch (IOException e)
        {
            return new ProbeResult(ProbeState.Unknown, $"{MountEntry.Table}: {e.Message}");
        }
        return Of(resource, lines);
    }

    /// <summary>The newest mount on the target is the one in effect, and the last one in the table.</summary>
    internal static ProbeResult Of(FilesystemDefinition resource, IReadOnlyList<string> mountTable)
    {
        var target = resource.Target;
        if (MountEntry.At(target, [.. mountTable.Select(MountEntry.Read).OfType<MountEntry>()]) is not { } mount)
            return new ProbeResult(ProbeState.Absent, $"{target} is not mounted");
        return mount.IsNetwork && !mount.IsFrom(resource.Source)
            ? new ProbeResult(
                ProbeState.Unknown,
                $"{target} is mounted from {mount.Source}, not from {resource.Source}"
            )
            : new ProbeResult(ProbeState.Active, $"{target} is mounted");
    }
}
