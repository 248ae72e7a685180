namespace Drcm.Node.Resources.Mounts;

/// <summary>A line of the kernel's table of mounts.</summary>
/// <param name="Id">Unique among the present mounts.</param>
/// <param name="Device">Major and minor number: <c>8:17</c>. For btrfs, and for file systems without a disk, these
/// numbers belong to no device.</param>
internal sealed record MountEntry(string Id, string Device, string Point, string Type, string Source)
{
    public const string Table = "/proc/self/mountinfo";

    /// <summary>Fields of proc_pid_mountinfo(5): the mount point is the fifth, type and source follow the lone
    /// dash.</summary>
    /// <returns>Null: the line is not valid, or it is an autofs directory. The file system that autofs mounts there has
    /// its own line.</returns>
    public static MountEntry? Read(string line)
    {
        var fields = line.Split(' ');
        var dash = Array.IndexOf(fields, "-");
        return dash < 6 || fields.Length < dash + 3 || fields[dash + 1] == "autofs"
            ? null
            : new MountEntry(fields[0], fields[2], Unescape(fields[4]), fields[dash + 1], Unescape(fields[dash + 2]));
    }

    /// <summary>Empty if the table cannot be read.</summary>
    public static IEnumerable<MountEntry> All() =>
        BestEffort.Read(() => File.ReadAllLines(Table), []).Select(Read).OfType<MountEntry>();

    /// <summary>The mount in effect on a directory: the newest one, which stands last. Null: none is seen.</summary>
    public static MountEntry? At(string directory) => At(directory, [.. All()]);

    /// <param name="mounts">The whole table.</param>
    public static MountEntry? At(string directory, IReadOnlyCollection<MountEntry> mounts)
    {
        var point = KernelPath.Of(directory, mounts);
        return mounts.LastOrDefault(m => m.Point == point);
    }

    /// <summary>The mount points at and below a directory.</summary>
    /// <param name="directory">Without symbolic links.</param>
    public static IEnumerable<string> Within(string directory) =>
        All()
            .Select(m => m.Point)
            .Where(p => p == directory || p.StartsWith(directory + '/', StringComparison.Ordinal));

    public bool IsNetwork => Type is "nfs" or "nfs4" or "cifs" or "smb3";

    /// <summary>Whether an access to the file system may wait for another host or program.</summary>
    public bool MayHang =>
        IsNetwork || Type is "ceph" or "9p" or "lustre" or "afs" || Type.StartsWith("fuse", StringComparison.Ordinal);

    /// <summary>Whether a network mount has this source. CIFS sources are written with one, two or no leading slashes,
    /// and their case does not matter.</summary>
    public bool IsFrom(string source) =>
        Source
            .Trim('/')
            .Equals(
                source.Trim('/'),
                Type is "cifs" or "smb3" ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal
            );

    /// <summary>The kernel writes blank, tab, newline and backslash as three octal digits.</summary>
    private static string Unescape(string field)
    {
        if (!field.Contains('\\', StringComparison.Ordinal))
            return field;
        var text = new StringBuilder(field.Length);
        for (var i = 0; i < field.Length; i++)
        {
            var isEscape = field[i] == '\\' && i + 3 < field.Length;
            text.Append(
                isEscape
                    ? (char)(((field[i + 1] - '0') << 6) | ((field[i + 2] - '0') << 3) | (field[i + 3] - '0'))
                    : field[i]
            );
            if (isEscape)
                i += 3;
        }
        return text.ToString();
    }
}
