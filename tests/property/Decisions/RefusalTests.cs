using System.Runtime.CompilerServices;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Decisions;
using Xunit;

namespace Drcm.Property.Tests.Decisions;

/// <summary>Refused commands, as programs see them.</summary>
public sealed class RefusalTests
{
    [Theory]
    [InlineData("standby n9", RefusalCode.NotFound)]
    [InlineData("move service:web@n9 n1", RefusalCode.NotFound)]
    [InlineData("stop group:none", RefusalCode.NotFound)]
    [InlineData("maintenance on n9", RefusalCode.NotFound)]
    [InlineData("fenced n9", RefusalCode.NotFound)]
    [InlineData("activate n1", RefusalCode.Unchanged)]
    [InlineData("move service:web@n1", RefusalCode.Unchanged)]
    [InlineData("clear service:web@n1", RefusalCode.Unchanged)]
    [InlineData("start service:web@n1", RefusalCode.Unchanged)]
    [InlineData("maintenance off", RefusalCode.Unchanged)]
    [InlineData("maintenance off n1", RefusalCode.Unchanged)]
    [InlineData("move service:web@n1 n3", RefusalCode.CannotRun)]
    [InlineData("fenced n1", RefusalCode.MayStillRun)]
    [InlineData("standby n1 until 00:00", RefusalCode.Invalid)]
    public void Decide_CommandThatIsRefused_HasTheCode(string command, RefusalCode code) =>
        Assert.Equal(code, CodeOf([], command));

    [Theory]
    [InlineData("standby n2", "move service:web@n1 n2", RefusalCode.CannotRun)]
    [InlineData("maintenance on", "stop service:web@n1", RefusalCode.Maintenance)]
    [InlineData("maintenance on", "maintenance on", RefusalCode.Unchanged)]
    [InlineData("maintenance on n1", "move service:web@n1 n2", RefusalCode.Maintenance)]
    [InlineData("stop service:web@n1", "stop service:web@n1", RefusalCode.Unchanged)]
    [InlineData("stop service:web@n1", "restart service:web@n1", RefusalCode.NotYet)]
    public void Decide_CommandAfterAnother_HasTheCode(string first, string second, RefusalCode code) =>
        Assert.Equal(code, CodeOf([$"command {first}", "quietly run"], second));

    [Fact]
    public void Decide_ConfigurationInForce_IsUnchanged()
    {
        var cluster = Begin().Cluster;
        var state = cluster.State;

        var again = Decider.Decide(state, new Configure(state.DefinitionText, state.ConfigurationFile));

        Assert.Equal(RefusalCode.Unchanged, Assert.Single(again.Refusals).Code);
        Assert.Equal(
            RefusalCode.Invalid,
            Assert.Single(Decider.Decide(state, new Configure("nonsense")).Refusals).Code
        );
    }

    [Fact]
    public void Decide_EndInAClusterOfTheFormerLevel_NeedsAnUpgrade()
    {
        var run = Begin("quietly boot n1");
        var former = run.Cluster.State with { Level = FeatureLevel.Second };

        var decision = Decider.Decide(former, Commands.Parse(run, ["standby", "n1", "for", "60"]));

        Assert.Equal(RefusalCode.NeedsUpgrade, Assert.Single(decision.Refusals).Code);
    }

    [Fact]
    public void Words_OnThePageOfTheProtocol_AreThoseOfTheCode()
    {
        var page = File.ReadAllLines(
            Path.Combine(Path.GetDirectoryName(Here())!, "../../../docs/internals/control-protocol.md")
        );

        var words = page.SkipWhile(l => !l.StartsWith("| `refusal`", StringComparison.Ordinal))
            .Skip(2)
            .TakeWhile(l => l.StartsWith('|'))
            .Select(l => l.Split('`')[1]);

        Assert.Equal(Enum.GetValues<RefusalCode>().Select(c => c.Word()).Order(), words.Order());
    }

    private static RefusalCode CodeOf(string[] before, string command)
    {
        var run = Begin(before);
        return Assert.Single(run.Cluster.Ask(Commands.Parse(run, command.Split(' '))).Refusals).Code;
    }

    private static StoryRun Begin(params string[] lines)
    {
        var run = new StoryRun();
        foreach (var line in (string[])["upgrade n1 n2 n3", "config three", "boot n1 n2 n3", "quietly run", .. lines])
            Verbs.Run(run, line);
        return run;
    }

    private static string Here([CallerFilePath] string path = "") => path;
}
