using Drcm.Node.Resources.Actions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Resources.Actions;

/// <summary>How a daemon that is told to end sees whether the host ends as well.</summary>
public sealed class HostShutdownTests
{
    [Theory]
    [InlineData("systemctl is-system-running", "stopping\n", true)]
    [InlineData("systemctl is-system-running", "running\n", false)]
    [InlineData("systemctl is-system-running", "degraded\n", false)]
    [InlineData("systemctl is-system-running", "", false)]
    [InlineData("runlevel", "2 6\n", true)]
    [InlineData("runlevel", "N 0\n", true)]
    [InlineData("runlevel", "N 2\n", false)]
    [InlineData("runlevel", "unknown\n", false)]
    [InlineData("runlevel", "", false)]
    public async Task HasBegun_EachAnswerOfTheInit_IsRead(string command, string output, bool isExpected)
    {
        var host = new HostShutdown(command != "runlevel", words =>
        {
            Assert.Equal(command, string.Join(' ', words));
            return Task.FromResult(output);
        });

        Assert.Equal(isExpected, await host.HasBegunAsync());
    }
}
