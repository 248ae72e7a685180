using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Drcm.Cli.Shell.Output;
using Drcm.Cli.Watching.Status;
using Drcm.Simulation.Cluster;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Status.Building;
using Xunit;

namespace Drcm.Property.Tests.Project.Tidy;

/// <summary>README opens with some rows of cm.cfg, and with the status that they give after a failover.</summary>
public sealed partial class ReadmeTests
{
    private static readonly string[] Listings = [.. Read().Split("```\n").Where((_, at) => at % 2 == 1)];

    [Fact]
    public void Status_AfterAPowerCutOfTheOwner_IsAsShown()
    {
        var nodes = Enumerable
            .Range(1, 3)
            .Select(n => $"[CM_NODE]\nnodename = n{n}\nhostname = n{n}\nkeep_alive_ip = 192.168.10.1{n}\n");
        var file = CmConfigReader.Read($"[CM_SERVER]\n{Listings[0]}{string.Concat(nodes)}witness = 1\n");
        var (world, asked) = (new World(1, file.Definition!, WorldRules.All), new NodeId("n2"));
        world.RunFor(TimeSpan.FromSeconds(6));
        FaultVerbs.Do(world, FaultStep.Parse("+0 power-off n1 - 600000"));
        world.RunFor(TimeSpan.FromSeconds(12));
        var facts = new DaemonFacts(asked, world.InForce, DateTimeOffset.UnixEpoch + world.Now, asked.Value);
        var status = StatusBuilder.Of(facts, world.Hosts[asked].Core!.SnapshotAt(world.Hosts[asked].Clock));
        status = status with
        {
            Nodes = [.. status.Nodes.Select(node => node with { Version = status.Nodes[0].Version })],
        };
        using var output = new StringWriter();
        var console = Terminal.Draw(output, isAnsi: false);
        console.Profile.Width = 80;

        console.Write(StatusPage.Drawn(status, console.Profile.Width));

        var shown = string.Join('\n', $"$ drcm status\n{output}".Split('\n').Select(line => line.TrimEnd()));
        Assert.Equal("", world.Violation);
        Assert.True(Times().Replace(shown, "") == Times().Replace(Listings[1], ""), $"README has to show:\n{shown}");
    }

    private static string Read([CallerFilePath] string here = "") =>
        File.ReadAllText(Path.Combine(Path.GetDirectoryName(here)!, "../../../../README.md"));

    [GeneratedRegex(@"\d\d:\d\d:\d\d", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Times();
}
