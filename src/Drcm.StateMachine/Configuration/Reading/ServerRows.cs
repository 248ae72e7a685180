using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.StateMachine.Configuration.Reading;

/// <summary>Reads the rows of each <see cref="ServerSection"/>. A row with an error is left out.</summary>
internal static class ServerRows
{
    public static ImmutableArray<ServerLine> Read(
        SectionSorter sorted,
        ImmutableArray<ResourceDefinition> resources,
        DiagnosticBag bag
    ) => [.. ServerSection.All.SelectMany(section => Read(section, sorted.LinesOf(section), resources, bag))];

    private static IEnumerable<ServerLine> Read(
        ServerSection section,
        IEnumerable<CmLine> lines,
        ImmutableArray<ResourceDefinition> resources,
        DiagnosticBag bag
    )
    {
        var databases = resources.Where(r => r.Id.Kind == section.Kind).Select(r => r.Id.Nickname).ToImmutableArray();
        var seen = new Dictionary<(string Database, string Subject), int>();
        foreach (var line in lines)
        {
            if (seen.Count == ServerSection.RowsMax)
            {
                bag.Error(line.At, $"[{section.Name}] has more than {ServerSection.RowsMax} rows", "remove some");
                yield break;
            }
            if (line.FirstAndRest() is not var (database, text) || database.Text.AsSpan().ContainsAny("= \t"))
            {
                bag.Error(
                    line.At,
                    "the row does not begin with the nickname of a database",
                    $"write for example {section.Example}"
                );
            }
            else if (!databases.Contains(database.Text))
            {
                bag.Error(
                    database.At,
                    $"there is no {new ResourceId(section.Kind, database.Text)}",
                    databases.IsEmpty ? "remove the row" : Nearest.Remedy(database.Text, databases)
                );
            }
            else if (section.Fault(text.Text) is var (what, remedy))
                bag.Error(text.At, what, remedy);
            else if ((database.Text, section.Subject(text.Text)) is var key && !seen.TryAdd(key, line.At.Line))
            {
                bag.Error(
                    text.At,
                    $"{database.Text} has {Diagnostic.Shown(key.Item2)} twice (line {seen[key]})",
                    "remove one row"
                );
            }
            else
            {
                var row = resources.OfType<DatabaseDefinition>().First(r => r.Id.Nickname == database.Text);
                if (section.Conflict(row, text.Text) is { } conflict)
                    bag.Warn(text.At, conflict, "remove this row");
                yield return new ServerLine(section.Name, database.Text, section.Spelt(text.Text));
            }
        }
    }
}
