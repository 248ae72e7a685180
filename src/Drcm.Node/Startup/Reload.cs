using Drcm.Node.Host.Files;
using Drcm.Node.Host.Logging;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>Handles SIGHUP, SIGUSR1 and SIGUSR2: reads and checks cm.cfg again, reopens the log files, changes the log
/// level. Resources keep running.</summary>
/// <param name="file">The daemon's own log file; null: there is none.</param>
internal sealed partial class Reload(
    DaemonArguments arguments,
    NodeIdentity identity,
    DaemonParts parts,
    RotatingFile? file,
    CurrentDetail detail,
    ILogger<Reload> logger
)
{
    private readonly Lock _lock = new();

    public void Run()
    {
        lock (_lock)
        {
            file?.Reopen();
            parts.Logs.Reopen();
            BestEffort.Do(
                () => Take(CmConfigReader.Read(LimitedFile.Config(identity.ConfigFile))),
                why => LogUnreadable(identity.ConfigFile, why)
            );
        }
    }

    public void ChangeDetail(int by)
    {
        // Logged at the more detailed of the two levels.
        if (by < 0)
            LogDetailChanged(detail.Level + by);
        detail.Level += by;
        if (by > 0)
            LogDetailChanged(detail.Level);
    }

    private void Take(CmConfigFile config)
    {
        ConfigurationReport.Write(config, identity.ConfigFile, logger);
        parts.Loop.ReadOwnFile(config.Definition is { } definition ? ConfigDigest.Of(definition) : "");
        if (config.Definition is null)
        {
            LogUnusable(identity.ConfigFile);
            return;
        }
        detail.Level = LogDetail.Of(arguments.Logging(config.Local));
        if (WithoutDetail(config.Local) != WithoutDetail(identity.Config.Local))
            LogLater();
        LogReloaded(identity.ConfigFile);
    }

    private static LocalSettings WithoutDetail(LocalSettings local) =>
        local with
        {
            LogLevel = 0,
            Debug = false,
            DebugLevel = 0,
        };

    [LoggerMessage(2070, LogLevel.Information, "reloaded {File} and reopened the log files")]
    private partial void LogReloaded(string file);

    [LoggerMessage(2071, LogLevel.Error, "reload failed, {File} cannot be read: {Problem}; drcmd continues as before")]
    private partial void LogUnreadable(string file, string problem);

    [LoggerMessage(
        2072,
        LogLevel.Error,
        "reload failed, {File} has errors; drcmd continues as before. Correct the file before the next restart: "
            + "drcm config check"
    )]
    private partial void LogUnusable(string file);

    [LoggerMessage(2073, LogLevel.Warning, "some of the changed keys in [CM_SERVER] need a restart of drcmd")]
    private partial void LogLater();

    [LoggerMessage(2074, LogLevel.Information, "log_level is {Level} until the next reload or restart")]
    private partial void LogDetailChanged(int level);
}
