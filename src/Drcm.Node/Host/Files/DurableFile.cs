using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Files;

/// <summary>Replaces small files so that after a power cut either the old or the new content is there, complete. Writes
/// a temporary file, flushes it, renames it, and flushes the directory.</summary>
internal static partial class DurableFile
{
    /// <param name="prepare">Receives the path of the new file before it is renamed; null: only its owner may read the
    /// file.</param>
    /// <exception cref="IOException">Not stored; the old content is still in place.</exception>
    public static void Replace(string path, ReadOnlySpan<byte> content, Action<string>? prepare = null)
    {
        var temporary = path + PlacedFiles.Unfinished;
        // An interrupted write may have left a temporary file that another process has open.
        File.Delete(temporary);
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = 0,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        using (var file = new FileStream(temporary, options))
        {
            file.Write(content);
            file.Flush(flushToDisk: true);
        }
        prepare?.Invoke(temporary);
        File.Move(temporary, path, overwrite: true);
        FlushDirectory(Path.GetDirectoryName(path)!);
    }

    public static void FlushDirectory(string directory)
    {
        const int readOnly = 0;
        // Without O_DIRECTORY: its number on x64 is that of O_DIRECT on arm64.
        using var opened = Posix.Open(directory, readOnly | Posix.CloseOnExec, 0);
        if (opened.IsInvalid || FSync(opened) != 0)
            throw new IOException($"cannot flush the directory {directory}: errno {Marshal.GetLastPInvokeError()}");
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int FSync(Descriptor file);
}
