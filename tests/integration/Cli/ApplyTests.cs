using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>What <c>drcm config apply</c> adds to a file and asks before it sends it.</summary>
public sealed class ApplyTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public ApplyTests() =>
        File.WriteAllText(
            _file,
            """
            [CM_SERVER]
            self_fence = watchdog
            [CM_FILESYSTEMS]
            a, /dev/sda1, /srv/a, /bin/true
            [CM_SERVICES]
            db, postgresql, /bin/true
            web, nginx, /bin/true
            [CM_GROUPS]
            a, filesystem:a, service:db
            [CM_NODE]
            nodename = n1
            hostname = n1
            keep_alive_ip = 192.0.2.1
            node_groups = a
            node_services = web
            """
        );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Unproven_HostnamesChange_NamesOnlyTheNodeThatIsDown()
    {
        var nodes = Enumerable
            .Range(1, 3)
            .Select(n => $"[CM_NODE]\nnodename = n{n}\nhostname = typo{n}\nkeep_alive_ip = 192.0.2.{n}\n");
        var next = CmConfigReader.Read($"[CM_SERVER]\n{string.Concat(nodes)}").Definition!;

        var line = Assert.Single(Drcm.Cli.Configuration.ClusterCheck.Unproven(next, FakeDaemon.Status.Nodes));

        Assert.StartsWith("n3 is down, and its hostname changes to typo3:", line, StringComparison.Ordinal);
    }

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task Apply_UseThatWouldEnd_IsARowOfTheFileThatIsSent()
    {
        await using var served = await ServeAsync(
            new ConfigPreview([new UseLine("service:web", ["filesystem:a"])], [])
        );

        var result = await RunCommand.ToEndAsync(["config", "apply", _file, "--socket", served.Path], Token);

        Assert.True(result.Exit == 0, result.Errors);
        Assert.Contains(
            "added to [CM_OPTIONS] on every node: service:web, with=filesystem:a (assumed until now, because both "
                + "have the same nodes)",
            result.Output,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "If service:web can run without these file systems, delete the rows and apply the file again",
            result.Output,
            StringComparison.Ordinal
        );
        var sent = served.Source.Commands.Select(c => c.Request).OfType<ConfigApplyRequest>().Single();
        Assert.EndsWith("\nservice:web, with=filesystem:a\n", sent.ConfigText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Apply_GroupWillRunNowhereAndThereIsNoTerminal_IsListedAndApplied()
    {
        await using var served = await ServeAsync(
            new ConfigPreview([], [new DroppedLine("group:web", ["n2"], "no node has it at home")])
        );

        var result = await RunCommand.ToEndAsync(["config", "apply", _file, "--socket", served.Path], Token);

        Assert.True(result.Exit == 0, result.Errors);
        Assert.Contains(
            "no node runs these any more:\n  group:web, now on n2: no node has it at home\n",
            result.Errors,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("no", false)]
    [InlineData("yes", true)]
    [InlineData("Y", true)]
    public async Task Apply_GroupWillRunNowhereOnATerminal_Asks(string answer, bool isApplied)
    {
        await using var served = await ServeAsync(
            new ConfigPreview([], [new DroppedLine("group:web", ["n2"], "no node has it at home")])
        );

        var result = await RunCommand.ToEndAsync(
            ["config", "apply", _file, "--socket", served.Path],
            Token,
            typed: answer
        );

        Assert.Contains("Type yes to confirm that they are to stop", result.Errors, StringComparison.Ordinal);
        Assert.Equal(isApplied, served.Source.Commands.Any(c => c.Request.Command == ControlProtocol.ConfigApply));
    }

    [Theory]
    [InlineData("no", "", true, false)]
    [InlineData("yes", "", true, true)]
    [InlineData("no", "--yes", false, true)]
    [InlineData(null, "", false, true)]
    public async Task Apply_NodesLeave_AsksOnlyAtATerminal(string? typed, string option, bool asks, bool isApplied)
    {
        await using var served = await ServeAsync(new ConfigPreview([], []));
        served.Source.Shown = served.Source.Shown with { Nodes = FakeDaemon.Status.Nodes };
        string[] options = option.Length > 0 ? [option] : [];

        var result = await RunCommand.ToEndAsync(
            ["config", "apply", _file, .. options, "--socket", served.Path],
            Token,
            typed
        );

        Assert.Contains("use drcm node remove n2", result.Errors, StringComparison.Ordinal);
        Assert.Equal(asks, result.Errors.Contains("confirm that n2, n3 leave the cluster", StringComparison.Ordinal));
        Assert.Equal(isApplied, served.Source.Commands.Any(c => c.Request.Command == ControlProtocol.ConfigApply));
    }

    private static async Task<ServedSocket> ServeAsync(ConfigPreview preview)
    {
        var served = await ServedSocket.StartAsync();
        served.Source.Preview = preview;
        served.Source.Answer = new CommandAnswer(CommandOutcome.Committed, 58, []);
        served.Source.Shown = FakeDaemon.Status with
        {
            Cluster = FakeDaemon.Status.Cluster with { FeatureLevel = FeatureLevel.Newest },
            Nodes = [FakeDaemon.Status.Nodes[0]],
        };
        return served;
    }
}
