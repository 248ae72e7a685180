using System.Runtime.CompilerServices;

namespace Drcm.Integration.Tests.Cli.Cases;

/// <summary>A text file with commands and what they print: <c>$ COMMAND</c>, then its output up to the next
/// one.</summary>
internal static class Transcript
{
    private const string Prompt = "$ ";

    public static string Folder { get; } = FolderOf();

    public static IEnumerable<string> Names =>
        Directory.EnumerateFiles(Folder, "*.txt").Select(f => Path.GetFileName(f)).Order(StringComparer.Ordinal);

    public static List<(string Command, string Output)> Read(string name)
    {
        var parts = new List<(string Command, string Output)>();
        foreach (var line in File.ReadAllText(Path.Combine(Folder, name)).TrimEnd('\n').Split('\n'))
        {
            if (line.StartsWith(Prompt, StringComparison.Ordinal))
                parts.Add((line[Prompt.Length..], ""));
            else
                parts[^1] = parts[^1] with { Output = $"{parts[^1].Output}{line}\n" };
        }
        return parts;
    }

    /// <summary>Replaces the expected output of one command.</summary>
    public static void Write(string name, string command, string output) =>
        File.WriteAllText(
            Path.Combine(Folder, name),
            string.Concat(Read(name).Select(p => $"{Prompt}{p.Command}\n{(p.Command == command ? output : p.Output)}"))
        );

    private static string FolderOf([CallerFilePath] string here = "") =>
        Path.GetFullPath($"{Path.GetDirectoryName(here)}/../../testdata/cases");
}
