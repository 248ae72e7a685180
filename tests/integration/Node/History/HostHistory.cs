using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Node.History;

/// <summary>The history of a daemon on a test host.</summary>
internal static class HostHistory
{
    /// <summary>Runs <c>drcm audit</c>, which has to succeed.</summary>
    /// <returns>Its output.</returns>
    public static async Task<string> AuditAsync(HostDaemon of, string[] words, CancellationToken cancellationToken)
    {
        string[] place = ["--run-dir", of.Host.RunDirectory, "--spool", of.Host.SpoolDirectory];
        var run = await RunCommand.ToEndAsync(["audit", .. words, .. place], cancellationToken);
        Assert.True(run.Exit == 0, $"drcm audit on {of.Name}: {run.Output}{run.Errors}");
        return run.Output;
    }
}
