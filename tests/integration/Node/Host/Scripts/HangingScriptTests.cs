using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>The node loop asks whether a script is built in. A FIFO stands in for a script on a disk that hangs.
/// </summary>
public sealed class HangingScriptTests : IDisposable
{
    private const uint OwnerOnly = 0x180;

    private readonly TemporaryDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Is_ScriptHangsAndIsThenAnotherOne_KeepsItsAnswerUntilItIsRead()
    {
        var ip = Sample.Ip("10.88.0.100", "24", "eth0", _directory.Write("ip.sh", "#!/bin/sh\n# drcm-builtin: ip\n"));
        Assert.True(BuiltInScript.Is(ip));
        File.Delete(ip.Script);
        Assert.Equal(0, Posix.MakeFifo(ip.Script, OwnerOnly));

        Descriptor? writer = null;
        await Wait.UntilAsync(
            "a reader waits for the script",
            () =>
            {
                Assert.True(BuiltInScript.Is(ip));
                writer = Posix.Open(ip.Script, Posix.WriteOnly | Posix.NonBlocking | Posix.CloseOnExec, 0);
                return !writer.IsInvalid;
            },
            Test
        );
        using (writer)
        {
            Assert.True(BuiltInScript.Is(ip));
            File.Delete(ip.Script);
        }

        await Wait.UntilAsync("the script counts as the site's own", () => !BuiltInScript.Is(ip), Test);
    }

    /// <summary>Without its stop script, the guard could not release the resource.</summary>
    [Fact]
    public void Recent_ScriptWasMissingAMomentAgo_IsFound()
    {
        var call = Sample.Shell("") with { Words = [_directory["stop.sh"]] };
        Assert.Null(LaunchPlan.Recent(call));

        var script = _directory.Write("stop.sh", "#!/bin/sh\n");

        Assert.Equal(script, LaunchPlan.Recent(call)?.Path);
    }
}
