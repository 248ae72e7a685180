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
}
