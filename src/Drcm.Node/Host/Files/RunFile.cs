namespace Drcm.Node.Host.Files;

/// <summary>Replaces small files of the run directory, which is empty after a boot. A reader finds either the old or
/// the new text, complete. If the file system is full, the room comes from the <see cref="RunReserve"/>.</summary>
internal static class RunFile
{
    /// <param name="path">A file in or below <paramref name="runDir"/>.</param>
    public static void Replace(string runDir, string path, string text) => Replace(runDir, path, text, mode: null);

    /// <summary>Only the owner may read the new file.</summary>
    public static void ReplacePrivately(string runDir, string path, string text) =>
        Replace(runDir, path, text, UnixFileMode.UserRead | UnixFileMode.UserWrite);

    private static void Replace(string runDir, string path, string text, UnixFileMode? mode)
    {
        var (temporary, content) = (path + ".new", Encoding.UTF8.GetBytes(text));
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = 0,
            UnixCreateMode = mode,
        };
        RunReserve.Use(runDir, content.Length, () =>
        {
            // A file that an interrupted write has left would keep its mode.
            File.Delete(temporary);
            using (var file = new FileStream(temporary, options))
                file.Write(content);
            File.Move(temporary, path, overwrite: true);
        });
    }
}
