using Drcm.Cli.Demo;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>Which directories of other demos a new one removes.</summary>
public sealed class DemoDirectoryTests
{
    [Fact]
    public void SweepLeftovers_NoSuchProcessHere_SparesTheDemoOfAnotherContainer()
    {
        using var parent = new TemporaryDirectory();
        var (killed, running) = (parent.Make("drcm-demo-999999998"), parent.Make("drcm-demo-999999999"));
        File.WriteAllText($"{killed}/pid-namespace", new FileInfo("/proc/self/ns/pid").LinkTarget);
        File.WriteAllText($"{running}/pid-namespace", "pid:[1]");

        DemoDirectory.SweepLeftovers(parent.Root);

        Assert.Equal((false, true), (Directory.Exists(killed), Directory.Exists(running)));
    }
}
