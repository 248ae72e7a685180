namespace Drcm.Cli.Migration.Import.Common;

/// <summary>Reads a file of another cluster manager.</summary>
internal static class SourceFile
{
    /// <summary>Most bytes of a file that is read. Such files are written by hand, so they are small.</summary>
    private const int BytesMax = 4 * 1024 * 1024;

    /// <summary>The text of a file, without terminal codes. No-break spaces, which come with text from a web page,
    /// count as blanks.</summary>
    /// <exception cref="ControlException">The file cannot be read, or is too large.</exception>
    public static string Read(string path)
    {
        try
        {
            // Pipes and devices have no length, so the bytes are counted.
            using var file = File.OpenRead(path);
            var bytes = new byte[BytesMax + 1];
            var count = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            if (count > BytesMax)
                throw new ControlException(
                    $"{path} has more than {BytesMax} bytes",
                    "name the right file",
                    ExitCodes.Failed
                );
            using var text = new StreamReader(new MemoryStream(bytes, 0, count));
            return TerminalText.Plain(LineEnds.Plain(text.ReadToEnd())).Replace('\u00A0', ' ');
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ControlException(
                $"{path} cannot be read: {e.Message}",
                "name another one, see --help",
                ExitCodes.Failed
            );
        }
        catch (FormatException e)
        {
            throw new ControlException(
                $"{path} cannot be read: {e.Message}",
                "delete it, or print the text again without colours",
                ExitCodes.Failed
            );
        }
    }
}
