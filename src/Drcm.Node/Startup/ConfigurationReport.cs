using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Startup;

/// <summary>Logs the findings of the configuration reader.</summary>
internal static class ConfigurationReport
{
    public static void Write(CmConfigFile config, string path, ILogger logger)
    {
        foreach (var diagnostic in config.Diagnostics)
        {
            var line = diagnostic.Render(path);
            if (diagnostic.Severity == Severity.Error)
                logger.LogError("{Line}", line);
            else
                logger.LogWarning("{Line}", line);
        }
    }
}
