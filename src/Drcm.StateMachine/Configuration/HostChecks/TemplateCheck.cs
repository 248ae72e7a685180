using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax.Crontabs;

namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Finds crontab templates that a start on this host would refuse, and lines that its cron would
/// ignore.</summary>
internal static class TemplateCheck
{
    /// <summary>Path of the daemon when it is installed from a package. It is put before each command, so its length
    /// counts.</summary>
    private const string Daemon = "/usr/lib/drcm/drcmd";

    public static IEnumerable<Diagnostic> Check(CmConfigFile file, ClusterDefinition definition, IHostFacts host)
    {
        var rules = CronRules.Of(path => host.Stat(path) is not null, host.Read("/etc/os-release")) with
        {
            HasUser = HostAccounts.Of(host),
        };
        foreach (var cron in definition.Resources.OfType<CrontabDefinition>())
        {
            if (
                host.Stat(cron.TemplateFile) is not { IsDirectory: false, IsReadable: true }
                || host.Read(cron.TemplateFile) is not { } template
            )
                continue;
            var refused = file.Local.GuardsCrontabs
                ? cron.Guarded(template, [Daemon, "cron-exec", file.Local.RunDir, cron.Id.ToString()], rules).Faults
                : [];
            var at = file.Sources.Of(cron.Id, "template_file");
            foreach (var fault in refused.Union(cron.FaultsOf(template, rules)).OrderBy(f => f.Line))
            {
                var isRefused = refused.Contains(fault) || !rules.SkipsBadLines;
                yield return new Diagnostic(
                    isRefused ? Severity.Error : Severity.Warning,
                    at.Line,
                    at.Column,
                    $"{fault.PlaceIn(cron.TemplateFile)}: {fault.What}",
                    fault.Remedy
                )
                {
                    Prevents = isRefused ? cron.Id : null,
                };
            }
        }
    }
}
