using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Mounts;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Tells systemd to unmount the disks of a database only after PostgreSQL has stopped, when the host shuts
/// down. Otherwise systemd may unmount a disk with <c>nofail</c> while PostgreSQL still runs.</summary>
/// <remarks>It starts a unit for each mount, which does nothing but set that order. The units are not enabled, because
/// the next boot must not wait for a missing disk.</remarks>
/// <param name="ownUnit">The systemd unit in which this daemon runs; empty: none.</param>
/// <param name="run">Runs a command. Does not throw if it fails.</param>
internal sealed class MountOrder(DatabaseFiles files, string ownUnit, Func<ImmutableArray<string>, Task> run)
{
    private readonly HashSet<string> _ordered = [];

    /// <summary>Orders the mounts of data, WAL and tablespaces that are new since the last call.</summary>
    public async Task FollowAsync()
    {
        if (ownUnit != ShutdownOrder.PackagedUnit)
            return;
        string[] folders =
        [
            .. TablespaceLink
                .In(files.Data)
                .Select(link => link.Location)
                .Concat([files.Data, Path.Combine(files.Data, "base"), files.Wal])
                .Select(folder => FileFacts.RealPath(folder) + '/'),
        ];
        foreach (var point in MountEntry.All().Select(mount => mount.Point))
        {
            if (folders.Any(folder => folder.StartsWith(point + '/', StringComparison.Ordinal)) && _ordered.Add(point))
                await run(["systemctl", "start", "--no-block", $"drcm-postgres-disk@{Escaped(point)}.service"]);
        }
    }

    /// <summary>The name of a mount's unit without its ending, as <c>systemd-escape --path</c> prints it.</summary>
    private static string Escaped(string point) =>
        string.Concat(
            Encoding
                .UTF8.GetBytes(point.TrimStart('/'))
                .Select(
                    (b, at) =>
                        b == '/' ? "-"
                        : char.IsAsciiLetterOrDigit((char)b) || (char)b is ':' or '_' || (b == '.' && at > 0)
                            ? $"{(char)b}"
                        : $"\\x{b:x2}"
                )
        );
}
