namespace Drcm.StateMachine.Configuration.Model;

/// <summary>A source of a file system that names a DRBD resource instead of its device: <c>drbd:r0</c>. Only then does
/// drcm decide which host is primary (docs/drbd.md).</summary>
public static class DiskSource
{
    /// <summary>The option with which nfs.sh ends other processes on such a disk, so that it can move.</summary>
    public const string KillUsers = "--kill-users";

    private const string Prefix = "drbd:";

    /// <summary>The name of the resource; null: the source names none.</summary>
    public static string? ResourceOf(string source)
    {
        ArgumentNullException.ThrowIfNull(source);
        return source.StartsWith(Prefix, StringComparison.Ordinal) ? source[Prefix.Length..] : null;
    }

    /// <summary>The source that names the resource. Nodes report under this name that they cannot use their
    /// copy.</summary>
    public static string NameOf(string resource) => Prefix + resource;
}
