using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Microsoft.Data.Sqlite;

namespace Drcm.Property.Tests.Project.Interfaces;

/// <summary>Tables and views of audit.db with their columns, except for those that docs/internals/audit-tables.md
/// reserves for the daemon. Also the headings of each CSV report.</summary>
internal static class AuditColumns
{
    private const string Columns = """
        select t.name || '.' || c.name from sqlite_master t join pragma_table_info(t.name) c
        where t.type in ('table', 'view') and t.name not like '%\_rows' escape '\' and t.name <> 'names'
        """;

    public static List<string> All()
    {
        var directory = Directory.CreateTempSubdirectory("drcm-audit-");
        try
        {
            var path = Path.Combine(directory.FullName, AuditDatabase.FileName);
            var found = new List<string>();
            using (var database = AuditDatabase.Open(path))
                found.AddRange(Tables(database.Connection));
            foreach (var report in new[] { "", "--at=2026-01-01", "--outages", "--owners" })
            {
                using var output = new StringWriter();
                AuditReports.Print(
                    path,
                    AuditArguments.Parse(
                        [.. report.Length > 0 ? [report] : Array.Empty<string>(), "--format=csv"],
                        DateTimeOffset.UnixEpoch.AddYears(99)
                    ),
                    output
                );
                found.AddRange(
                    output
                        .ToString()
                        .Split('\n')[0]
                        .Split(',')
                        .Select(
                            (column, i) =>
                                $"drcm audit {report.Split('=')[0]} --format csv, column {i + 1}: {column}".Replace(
                                    "  ",
                                    " "
                                )
                        )
                );
            }
            return found;
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private static IEnumerable<string> Tables(SqliteConnection connection)
    {
        using var command = connection.CreateCommand();
        command.CommandText = Columns;
        using var row = command.ExecuteReader();
        while (row.Read())
            yield return row.GetString(0);
    }
}
