using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>An operator's commands into which a fault falls. They may fail, but whatever they begin ends by itself.
/// </summary>
internal static class CopyCommands
{
    private const int TimeoutSeconds = 25;

    /// <summary>Shell text; <c>$1</c> is the node of the primary.</summary>
    public static ImmutableArray<string> All { get; } =
    [
        "drcm postgres switchover shop",
        "drcm node standby $1 --for 8s",
        "drcm maintenance on --for 4s",
        "drcm postgres restart shop --all",
        "drcm postgres restart shop --all & sleep 2; drcm postgres cancel shop; wait",
    ];

    /// <summary>Ends with the command, or with the power of its host.</summary>
    public static Task RunAsync(string command, HostDaemon on, HostDaemon primary, CancellationToken cancellationToken)
    {
        var drcm = $"drcm() {{ timeout {TimeoutSeconds} {TestPrograms.Cli} \"$@\"; }}";
        string[] words = ["env", $"DOTNET_ROOT={HostDaemon.DotnetRoot}", "sh", "-c", $"{drcm}; {command}", "sh"];
        return on.Host.RunAsync([.. words, primary.Name], cancellationToken);
    }
}
