namespace Drcm.Node.Resources.Mounts;

/// <summary>Paths as the kernel has them in its table of mounts and in <c>/proc</c>: without symbolic links, <c>..</c>
/// and needless slashes.</summary>
internal static class KernelPath
{
    /// <summary>As many as the kernel follows.</summary>
    private const int LinksMax = 40;

    /// <summary>Never accesses a mount point, because the server of a network mount may be dead. Below a network mount,
    /// the path stays as written.</summary>
    public static string Of(string path, IReadOnlyCollection<MountEntry> mounts)
    {
        if (!path.StartsWith('/'))
            return path;
        var (done, links) = ("", 0);
        var rest = new Stack<string>(path.Split('/').Reverse());
        while (rest.TryPop(out var name))
        {
            if (name is "" or ".")
                continue;
            if (name == "..")
            {
                done = done[..Math.Max(0, done.LastIndexOf('/'))];
                continue;
            }
            var next = $"{done}/{name}";
            var mount = mounts.LastOrDefault(m => m.Point == next);
            if (mount is { MayHang: true })
                return string.Join('/', rest.Where(n => n.Length > 0).Prepend(next));
            if (
                mount is not null
                || links == LinksMax
                || BestEffort.Read(() => new FileInfo(next).LinkTarget, null) is not { } target
            )
            {
                done = next;
                continue;
            }
            links++;
            if (target.StartsWith('/'))
                done = "";
            foreach (var part in target.Split('/').Reverse())
                rest.Push(part);
        }
        return done.Length == 0 ? "/" : done;
    }
}
