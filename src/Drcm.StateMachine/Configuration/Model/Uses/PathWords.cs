namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>Finds absolute paths in what people write into rows: commands with options, scripts, templates.</summary>
internal static class PathWords
{
    /// <summary>Characters that end a path in a command: blanks, quotes, and the signs around values of
    /// options.</summary>
    private static readonly char[] Ends = [' ', '\t', '\'', '"', '=', ':', ';', ',', '(', ')', '<', '>', '|', '&'];

    /// <summary>True if the text names the directory, or something below it.</summary>
    /// <param name="directory">The directory without a slash at its end. For the root, which is then empty, the result
    /// is always false.</param>
    public static bool IsBelow(string text, string directory) =>
        Directories(text).Contains(directory, StringComparer.Ordinal);

    /// <summary>Every directory that the text names, or names something below of. None of them ends with a
    /// slash.</summary>
    public static IEnumerable<string> Directories(string text)
    {
        foreach (var word in text.Split(Ends, StringSplitOptions.RemoveEmptyEntries))
        {
            for (var end = 2; end <= word.Length; end++)
            {
                if (end == word.Length || word[end] == '/')
                    yield return word[..end];
            }
        }
    }
}
