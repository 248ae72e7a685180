using System.Text.RegularExpressions;
using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>Finds errors in the log of PostgreSQL, for example a second server on the same data, or missing
/// files.</summary>
internal static partial class ServerLog
{
    private const int TimeoutMilliseconds = 1000;

    public static IEnumerable<string> Complaints(TestHost host)
    {
        var log = DatabaseFiles.LogOf(host);
        return !File.Exists(log)
            ? []
            : File.ReadLines(log)
                .Where(l => Complaint().IsMatch(l) && !Ordinary().IsMatch(l))
                .Select(l => $"PostgreSQL on {host.Name}: {l}");
    }

    [GeneratedRegex(
        "FATAL|PANIC|lock file|shared memory block|checkpoint record|invalid page|could not "
            + "(open|read|write|access|fsync)",
        RegexOptions.ExplicitCapture,
        TimeoutMilliseconds
    )]
    private static partial Regex Complaint();

    /// <summary>Ordinary messages to clients that connect too early, or that are connected when the server
    /// stops.</summary>
    [GeneratedRegex(
        "the database system is |terminating connection due to administrator command|terminating background worker",
        RegexOptions.None,
        TimeoutMilliseconds
    )]
    private static partial Regex Ordinary();
}
