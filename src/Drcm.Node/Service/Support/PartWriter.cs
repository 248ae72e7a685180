using System.Formats.Tar;
using System.IO.Compression;
using Drcm.StateMachine;

namespace Drcm.Node.Service.Support;

/// <summary>One file of a report.</summary>
/// <param name="Name">Path in the folder of its node.</param>
internal sealed record ReportFile(string Name, ReadOnlyMemory<byte> Content);

/// <summary>Packs the files of one node as they travel to the node that asks: a compressed tar file, the most important
/// ones first, so that its beginning is useful too.</summary>
/// <param name="bytesMax">Limit for all files together, before they are compressed.</param>
internal sealed class PartWriter(int bytesMax) : IDisposable
{
    /// <summary>Lists what is left out, one line each.</summary>
    public const string Notes = "left-out.txt";

    /// <summary>What a file needs in the archive beside its content.</summary>
    private const int HeadBytes = 1024;

    private const int NotesMax = 40;

    private readonly MemoryStream _packed = new();
    private readonly List<string> _notes = [];
    private TarWriter? _tar;

    /// <summary>Size of the largest file that still fits.</summary>
    public int Room { get; private set; } = bytesMax - HeadBytes;

    public void Add(string name, string text) => Add(name, Encoding.UTF8.GetBytes(text));

    public void Add(string name, ReadOnlyMemory<byte> content)
    {
        if (content.Length > Room)
            LeaveOut($"{name}: no room for {Words.Size(content.Length)}");
        else
        {
            Room = Math.Max(0, Room - content.Length - HeadBytes);
            Write(name, content);
        }
    }

    public void LeaveOut(string note)
    {
        if (_notes.Count < NotesMax)
            _notes.Add(Words.Clip(note.ReplaceLineEndings(" ")));
    }

    public byte[] Finish()
    {
        if (_notes.Count > 0)
            Write(Notes, Encoding.UTF8.GetBytes(string.Concat(_notes.Select(n => n + "\n"))));
        _tar?.Dispose();
        return _packed.ToArray();
    }

    /// <summary>The files that are complete in the packed bytes, which may end anywhere.</summary>
    public static ImmutableArray<ReportFile> Unpack(byte[] packed, int bytesMax)
    {
        var files = ImmutableArray.CreateBuilder<ReportFile>();
        using var tar = new TarReader(new GZipStream(new MemoryStream(packed), CompressionMode.Decompress));
        try
        {
            // The notes are beyond the limit.
            for (
                var room = bytesMax + 16L * HeadBytes;
                tar.GetNextEntry() is { } entry && (room -= entry.Length) >= 0;

            )
            {
                var content = new byte[entry.Length];
                entry.DataStream?.ReadExactly(content);
                if (!entry.Name.Split('/').Any(word => word is "" or "." or ".."))
                    files.Add(new ReportFile(entry.Name, content));
            }
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            // The node has not sent the rest, and the report says so.
        }
        return files.ToImmutable();
    }

    public static Stream StreamOf(ReadOnlyMemory<byte> content) =>
        System.Runtime.InteropServices.MemoryMarshal.TryGetArray(content, out var bytes)
            ? new MemoryStream(bytes.Array!, bytes.Offset, bytes.Count, writable: false)
            : new MemoryStream(content.ToArray());

    public void Dispose()
    {
        _tar?.Dispose();
        _packed.Dispose();
    }

    private void Write(string name, ReadOnlyMemory<byte> content)
    {
        _tar ??= new TarWriter(new GZipStream(_packed, CompressionLevel.Fastest, leaveOpen: true));
        using var data = StreamOf(content);
        _tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = data });
    }
}
