using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>A file descriptor that a class keeps must be owned by a SafeHandle (<c>Drcm.Node.Native.Descriptor</c>). If
/// it were kept as a number and closed twice, the second close could close a file that somebody else has opened
/// since.</summary>
public sealed partial class DescriptorTests
{
    private static readonly string Source = Path.GetFullPath(Path.Combine(Here(), "../../../../src"));

    [Fact]
    public void Close_InAllSources_IsImportedOnce() =>
        Assert.Equal(["Posix.cs"], Matches(ImportPattern()).Select(m => m.File));

    /// <summary>By the naming rules, a field begins with an underscore and a property with a capital letter. So a
    /// lower-case letter means a local variable.</summary>
    [Fact]
    public void Close_OfANumber_IsOfALocalVariable()
    {
        var closed = Matches(CallPattern()).Where(m => m.File != "Descriptor.cs").ToList();

        Assert.NotEmpty(closed);
        Assert.All(closed, m =>
            Assert.True(char.IsAsciiLetterLower(m.Text[0]), $"{m.File} closes {m.Text}: make it a Descriptor")
        );
    }

    private static IEnumerable<(string File, string Text)> Matches(Regex pattern) =>
        from file in Directory.EnumerateFiles(Source, "*.cs", SearchOption.AllDirectories)
        where !file.Contains("/obj/", StringComparison.Ordinal)
        from match in pattern.Matches(File.ReadAllText(file))
        select (Path.GetFileName(file), match.Groups["what"].Value);

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    [GeneratedRegex("""EntryPoint = "close"|extern int close\(""", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex ImportPattern();

    [GeneratedRegex(@"\bPosix\.Close\((?<what>[^)]*)", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex CallPattern();
}
