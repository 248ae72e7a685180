using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Syntax.Crontabs;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>Finds the cron job that runs the script of a list.</summary>
/// <param name="root">The directory that has <c>etc</c> and <c>var</c>.</param>
internal sealed class ListJobs(string root)
{
    /// <returns>Null: no installed crontab names the script.</returns>
    public CronJob? Of(string list) =>
        (
            from file in FilesIn("etc/cron.d").Append(Path.Combine(root, "etc/crontab"))
            from job in JobsIn(file, CrontabForm.System)
            select job
        )
            .Concat(
                from file in FilesIn("var/spool/cron/crontabs").Concat(FilesIn("var/spool/cron"))
                from job in JobsIn(file, CrontabForm.User)
                select job with
                {
                    User = Path.GetFileName(file),
                }
            )
            .FirstOrDefault(job => job.Command.Contains($"/sync_{list}.sh", StringComparison.Ordinal));

    /// <summary>Debian's cron ignores names with a dot, such as <c>sync.disabled</c>.</summary>
    private IEnumerable<string> FilesIn(string folder) =>
        BestEffort
            .Read(() => Directory.GetFiles(Path.Combine(root, folder)), [])
            .Where(file => Path.GetFileName(file).All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-'));

    private static ImmutableArray<CronJob> JobsIn(string file, CrontabForm form) =>
        Crontab.Read(BestEffort.Read(() => File.ReadAllText(file), ""), form).Jobs;
}
