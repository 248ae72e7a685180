using System.Runtime.CompilerServices;
using Xunit;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>Names that scripts, monitoring, stored data and older nodes use: <c>testdata/interfaces/NAME.txt</c>, one
/// entry a line. A list grows and never shrinks.</summary>
internal static class InterfaceList
{
    public static string Root { get; } = Path.GetFullPath(Path.Combine(Here(), "../../../.."));

    /// <summary>Fails when an entry is gone. New entries fail until <c>DRCM_REWRITE=1</c> has added them.</summary>
    /// <param name="offered">Names that this release has, taken from the program itself.</param>
    public static void Check(string name, IEnumerable<string> offered)
    {
        var path = Path.Combine(Here(), "../..", "testdata", "interfaces", $"{name}.txt");
        var kept = File.Exists(path) ? File.ReadAllLines(path) : [];
        var rewrites =
            Environment.GetEnvironmentVariable("DRCM_REWRITE") == "1"
            && Environment.GetEnvironmentVariable("CI") is null;
        var (lines, problem) = Compare(name, kept, offered, rewrites);
        if (!lines.SequenceEqual(kept, StringComparer.Ordinal))
            File.WriteAllLines(path, lines);
        Assert.True(problem is null, problem);
    }

    /// <returns>The new list, and what is wrong; null: nothing.</returns>
    public static (string[] Lines, string? Problem) Compare(
        string name,
        string[] kept,
        IEnumerable<string> offered,
        bool rewrites
    )
    {
        var now = offered.ToHashSet(StringComparer.Ordinal);
        var gone = kept.Where(k => !now.Contains(k)).ToArray();
        var added = now.Except(kept, StringComparer.Ordinal).Order(StringComparer.Ordinal).ToArray();
        string[] lines = rewrites ? [.. kept.Union(added, StringComparer.Ordinal).Order(StringComparer.Ordinal)] : kept;
        if (gone.Length > 0)
        {
            return (
                lines,
                $"{name}.txt promises what this release no longer has:{Listed(gone)}\n"
                    + "Somebody's script, monitoring or older node uses it. Bring it back: a replaced name stays as an "
                    + "alias of the new one. DRCM_REWRITE=1 does not remove entries."
            );
        }
        return (
            lines,
            added.Length == 0 || rewrites
                ? null
                : $"{name}.txt lacks what is new:{Listed(added)}\nA name is a promise for good. "
                    + "If it is the right one, DRCM_REWRITE=1 adds it."
        );
    }

    private static string Listed(string[] entries) => string.Concat(entries.Select(e => $"\n  {e}"));

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
