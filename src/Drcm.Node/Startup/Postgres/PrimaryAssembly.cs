using Drcm.Node.Protection.Guarding;
using Drcm.Node.Replicas.Postgres;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup.Postgres;

/// <summary>Connects the primaries of this node with the guard.</summary>
internal static class PrimaryAssembly
{
    /// <summary>Call right after the guard has learned of this daemon: it ignores the primaries until then.</summary>
    /// <param name="leaseEnd">Of the previous daemon; null: it had no lease.</param>
    /// <exception cref="StartupException">The run directory refuses.</exception>
    public static PrimaryWatch Watch(string runDir, bool isSameBoot, TimeSpan? leaseEnd, ILoggerFactory loggers)
    {
        var table = StartupException.Unless(
            () => new PrimaryTable(runDir),
            "cannot share the list of primaries with the guard",
            $"give {runDir} to the account that runs drcmd, and see that it is not full"
        );
        table.Attach(isSameBoot, leaseEnd);
        var logger = loggers.CreateLogger<PrimaryWatch>();
        return new PrimaryWatch(table, text => logger.LogWarning("{Text}", text));
    }
}
