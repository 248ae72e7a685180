namespace Drcm.Node.Host.Files;

/// <summary>Replaces small files so that after a power cut either the old or the new content is there, complete. Writes
/// a temporary file, flushes it, renames it, and flushes the directory. Both programs compile this file.</summary>
internal static class DurableFile
{
    /// <param name="prepare">Receives the path of the new file before it is renamed; null: only its owner may read the
    /// file.</param>
    /// <exception cref="IOException">Not stored; the old content is still in place.</exception>
    public static void Replace(string path, ReadOnlySpan<byte> content, Action<string>? prepare = null)
    {
        var temporary = path + PlacedFiles.Unfinished;
        // An interrupted write may have left a temporary file that another process has open.
        File.Delete(temporary);
        FlushIfNew(Path.GetDirectoryName(path)!);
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

    /// <summary>Deletes a file, if it exists, so that no power cut brings it back.</summary>
    /// <exception cref="IOException">The file may still be there.</exception>
    public static void Delete(string path)
    {
        if (!Path.Exists(path))
            return;
        File.Delete(path);
        FlushDirectory(Path.GetDirectoryName(path)!);
    }

    /// <summary>Flushes a file that was written in its place, and its name where the directory allows that.</summary>
    /// <exception cref="IOException">The content is not stored.</exception>
    public static void Flush(string path)
    {
        using (var file = File.OpenHandle(path, share: FileShare.ReadWrite))
            RandomAccess.FlushToDisk(file);
        WherePossible(() => FlushDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!));
    }

    public static void FlushDirectory(string directory) => OpenFolder.Use(directory, directory, open => open.Flush());

    /// <summary>An empty directory may have just been made. This flushes its name, and that of each parent which
    /// contains nothing else.</summary>
    public static void FlushIfNew(string directory) =>
        WherePossible(() =>
        {
            var made = new DirectoryInfo(directory);
            for (var own = 0; made.Parent is { } parent && !made.EnumerateFileSystemInfos().Skip(own).Any(); own = 1)
            {
                FlushDirectory(parent.FullName);
                made = parent;
            }
        });

    private static void WherePossible(Action flush)
    {
        try
        {
            flush();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The directory is not drcm's own. This user may not read it, or its file system cannot flush it.
        }
    }
}
