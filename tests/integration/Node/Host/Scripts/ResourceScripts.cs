using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

internal static class ResourceScripts
{
    internal static string Directory => RepositoryScripts.Directory;

    internal static string PathOf(string name) => Path.Combine(Directory, name);

    /// <summary>Runs a script on a host. The result has the exit code and the output, so that a failed assertion shows
    /// both.</summary>
    internal static async Task<ToolResult> RunAsync(TestHost host, string name, params string[] arguments) =>
        await host.RunAsync([PathOf(name), .. arguments], TestContext.Current.CancellationToken);
}
