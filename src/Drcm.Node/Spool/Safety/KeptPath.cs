using Drcm.Node.Host.Files;

namespace Drcm.Node.Spool.Safety;

/// <summary>A file or folder, known by inode and birth time. Whatever else gets its name is the site's.</summary>
internal sealed record KeptPath(string Path, ulong Inode, long Birth)
{
    public bool IsThere => Is(FileFacts.Of(Path, followsLink: false));

    public bool Is(FileFacts? facts) => facts is not null && (facts.Inode, facts.Birth) == (Inode, Birth);

    /// <exception cref="IOException">There is nothing with that name.</exception>
    public static KeptPath At(string path) =>
        FileFacts.Of(path, followsLink: false) is { } facts
            ? new(path, facts.Inode, facts.Birth)
            : throw new IOException($"{path} is gone");
}
