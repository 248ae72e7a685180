using System.Buffers;
using System.Security.Cryptography;

namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Location and requirements of the auth key (docs/installing.md).</summary>
public static class AuthKeyRules
{
    private const string UsualConfig = "/etc/drcm/cm.cfg";

    /// <summary>Length in bytes of a key that <c>drcm auth init</c> creates, the same as in the original.</summary>
    public const int KeyLength = 2048;

    /// <summary>Smallest accepted key in bytes: a 256-bit secret.</summary>
    public const int KeyLengthMin = 32;

    /// <summary>Largest accepted key in bytes. A larger file is probably not a key.</summary>
    public const int KeyLengthMax = 1024 * 1024;

    public const UnixFileMode FileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public const UnixFileMode DirectoryMode = FileMode | UnixFileMode.UserExecute;

    private static readonly SearchValues<byte> TextBytes = SearchValues.Create([
        .. Enumerable.Range(' ', '~' - ' ' + 1).Select(c => (byte)c),
        (byte)'\t',
        (byte)'\r',
        (byte)'\n',
    ]);

    private const UnixFileMode OthersMayWrite = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    /// <summary>The configuration file whose directory has the key to use. A draft elsewhere, or a file named by
    /// CFGFILE, has no key beside it and uses the key of this host.</summary>
    /// <param name="exists">True if a file exists at a path.</param>
    public static string KeyedBy(string configPath, Func<string, bool> exists) =>
        !exists(KeyPathOf(configPath)) && exists(KeyPathOf(UsualConfig)) ? UsualConfig : configPath;

    /// <summary><c>.auth</c> beside the configuration file.</summary>
    public static string DirectoryOf(string configPath) => configPath[..(configPath.LastIndexOf('/') + 1)] + ".auth";

    public static string KeyPathOf(string configPath) => $"{DirectoryOf(configPath)}/authkey";

    /// <summary>Recommends a copy, because a node with a key of its own would be shut out of the cluster.</summary>
    public const string MissingRemedy =
        "copy it from another node: scp -rp NODE:/etc/drcm/.auth /etc/drcm/; for the first node of a new cluster, "
        + "drcm auth init creates one";

    /// <summary>The new key of a rotation: accepted, but not sent yet.</summary>
    public static string NextPathOf(string configPath) => $"{KeyPathOf(configPath)}.next";

    /// <summary>The former key of a rotation: still accepted, but no longer sent.</summary>
    public static string PreviousPathOf(string configPath) => $"{KeyPathOf(configPath)}.previous";

    /// <summary>Keep-alive keys known to hosts that a recovered cluster continued without. They serve only to refuse
    /// those hosts.</summary>
    public static string LostPathOf(string configPath) => $"{KeyPathOf(configPath)}.lost";

    /// <summary>SHA-1 of the key in hex, for tools of the original.</summary>
    public static string HashPathOf(string configPath) => $"{KeyPathOf(configPath)}.sha1";

    /// <summary>The files that drcm writes. All others in their directory are the administrator's.</summary>
    public static ImmutableArray<string> AllPathsOf(string configPath) =>
        [
            KeyPathOf(configPath),
            NextPathOf(configPath),
            PreviousPathOf(configPath),
            LostPathOf(configPath),
            HashPathOf(configPath),
        ];

    /// <summary>Faults of a key file. Any error among them forbids its use. Whoever can read the key can act as a node.
    /// Utilities that run for users other than root need that, so it is the administrator's decision, and a cluster
    /// does not stay down for it. Whoever can write the key decides which hosts are nodes.</summary>
    public static ImmutableArray<Diagnostic> Check(string path, UnixFileMode mode, long length)
    {
        var faults = ImmutableArray.CreateBuilder<Diagnostic>();
        if (IsWritableByOthers(mode))
            faults.Add(
                Diagnostic.Error(
                    default,
                    $"{path} has mode {Octal(mode)}: others may replace the key",
                    $"chmod 600 {path}"
                )
            );
        else if (mode.HasFlag(UnixFileMode.OtherRead))
            faults.Add(
                Diagnostic.Warning(
                    default,
                    $"{path} has mode {Octal(mode)}: every user of this host can act as a node of the cluster",
                    $"chmod 600 {path}; for one who runs utilities: chgrp GROUP {path}, chmod 640 {path}"
                )
            );
        else if (mode.HasFlag(UnixFileMode.GroupRead))
            faults.Add(
                Diagnostic.Warning(
                    default,
                    $"{path} has mode {Octal(mode)}: its group can act as a node of the cluster",
                    $"make sure that its only members are users of the utilities, or chmod 600 {path}"
                )
            );
        if (length is < KeyLengthMin or > KeyLengthMax)
            faults.Add(
                Diagnostic.Error(
                    default,
                    $"{path} has {length} bytes, which is no key",
                    "make one on one node with drcm auth init and copy it to all"
                )
            );
        else if (length != KeyLength)
            faults.Add(
                Diagnostic.Warning(
                    default,
                    $"{path} has {length} bytes, not {KeyLength}",
                    "make sure that all nodes have the same file"
                )
            );
        return faults.ToImmutable();
    }

    /// <summary>Faults of the directory that holds the key. Its read permissions do not matter, because the file has
    /// its own.</summary>
    public static ImmutableArray<Diagnostic> CheckDirectory(string path, UnixFileMode mode) =>
        IsWritableByOthers(mode)
            ?
            [
                Diagnostic.Error(
                    default,
                    $"{path} has mode {Octal(mode)}: others may replace the key",
                    $"chmod 700 {path}"
                ),
            ]
            : [];

    /// <summary>Length of <see cref="OldHashOf"/>.</summary>
    public const int OldHashChars = 40;

    /// <summary>SHA-1 of a key in hex, as <c>sha1sum | cut -b1-40</c> writes it. Tools of the original compare it; it
    /// protects nothing.</summary>
    public static string OldHashOf(ReadOnlySpan<byte> key)
    {
#pragma warning disable CA5350 // the format is the original's
        Span<byte> hash = stackalloc byte[SHA1.HashSizeInBytes];
        SHA1.HashData(key, hash);
#pragma warning restore CA5350
        return Convert.ToHexStringLower(hash);
    }

    /// <summary>Warns if the hash does not match the key beside it. Then one of the two was replaced, perhaps on this
    /// node alone.</summary>
    /// <returns>Null if the hash matches.</returns>
    public static Diagnostic? CheckHash(string keyPath, ReadOnlySpan<byte> key, string hash) =>
        hash.Split((char[])[' ', '\n', '\r', '\t'], StringSplitOptions.RemoveEmptyEntries) is [var word, ..]
        && word.Equals(OldHashOf(key), StringComparison.OrdinalIgnoreCase)
            ? null
            : Diagnostic.Warning(
                default,
                $"{keyPath}.sha1 is not the SHA-1 of {keyPath}",
                $"see that all nodes have the same key (drcm auth show), then sha1sum {keyPath} | cut "
                    + $"-b1-40 > {keyPath}.sha1"
            );

    /// <summary>Warns about a key that was typed, and that a text editor or a transfer in text mode has changed: for
    /// the daemon, it differs from the key of the other nodes.</summary>
    /// <returns>Null if the key is binary, or text without a byte-order mark and without carriage returns.</returns>
    public static Diagnostic? CheckText(string keyPath, ReadOnlySpan<byte> key)
    {
        var isWide = key is [0xFF, 0xFE, _, 0, _, 0, _, 0, ..] or [0xFE, 0xFF, 0, _, 0, _, 0, _, ..];
        var text = key is [0xEF, 0xBB, 0xBF, .. var rest] ? rest : key;
        var isMarked = isWide || text.Length < key.Length;
        if (!isWide && (text.ContainsAnyExcept(TextBytes) || !(isMarked || text.Contains((byte)'\r'))))
            return null;
        return Diagnostic.Warning(
            default,
            $"{keyPath} is text with {(isMarked ? "a byte-order mark" : "line ends of Windows")}; without that, "
                + "the file would be another key",
            $"make sure that all nodes have the same file: scp -p {keyPath} NODE:{keyPath}"
        );
    }

    /// <summary>True if the group or others may write there. Keys, sockets and promises in such a place are
    /// refused.</summary>
    public static bool IsWritableByOthers(UnixFileMode mode) => (mode & OthersMayWrite) != UnixFileMode.None;

    /// <summary>A mode in the octal form that <c>chmod</c> accepts.</summary>
    public static string Octal(UnixFileMode mode) => Convert.ToString((int)mode, 8).PadLeft(4, '0');
}
