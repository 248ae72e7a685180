using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Import;

/// <summary>Nothing of another cluster manager's configuration is lost without a word: each constraint, option and line
/// is in the result, or in the list of what is left.</summary>
public sealed class ImportLossTests
{
    public static TheoryData<string> Samples => new(ImportSamples.All);

    /// <summary>An option that nobody has thought of is listed by itself, wherever it is written. Parameters of agents
    /// are in the result.</summary>
    [Theory]
    [MemberData(nameof(Samples))]
    public void Import_UnknownOption_IsListed(string sample)
    {
        var files = ImportSamples.Read(sample);
        var silent = new List<string>();
        foreach (var (file, text) in files)
        {
            foreach (var (extended, where) in SampleEdits.Extended(file, text))
            {
                var result = ImportSamples.Print(ImportSamples.Import(files.SetItem(file, extended)));
                if (!result.Contains(SampleEdits.Unknown, StringComparison.Ordinal))
                    silent.Add(where);
            }
        }

        Assert.True(silent.Count == 0, string.Join('\n', silent));
    }

    /// <summary>Each part of a configuration is named in the result or in the list, or both change without it. The
    /// exceptions are in <c>without-meaning.txt</c>.</summary>
    [Theory]
    [MemberData(nameof(Samples))]
    public void Import_EachPartOfASample_IsInTheResultOrListed(string sample)
    {
        var files = ImportSamples.Read(sample);
        var whole = Result(files);
        var lost = new HashSet<string>();
        foreach (var (file, text) in files)
        {
            foreach (var (reduced, part) in SampleEdits.Reduced(file, text).Where(r => !IsNamed(r.Part, whole)))
            {
                if (Result(Without(files, file, reduced, part)) == whole)
                    lost.Add(part);
            }
        }

        lost.RemoveWhere(l => ImportSamples.WithoutMeaning.Any(m => m.IsMatch(l)));
        Assert.True(lost.Count == 0, string.Join('\n', lost));
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public void Import_WrittenFile_PassesItsOwnCheck(string sample)
    {
        var read = CmConfigReader.Read(ImportSamples.Import(ImportSamples.Read(sample)).Render(""));

        Assert.Equal([], read.Diagnostics.Where(d => d.Severity == Severity.Error).Select(d => d.Render("cm.cfg")));
    }

    /// <summary>The files without a part. The files of the nodes may all have the same line.</summary>
    private static ImmutableSortedDictionary<string, string> Without(
        ImmutableSortedDictionary<string, string> files,
        string file,
        string reduced,
        string part
    )
    {
        if (!ImportSamples.IsKeepalived(file) && ImportSamples.ManagerOf(file) is null)
            return files.SetItem(file, reduced);
        return files.ToImmutableSortedDictionary(
            f => f.Key,
            f => string.Join('\n', f.Value.Split('\n').Select(l => l.Trim() == part ? "" : l))
        );
    }

    /// <summary>True if an address, a path or the like of the part is in the result.</summary>
    private static bool IsNamed(string part, string result) =>
        part.Split((char[])[' ', '"', '{', '}'])
            .Any(w => w.Length > 6 && w.AsSpan().ContainsAny('/', '.') && result.Contains(w, StringComparison.Ordinal));

    private static string Result(IReadOnlyDictionary<string, string> files)
    {
        try
        {
            return ImportSamples.Print(ImportSamples.Import(files));
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }
}
