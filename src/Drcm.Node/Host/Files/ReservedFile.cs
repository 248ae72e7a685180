using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Files;

/// <summary>A small file that can be replaced on a full disk, as safely as by <see cref="DurableFile"/>. New content
/// overwrites the blocks of a spare file, and the two then exchange their names. One writer at a time.</summary>
internal sealed partial class ReservedFile(string path)
{
    public const string SpareSuffix = ".spare";

    /// <summary>AT_FDCWD.</summary>
    private const int WorkingDirectory = -100;

    /// <summary>RENAME_EXCHANGE.</summary>
    private const uint Exchange = 2;

    private readonly string _spare = path + SpareSuffix;
    private readonly string _directory = Path.GetDirectoryName(path)!;

    /// <summary>The names are on the disk. Until then, a power cut could make the spare the file again.</summary>
    private bool _areNamesFlushed;

    /// <summary>Makes the spare if it is missing, and if the disk has room.</summary>
    public void Reserve()
    {
        if (new FileInfo(_spare) is not { Exists: true, Length: > 0 })
            _ = BestEffort.Do(() => WriteSpare("\n"u8));
    }

    /// <exception cref="IOException">Not stored.</exception>
    public void Replace(ReadOnlySpan<byte> content)
    {
        if (!_areNamesFlushed)
            DurableFile.FlushDirectory(_directory);
        WriteSpare(content);
        _areNamesFlushed = false;
        // Some file systems cannot exchange names.
        if (!File.Exists(path) || Rename(WorkingDirectory, _spare, WorkingDirectory, path, Exchange) != 0)
            File.Move(_spare, path, overwrite: true);
        DurableFile.FlushDirectory(_directory);
        _areNamesFlushed = true;
        Reserve();
    }

    private void WriteSpare(ReadOnlySpan<byte> content)
    {
        if (new FileInfo(_spare).LinkTarget is not null)
            File.Delete(_spare);
        DurableFile.FlushIfNew(_directory);
        using var file = new FileStream(
            _spare,
            new FileStreamOptions
            {
                Mode = FileMode.OpenOrCreate,
                Access = FileAccess.Write,
                BufferSize = 0,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            }
        );
        file.Write(content);
        file.SetLength(content.Length);
        file.Flush(flushToDisk: true);
    }

    [LibraryImport("libc", EntryPoint = "renameat2", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Rename(int fromDirectory, string from, int toDirectory, string to, uint flags);
}
