using Drcm.Node.Host.Native;
using Drcm.Node.Replicas.Drbd;
using Drcm.Node.Resources.Mounts;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Service.Drbd;

/// <summary>Finds out whether a disk may be overwritten: nothing uses it, and nothing is on it.</summary>
internal static class EmptyDisk
{
    private const int SectorBytes = 512;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(8);

    /// <returns>Why it may not, with the remedy; null: it may.</returns>
    public static async Task<string?> WhyNotAsync(
        string path,
        DrbdPrograms programs,
        CancellationToken cancellationToken
    )
    {
        if (BlockDevice.NameOf(path) is not { } name)
            return $"{path} is not a disk";
        if (WhyUsed(path, name) is { } used)
            return used;
        var found = await programs.RunAsync(
            ["wipefs", "--no-act", "--noheadings", "--output", "TYPE", path],
            Limit,
            cancellationToken
        );
        if (!found.Succeeded)
            return $"{path} cannot be read: {found.Summary}";
        var signatures = found
            .Output.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Distinct()
            .ToArray();
        return signatures.Length == 0
            ? null
            : $"{path} has data ({string.Join(", ", signatures)}); if nobody needs it, run wipefs --all "
                + $"{ShellWords.Quoted(path)} there";
    }

    /// <summary>Bytes; 0: unknown.</summary>
    public static long SizeOf(string path) =>
        BlockDevice.NameOf(path) is { } name
        && long.TryParse(
            BestEffort.Read(() => File.ReadAllText($"/sys/class/block/{name}/size"), ""),
            CultureInfo.InvariantCulture,
            out var sectors
        )
            ? sectors * SectorBytes
            : 0;

    private static string? WhyUsed(string path, string name)
    {
        var place = $"/sys/class/block/{name}";
        if (MountEntry.All().FirstOrDefault(m => BlockDevice.NameOf(m) == name) is { } mount)
            return $"{path} is mounted on {mount.Point}";
        var users = BestEffort.Read(() => Directory.GetFileSystemEntries($"{place}/holders"), []);
        if (users.Length > 0)
            return $"{path} is part of {string.Join(", ", users.Select(Path.GetFileName))} (LVM, RAID or encryption)";
        if (
            BestEffort
                .Read(() => Directory.GetDirectories(place), [])
                .FirstOrDefault(d => File.Exists($"{d}/partition")) is
            { } part
        )
            return $"{path} has partitions; name one of them, for example /dev/{Path.GetFileName(part)}";
        return IsOpen(path) ? $"{path} is in use: swap, or another program" : null;
    }

    /// <summary>The kernel lets a disk be opened exclusively only if nothing in it uses the disk.</summary>
    private static unsafe bool IsOpen(string path)
    {
        const int exclusively = 0x80000 | 0x80;
        fixed (byte* name = Encoding.UTF8.GetBytes(path + '\0'))
        {
            var descriptor = RawPosix.Open(name, exclusively, 0);
            if (descriptor >= 0)
                Posix.Close(descriptor);
            return descriptor < 0;
        }
    }
}
