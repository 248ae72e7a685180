using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Files;

/// <summary>What the kernel knows about a file, whatever its name is.</summary>
/// <param name="Device">Number of its file system, until the next boot.</param>
/// <param name="Birth">Nanoseconds since 1970; 0: the file system does not store it. A new file often gets the inode of
/// a deleted one.</param>
internal sealed partial record FileFacts(uint User, ulong Device, ulong Inode, long Birth)
{
    private const int CurrentDirectory = -100;
    private const int NoFollow = 0x100;
    private const int PathBytesMax = 4096;

    /// <summary>It is no directory, link, pipe, socket or device.</summary>
    public bool IsRegular { get; private init; }

    /// <returns>Null: there is no such file.</returns>
    public static unsafe FileFacts? Of(string path, bool followsLink = true)
    {
        // statx(2)
        const int bytes = 256,
            user = 20,
            mode = 28,
            inode = 32,
            birth = 80,
            device = 136;
        const uint wanted = 0xfff,
            hasBirth = 0x800,
            kinds = 0xf000,
            regular = 0x8000;
        var answer = stackalloc byte[bytes];
        fixed (byte* name = Encoding.UTF8.GetBytes(path + '\0'))
        {
            if (RawPosix.Status(CurrentDirectory, name, followsLink ? 0 : NoFollow, wanted, answer) != 0)
                return null;
        }
        var born =
            (Unsafe.ReadUnaligned<uint>(answer) & hasBirth) == 0
                ? 0
                : (Unsafe.ReadUnaligned<long>(answer + birth) * 1_000_000_000)
                    + Unsafe.ReadUnaligned<uint>(answer + birth + sizeof(long));
        return new FileFacts(
            Unsafe.ReadUnaligned<uint>(answer + user),
            Unsafe.ReadUnaligned<ulong>(answer + device),
            Unsafe.ReadUnaligned<ulong>(answer + inode),
            born
        )
        {
            IsRegular = (Unsafe.ReadUnaligned<ushort>(answer + mode) & kinds) == regular,
        };
    }

    /// <summary>The path without symbolic links; that of a missing file stays as it is.</summary>
    public static unsafe string RealPath(string path)
    {
        var real = stackalloc byte[PathBytesMax];
        return Resolve(path, real) == 0 ? path : Marshal.PtrToStringUTF8((nint)real)!;
    }

    /// <summary>Like <see cref="RealPath"/>, but also for a missing file, and through links to one.</summary>
    /// <param name="links">How many more links are followed, so that a loop ends.</param>
    public static string PlaceOf(string path, int links = 40)
    {
        if (Path.GetDirectoryName(path) is not { Length: > 0 } parent)
            return path;
        var folder = PlaceOf(parent, links);
        var place = Path.Combine(folder, Path.GetFileName(path));
        return links > 0 && new FileInfo(place).LinkTarget is { } target
            ? PlaceOf(Path.GetFullPath(target, Path.GetFullPath(folder)), links - 1)
            : place;
    }

    public bool IsSameAs(FileFacts? other) => Device == other?.Device && Inode == other.Inode;

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial nint Resolve(string path, byte* real);
}
