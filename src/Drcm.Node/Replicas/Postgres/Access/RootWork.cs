using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>File operations that root does for PostgreSQL's Unix account, in folders that the account cannot write. The
/// account can put a symbolic link into any path that it controls. So each operation goes through an open descriptor of
/// the folder, and ownership is checked there.</summary>
internal static class RootWork
{
    /// <summary>The most symbolic links to follow, as in the kernel.</summary>
    private const int LinksMax = 40;

    /// <summary>Runs a rename or deletion after checking that the entry belongs to the account. The race is harmless:
    /// anyone who could swap the entry after the check could also rename it without root.</summary>
    /// <param name="work">Receives a path that leads through the open folder.</param>
    /// <exception cref="IOException">The entry belongs to somebody else, or the work has failed.</exception>
    public static void WithOwned(this Account owner, string path, Action<string> work) =>
        ThroughOpenFolder(FileFacts.RealPath(Path.GetDirectoryName(path)!), path, open =>
        {
            var facts = FileFacts.Of(open, followsLink: false) ?? throw new IOException($"{path} is gone");
            if (facts.User != owner.User)
                throw new IOException(NotOwned(path, owner));
            work(open);
        });

    /// <summary>Runs work that creates an entry at a path, or changes its owner. Only root's own links may lead there.
    /// Missing parent folders are created, and belong to root.</summary>
    /// <param name="work">Receives a path that leads through the open folder.</param>
    /// <exception cref="IOException">A link of another account leads there, or the work has failed.</exception>
    public static void At(string path, Action<string> work)
    {
        var real = ResolveTrustedLinks(path, LinksMax);
        var folder = Path.GetDirectoryName(real)!;
        if (!Directory.Exists(folder))
            At(folder, open => Directory.CreateDirectory(open));
        ThroughOpenFolder(folder, real, work);
    }

    public static string NotOwned(string path, Account owner) =>
        $"{path} does not belong to {owner.Name}, so drcm leaves it alone; correct the link that leads there, "
        + "or change its owner";

    private static void ThroughOpenFolder(string folder, string path, Action<string> work) =>
        OpenFolder.Use("/", folder, open => work(open[Path.GetFileName(path)]));

    private static string ResolveTrustedLinks(string path, int linksLeft)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(path) is not { } parent)
            return path;
        var folder = ResolveTrustedLinks(parent, linksLeft);
        var entry = Path.Combine(folder, Path.GetFileName(path));
        if (new FileInfo(entry).LinkTarget is not { } target)
            return entry;
        var linkOwner = FileFacts.Of(entry, followsLink: false)?.User;
        var isTrusted = linkOwner == 0 || linkOwner == Posix.EffectiveUser();
        return linksLeft > 0 && isTrusted
            ? ResolveTrustedLinks(Path.GetFullPath(target, folder), linksLeft - 1)
            : throw new IOException(
                $"{entry} is a link that root has not made, so drcm changes nothing in {target} as root; "
                    + "give that folder to the account of PostgreSQL, or correct the link"
            );
    }
}
