using Drcm.Node.History.LogTool;
using Drcm.Node.Host.Files;

namespace Drcm.Node.History.AuditTool;

/// <summary><c>--db</c>: a history that is not this node's. An archive of <c>drcm report</c> is unpacked into a
/// temporary directory, because SQLite needs a file.</summary>
internal static class NamedHistory
{
    /// <param name="words">The arguments that <paramref name="arguments"/> were read from.</param>
    /// <exception cref="UsageException">The arguments do not fit to the file.</exception>
    /// <exception cref="IOException">The file cannot be read, or has no history.</exception>
    public static void Print(string path, string[] words, AuditArguments arguments, TextWriter output)
    {
        if (arguments.Verb.Length > 0)
            throw new UsageException($"{arguments.Verb} needs the log of a node; leave out --db");
        if (arguments.Spool is not null)
            throw new UsageException("--db and --spool exclude each other");
        if (!File.Exists(path))
            throw new IOException($"there is no file {path}");
        using var file = File.OpenRead(path);
        if (!ReportArchive.IsOne(file))
        {
            arguments = AuditArguments.Parse(words, arguments.Now, isNowKnown: true);
            try
            {
                AuditReports.Print(path, GroupMembers.AddTo(arguments, arguments.Config), output);
                return;
            }
            catch (Microsoft.Data.Sqlite.SqliteException e)
            {
                throw new IOException($"{path} is neither an audit.db nor an archive of drcm report: {e.Message}", e);
            }
        }
        var directory = Directory.CreateTempSubdirectory("drcm-audit-");
        try
        {
            var history = Path.Combine(directory.FullName, ReportArchive.History);
            var config = Path.Combine(directory.FullName, ReportArchive.Config);
            var madeAt = Unpack(file, history)
                ?? throw new IOException($"{path} has no history; its README.txt says why");
            _ = Unpack(file, config);
            // The history ends with the report. So outages end there, and --since 2h counts from there.
            arguments = AuditArguments.Parse(words, madeAt, isNowKnown: true);
            AuditReports.Print(history, GroupMembers.AddTo(arguments, arguments.Config ?? config), output);
        }
        catch (Microsoft.Data.Sqlite.SqliteException e)
        {
            throw new IOException(
                $"the history in {path} is damaged ({e.Message.TrimEnd('.')}); copy the report again, "
                    + "or make a new one",
                e
            );
        }
        finally
        {
#pragma warning disable RS0030 // A temporary folder of this process.
            directory.Delete(recursive: true);
#pragma warning restore RS0030
        }
    }

    private static DateTimeOffset? Unpack(FileStream archive, string path)
    {
        using var target = File.Create(path);
        try
        {
            return ReportArchive.Copy(archive, Path.GetFileName(path), target);
        }
        catch (IOException e)
        {
            throw new IOException($"{archive.Name} cannot be read: {e.Message}", e);
        }
    }
}
