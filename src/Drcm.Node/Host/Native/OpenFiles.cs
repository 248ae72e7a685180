namespace Drcm.Node.Host.Native;

/// <summary>Finds processes by the files that they have open, in <c>/proc</c> alone: nothing here touches the files,
/// which may be on a dead server.</summary>
internal static class OpenFiles
{
    private const string Processes = "/proc";

    /// <summary>A process with a file open in the directory or below it, as <c>postgres (pid 123)</c>; null: none is
    /// seen.</summary>
    public static string? Below(string directory)
    {
        var inside = directory.TrimEnd('/') + "/";
        return Find(process =>
            HasOwnMounts(process) && Links(process, "fd").Any(path => path.StartsWith(inside, StringComparison.Ordinal))
        );
    }

    /// <summary>A process with a file open on the mount, which need not be attached to any directory any
    /// more.</summary>
    /// <param name="mountId">The first field of <c>/proc/self/mountinfo</c>.</param>
    public static string? On(string mountId)
    {
        var line = $"mnt_id:\t{mountId}";
        return Find(process => Entries(process, "fdinfo").Any(file => Lines(file).Contains(line)));
    }

    /// <summary>The process that has opened a port on this host.</summary>
    /// <param name="protocol"><c>udp</c> or <c>tcp</c>.</param>
    public static string? OnPort(string protocol, int port)
    {
        // sl local_address rem_address st tx_queue:rx_queue tr:tm->when retrnsmt uid timeout inode
        const int fieldsMin = 10;
        var local = string.Create(CultureInfo.InvariantCulture, $":{port:X4}");
        var sockets = new[] { protocol, $"{protocol}6" }
            .SelectMany(table => Lines($"{Processes}/net/{table}"))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields.Length >= fieldsMin && fields[1].EndsWith(local, StringComparison.Ordinal))
            .Select(fields => $"socket:[{fields[9]}]")
            .ToHashSet(StringComparer.Ordinal);
        return sockets.Count == 0 ? null : Find(process => Links(process, "fd").Any(sockets.Contains));
    }

    /// <summary>The oldest of the processes. Its workers, and a program that it is just starting, have the same files
    /// open, and may have lower numbers.</summary>
    private static string? Find(Func<string, bool> matches)
    {
        var found = ProcessStat
            .All()
            .Where(p => matches($"{Processes}/{p.Id}"))
            .OrderBy(p => p.StartTime)
            .Take(1)
            .ToArray();
        return found is [var oldest]
            ? $"{Lines($"{Processes}/{oldest.Id}/comm").FirstOrDefault("a process")} (pid {oldest.Id})"
            : null;
    }

    /// <summary>Whether the process sees the same mounts as this one. In a container, the same path is another
    /// directory.</summary>
    private static bool HasOwnMounts(string process) =>
        Link(Path.Combine(process, "ns/mnt")) == Link($"{Processes}/self/ns/mnt");

    private static IEnumerable<string> Links(string process, string directory) =>
        Entries(process, directory).Select(Link).OfType<string>();

    /// <summary>A process that ends during this check, or belongs to another user, counts as having no open
    /// files.</summary>
    private static string[] Entries(string process, string directory) =>
        BestEffort.Read(() => Directory.GetFileSystemEntries(Path.Combine(process, directory)), []);

    private static string? Link(string path) => BestEffort.Read(() => new FileInfo(path).LinkTarget, null);

    private static string[] Lines(string path) => BestEffort.Read(() => File.ReadAllLines(path), []);
}
