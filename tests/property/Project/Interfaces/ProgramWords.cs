using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using Drcm.Cli;
using Drcm.Consensus;
using Drcm.Node;
using Drcm.StateMachine;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>Every text constant in the compiled programs. Hand-written parsers of command lines and paths cannot list
/// what they accept, so tests try all these words.</summary>
internal static class ProgramWords
{
    private static readonly ImmutableArray<string> All =
    [
        .. new[] { typeof(DrcmCommand), typeof(ProductVersion), typeof(IReplicatedLog), typeof(NodeId) }
            .SelectMany(t => Constants(t.Assembly))
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>The constants that match the pattern as a whole.</summary>
    public static IEnumerable<string> Like(string pattern) =>
        All.Where(word =>
            Regex.IsMatch(word, $"^(?:{pattern})$", RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(1))
        );

    private static List<string> Constants(Assembly assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly.Location));
        var reader = file.GetMetadataReader();
        var found = new List<string>();
        for (var at = MetadataTokens.UserStringHandle(0); ; )
        {
            at = reader.GetNextHandle(at);
            if (at.IsNil)
                return found;
            found.Add(reader.GetUserString(at));
        }
    }
}
