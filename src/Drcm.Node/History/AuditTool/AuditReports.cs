using Drcm.Node.History.LogTool;

namespace Drcm.Node.History.AuditTool;

/// <summary>Prints the report that the arguments ask for.</summary>
internal static class AuditReports
{
    /// <param name="path">Path of audit.db.</param>
    /// <exception cref="IOException">A file beside audit.db cannot be read.</exception>
    /// <exception cref="UsageException">The history knows no such resource or node.</exception>
    /// <exception cref="Microsoft.Data.Sqlite.SqliteException">The file is damaged, or this user may not read
    /// it.</exception>
    /// <exception cref="Audit.AuditDamagedException">The file belongs to another release.</exception>
    public static void Print(string path, AuditArguments arguments, TextWriter output)
    {
        using var history = AuditQueries.Open(path);
        var question = AuditQuestion.Of(arguments, history);
        if (arguments.At is not null)
            AtReport.Print(history, question, arguments, output);
        else if (arguments.Outages)
            OutagesReport.Print(history, question, arguments, output);
        else if (arguments.Owners)
            OwnersReport.Print(history, question, arguments, output);
        else
            TimelineReport.Print(history, question, arguments, SetAsideLog.In(Path.GetDirectoryName(path)!), output);
    }
}
