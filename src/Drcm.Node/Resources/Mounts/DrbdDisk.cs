using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Mounts;

/// <summary>The disk of a DRBD resource on this host.</summary>
internal static class DrbdDisk
{
    private const string Links = "/dev/drbd/by-res/";

    /// <summary>Path of the device; null: the source is no DRBD resource, or this host does not have it.</summary>
    public static string? PathOf(string source) =>
        // The link of udev has the number of the volume if the resource file has it.
        DiskSource.ResourceOf(source)
            is { } resource
            ? Array.Find([$"{Links}{resource}/0", $"{Links}{resource}"], File.Exists)
            : null;
}
