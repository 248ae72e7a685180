using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories.Trees;

/// <summary>Reads the names in a directory as bytes, because .NET cannot open a file whose name is not UTF-8. Names are
/// those of a <see cref="ChangeList"/>. It remembers which of them are folders, so it is for one look.</summary>
internal sealed unsafe class Tree(string directory)
{
    private readonly byte[] _root = Encoding.UTF8.GetBytes(FileFacts.RealPath(directory) + '/');
    private readonly Dictionary<string, bool> _isFolder = new(StringComparer.Ordinal);

    public static string Shown(string name) =>
        string.Concat(Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(name)).Select(c => char.IsControl(c) ? '?' : c));

    public static string Below(string folder, string name) => folder.Length == 0 ? name : $"{folder}/{name}";

    /// <summary>Ends with a zero.</summary>
    public byte[] PathOf(string name) => [.. _root, .. Encoding.Latin1.GetBytes(name), 0];

    public bool IsMountRoot => Status("").IsMountRoot;

    public TreeFile Look(string name) => ChangeCut.FoldersOf(name).All(IsFolder) ? Status(name).File : default;

    /// <summary>The ctime of the file, or else of the nearest thing above it.</summary>
    public long ChangedNear(string name) =>
        ChangeCut.FoldersOf(name).Prepend("").Append(name).Reverse().Select(Look).FirstOrDefault(IsThere).Changed;

    /// <summary>The entries of a folder, and whether each is one; none if it cannot be read.</summary>
    public List<(string Name, bool IsFolder)> Entries(string folder)
    {
        // getdents64(2)
        const int bytes = 16 * 1024,
            lengthOffset = 16,
            typeOffset = 18,
            unknown = 0,
            isFolder = 4;
        List<(string, bool)> entries = [];
        int opened,
            count;
        // A pipe that has just taken the place of the folder must not block.
        fixed (byte* path = PathOf(folder))
            opened = RawPosix.Open(path, Posix.CloseOnExec | Posix.NonBlocking, 0);
        using var descriptor = new Descriptor(opened);
        var buffer = stackalloc byte[bytes];
        while ((count = RawPosix.ReadDirectory(opened, buffer, bytes)) > 0)
        {
            for (var at = 0; at < count; at += Unsafe.ReadUnaligned<ushort>(buffer + at + lengthOffset))
            {
                var own = Encoding.Latin1.GetString(
                    MemoryMarshal.CreateReadOnlySpanFromNullTerminated(buffer + at + typeOffset + 1)
                );
                var (name, type) = (Below(folder, own), buffer[at + typeOffset]);
                if (own is not ("." or ".."))
                    entries.Add((name, type == unknown ? Status(name).File.Kind == FileKind.Folder : type == isFolder));
            }
        }
        return entries;
    }

    private static bool IsThere(TreeFile file) => file.Kind != FileKind.Missing;

    private bool IsFolder(string name) =>
        _isFolder.TryGetValue(name, out var known)
            ? known
            : _isFolder[name] = Status(name).File.Kind == FileKind.Folder;

    private (TreeFile File, bool IsMountRoot) Status(string name)
    {
        // statx(2)
        const int currentDirectory = -100,
            noFollow = 0x100,
            bytes = 256,
            attributes = 8,
            links = 16,
            mode = 28,
            size = 40,
            changed = 96;
        const uint wanted = 0x285,
            mountRoot = 0x2000;
        var answer = stackalloc byte[bytes];
        fixed (byte* path = PathOf(name))
        {
            if (RawPosix.Status(currentDirectory, path, noFollow, wanted, answer) != 0)
                return default;
        }
        var kind = (Unsafe.ReadUnaligned<ushort>(answer + mode) & 0xF000) switch
        {
            0x4000 => FileKind.Folder,
            0xA000 => FileKind.Link,
            _ => FileKind.File,
        };
        var ticks =
            DateTime.UnixEpoch.Ticks
            + (Unsafe.ReadUnaligned<long>(answer + changed) * TimeSpan.TicksPerSecond)
            + (Unsafe.ReadUnaligned<uint>(answer + changed + sizeof(long)) / TimeSpan.NanosecondsPerTick);
        return (
            new(kind, ticks, Unsafe.ReadUnaligned<long>(answer + size), Unsafe.ReadUnaligned<uint>(answer + links)),
            (Unsafe.ReadUnaligned<ulong>(answer + attributes) & mountRoot) != 0
        );
    }
}
