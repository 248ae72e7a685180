using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>A cm.cfg that does not fit into a request to the daemon.</summary>
public sealed class LargeFileTests : IDisposable
{
    private const string Reason = "the file is too large for drcm config apply";

    private readonly TemporaryDirectory _files = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose() => _files.Dispose();

    /// <param name="letter">A request needs six bytes for an umlaut.</param>
    [Theory]
    [InlineData('a', 1)]
    [InlineData('ä', 6)]
    public async Task CheckAndApply_AboveTheLimit_GiveThatReason(char letter, int bytes)
    {
        var comments = Enumerable.Repeat($"# {new string(letter, 64)}\n", ControlProtocol.RequestBytesMax / 64 / bytes);
        var file = _files.Write(
            "cm.cfg",
            $"{string.Concat(comments)}[CM_SERVER]\n[CM_CHECKS]\nfine, /bin/true\n"
                + "[CM_NODE]\nnodename = n1\nhostname = h1\nkeep_alive_ip = 192.0.2.1\n"
        );
        await using var served = await ServedSocket.StartAsync();

        var check = await RunCommand.ToEndAsync(["config", "check", "--config", file], Test);
        var apply = await RunCommand.ToEndAsync(["config", "apply", file, "--socket", served.Path], Test);

        Assert.Contains($"warning: {Reason}", check.Output, StringComparison.Ordinal);
        Assert.Equal(1, apply.Exit);
        Assert.Contains(Reason, apply.Errors, StringComparison.Ordinal);
        Assert.Empty(served.Source.Commands);
    }
}
