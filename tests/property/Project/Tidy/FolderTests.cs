using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>The folders inside a folder depend on each other in one direction only, which the README of a project has
/// for its rooms. Files that are directly in a folder belong to all folders inside it.</summary>
public sealed partial class FolderTests
{
    private const int RoomsMax = 10,
        FilesMax = 30;

    private static readonly string Source = Path.GetFullPath(Path.Combine(Here(), "../../../../src"));

    public static TheoryData<string> Projects => ["Drcm.Cli", "Drcm.Consensus", "Drcm.Node", "Drcm.StateMachine"];

    public static TheoryData<string> ProjectsAndTests =>
        new(
            Directory
                .GetDirectories(Source)
                .Concat(Directory.GetDirectories($"{Source}/../tests"))
                .Select(folder => Path.GetRelativePath(Source, folder))
                .Order(StringComparer.Ordinal)
        );

    [Theory]
    [MemberData(nameof(Projects))]
    public void Rooms_OfAProject_UseOnlyThoseAboveThemInItsReadme(string project)
    {
        var rooms = Rooms()
            .Matches(File.ReadAllText($"{Source}/{project}/README.md"))
            .Select(m => m.Groups["name"].Value)
            .ToList();
        var files = Read(Path.Combine(Source, project));
        var levels = rooms.SelectMany(Parents).Distinct(StringComparer.Ordinal).ToArray();
        var folders = files.SelectMany(f => levels.Select(l => FolderIn(l, f.Path) is { } name ? l + name : null));

        Assert.Equivalent(rooms, folders.OfType<string>().Distinct().ToArray(), strict: true);
        Assert.Empty(
            from use in Uses(files)
            from level in levels
            let user = rooms.IndexOf(level + FolderIn(level, use.User))
            where user >= 0 && rooms.IndexOf(level + FolderIn(level, use.Used)) > user
            select $"{use.User} uses {use.Used}"
        );
    }

    [Theory]
    [MemberData(nameof(ProjectsAndTests))]
    public void Folders_OfAProject_FitOnAScreen(string project)
    {
        var files = FilesOf(Path.Combine(Source, project)).ToArray();

        Assert.InRange(files.Select(f => FolderIn("", f)).OfType<string>().Distinct().Count(), 0, RoomsMax);
        Assert.DoesNotContain(files.CountBy(f => Path.GetDirectoryName(f)!), folder => folder.Value > FilesMax);
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_OfAnyLevelOfAProject_HaveNoCycle(string project)
    {
        var uses = Uses(Read(Path.Combine(Source, project))).ToArray();
        var levels = uses.SelectMany(u => Parents(u.User)).Distinct(StringComparer.Ordinal);

        var cycles = levels.SelectMany(level => Cycles(level, uses)).ToArray();
        Assert.True(cycles.Length == 0, string.Join('\n', cycles));
    }

    /// <summary>The uses between the folders of one level that are in a cycle, or between two cycles.</summary>
    private static IEnumerable<string> Cycles(string level, (string User, string Used, string Type)[] uses)
    {
        var between = uses.Select(u => (From: FolderIn(level, u.User), To: FolderIn(level, u.Used), u.User, u.Type))
            .Where(u => u.From is not null && u.To is not null && u.From != u.To)
            .ToList();
        while (between.RemoveAll(u => between.All(o => o.From != u.To) || between.All(o => o.To != u.From)) > 0)
        {
            // Folders that use no other one, or that no other one uses, are in no cycle.
        }
        return between
            .GroupBy(u => (u.From, u.To), u => $"{u.Type} in {Path.GetFileName(u.User)}")
            .Select(g => $"{level}{g.Key.From} uses {g.Key.To}: {string.Join(", ", g.Distinct().Take(5))}");
    }

    /// <summary>The folder directly in <paramref name="level"/> that has the file; null if it is elsewhere, or directly
    /// there.</summary>
    private static string? FolderIn(string level, string file) =>
        file.StartsWith(level, StringComparison.Ordinal) && file.IndexOf('/', level.Length) is > 0 and var end
            ? file[level.Length..end]
            : null;

    /// <summary>All folders around a file, each with a slash at its end; the project is empty.</summary>
    private static IEnumerable<string> Parents(string file) =>
        file.Index().Where(c => c.Item == '/').Select(c => file[..(c.Index + 1)]).Prepend("");

    private static SourceFile[] Read(string project)
    {
        // Namespaces that the project file names count as used by every file.
        var shared = SharedUsings()
            .Matches(File.ReadAllText(Directory.GetFiles(project, "*.csproj").Single()))
            .Select(m => m.Groups["name"].Value)
            .ToArray();
        return
        [
            .. from file in FilesOf(project)
            select SourceFile.Of(file, Comments().Replace(File.ReadAllText($"{project}/{file}"), ""), shared),
        ];
    }

    private static IEnumerable<string> FilesOf(string project) =>
        Directory
            .EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(project, path))
            .Where(f => f.Split('/')[0] is not ("bin" or "obj"));

    /// <summary>Each type that a file names and can see.</summary>
    private static IEnumerable<(string User, string Used, string Type)> Uses(SourceFile[] files)
    {
        var declared = files
            .SelectMany(f => f.Types.Select(t => (Type: t, File: f)))
            .ToLookup(t => t.Type, t => t.File, StringComparer.Ordinal);
        return from user in files
            from name in user.Names
            where !declared[name.Name].Any(f => f.Folder == user.Folder)
            from used in declared[name.Name]
            where user.Sees(used, name.Prefix)
            select (user.Path, used.Path, name.Name);
    }

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    [GeneratedRegex(
        @"^\| `(?<name>[\w/]+)`",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Rooms();

    [GeneratedRegex("//.*", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Comments();

    [GeneratedRegex(
        @"\b(class|record struct|record|struct|interface|enum)\s+(?<name>[A-Z]\w+)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex TypeNames();

    [GeneratedRegex(
        @"<Using Include=""(?<name>[\w.]+)""",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex SharedUsings();

    [GeneratedRegex(
        @"^(?<word>using( static)?|namespace) (?<name>[\w.]+);",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Namespaces();

    /// <summary>Names that follow no dot, and those that do with the word before it.</summary>
    [GeneratedRegex(
        @"(?<![.\w])(?<name>[A-Z]\w+)|\b(?<prefix>[A-Z]\w+)\.(?<name>[A-Z]\w+)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex TypesOrMembers();

    /// <param name="Names">Everything that may be a type, after the word and the dot before it.</param>
    private sealed record SourceFile(
        string Path,
        string Namespace,
        string[] Usings,
        string[] Types,
        HashSet<(string Prefix, string Name)> Names
    )
    {
        public string Folder => System.IO.Path.GetDirectoryName(Path)!;

        public static SourceFile Of(string path, string text, string[] shared)
        {
            var spaces = Namespaces()
                .Matches(text)
                .ToLookup(m => m.Groups["word"].Value == "namespace", m => m.Groups["name"].Value);
            return new SourceFile(
                path,
                spaces[true].SingleOrDefault(""),
                [.. spaces[false], .. shared],
                [.. TypeNames().Matches(text).Select(m => m.Groups["name"].Value)],
                [.. TypesOrMembers().Matches(text).Select(m => (m.Groups["prefix"].Value, m.Groups["name"].Value))]
            );
        }

        /// <summary>True if this file can name a type of <paramref name="other"/>, written after
        /// <paramref name="prefix"/>.</summary>
        public bool Sees(SourceFile other, string prefix) =>
            prefix.Length > 0
                ? other.Namespace.EndsWith($".{prefix}", StringComparison.Ordinal)
                : $"{Namespace}.".StartsWith($"{other.Namespace}.", StringComparison.Ordinal)
                    || Usings.Contains(other.Namespace);
    }
}
