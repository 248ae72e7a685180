namespace Drcm.StateMachine.Configuration.Model;

/// <summary>A section of cm.cfg with lines for the servers of a database, on all of its nodes. Each row has the
/// nickname of the database, a comma, and one line in the server's own syntax.</summary>
public sealed class ServerSection
{
    /// <summary>Most rows of one section.</summary>
    public const int RowsMax = 500;

    /// <summary>In the order of the canonical text.</summary>
    public static IEnumerable<ServerSection> All => KindLayout.All.SelectMany(kind => kind.ServerSections);

    public required string Name { get; init; }

    public required ResourceKind Kind { get; init; }

    /// <summary>The first feature level whose releases know the section.</summary>
    public required int Level { get; init; }

    /// <summary>Form of a row, for people.</summary>
    public required string Form { get; init; }

    /// <summary>What the rows do.</summary>
    public required string Remark { get; init; }

    /// <summary>A whole row.</summary>
    public required string Example { get; init; }

    /// <summary>Returns what is wrong with a line; null if nothing is.</summary>
    public required Func<string, (string What, string Remedy)?> Fault { get; init; }

    /// <summary>Finds what a valid row contradicts among the options of its database; null: nothing.</summary>
    public Func<DatabaseDefinition, string, string?> Conflict { get; init; } = (_, _) => null;

    /// <summary>Returns a correct line in its one spelling.</summary>
    public required Func<string, string> Spelt { get; init; }

    /// <summary>Returns what a line sets. A database has one line for it.</summary>
    public required Func<string, string> Subject { get; init; }

    /// <summary>Returns what everybody may read of a line: events and the status need no login.</summary>
    public required Func<string, string> Public { get; init; }

    /// <summary>True if the lines mean something else in another order.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>The lines of one database, in file order.</summary>
    public ImmutableArray<string> LinesOf(ClusterDefinition definition, string database) =>
        [.. definition.ServerLines.Where(l => l.Section == Name && l.Database == database).Select(l => l.Text)];
}

/// <summary>One row of a <see cref="ServerSection"/>.</summary>
/// <param name="Database">Its nickname.</param>
public sealed record ServerLine(string Section, string Database, string Text);
