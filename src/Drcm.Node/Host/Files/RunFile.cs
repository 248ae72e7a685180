namespace Drcm.Node.Host.Files;

/// <summary>Replaces small files of the run directory, which is empty after a boot. A reader finds either the old or
/// the new text, complete.</summary>
internal static class RunFile
{
    public static void Replace(string path, string text)
    {
        var temporary = path + ".new";
        File.WriteAllText(temporary, text);
        File.Move(temporary, path, overwrite: true);
    }

    /// <summary>Only the owner may read the new file.</summary>
    public static void ReplacePrivately(string path, string text)
    {
        var temporary = path + ".new";
        // A file that an interrupted write has left would keep its mode.
        File.Delete(temporary);
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        using (var writer = new StreamWriter(temporary, options))
            writer.Write(text);
        File.Move(temporary, path, overwrite: true);
    }
}
