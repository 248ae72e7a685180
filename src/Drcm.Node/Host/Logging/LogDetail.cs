using Drcm.StateMachine.Configuration.Model;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Host.Logging;

/// <summary>The meaning of <c>log_level</c>, <c>debug</c> and <c>debug_level</c>, 0 to 5. 0: warnings and errors. From
/// 1: also what the cluster does. From 2: also what it ignored or refused, and why. From 4: also the messages of the
/// log's engine.</summary>
internal static class LogDetail
{
    /// <summary>Category of the logger that the log's engine writes to.</summary>
    public const string EngineCategory = "log";

    private const int Refusals = 2;
    private const int Engine = 4;

    /// <summary><c>debug</c> raises <c>log_level</c>, never lowers it.</summary>
    public static int Of(LocalSettings local) =>
        local.Debug ? Math.Max(local.LogLevel, Math.Max(Refusals, local.DebugLevel)) : local.LogLevel;

    public static LogLevel Least(int detail) =>
        detail switch
        {
            <= 0 => LogLevel.Warning,
            < Refusals => LogLevel.Information,
            _ => LogLevel.Debug,
        };

    public static LogLevel LeastOfEngine(int detail) =>
        detail is >= Refusals and < Engine ? LogLevel.Information : Least(detail);
}
