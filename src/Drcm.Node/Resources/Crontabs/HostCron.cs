using Drcm.Node.Host.Scripts.Native;
using Drcm.StateMachine.Configuration.Syntax.Crontabs;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>The cron of this host.</summary>
internal static class HostCron
{
    private const string Release = "/etc/os-release";

    public static CronRules Rules() =>
        CronRules.Of(File.Exists, File.Exists(Release) ? File.ReadAllText(Release) : null) with
        {
            HasUser = name => Accounts.TryFindUser(name, out _),
        };
}
