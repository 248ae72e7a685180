using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Ocf;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Ocf;

/// <summary>The rows for clouds in docs/addresses.md. Their agents ask the provider about this machine, so no test runs
/// one: they are only read.</summary>
public sealed partial class RoutedAddressesPageTests
{
    private static readonly string Page = File.ReadAllText($"{Here()}/../../../../docs/addresses.md")
        .Split("\n## Clouds and routed networks\n")[1];

    public static TheoryData<string> Examples =>
        new(
            Block()
                .Matches(Page)
                .Select(b => b.Groups["text"].Value)
                .Where(t => t.StartsWith("[CM_", StringComparison.Ordinal))
        );

    [Theory]
    [MemberData(nameof(Examples))]
    public void Rows_OfThePage_AreReadWithoutFindings(string example) =>
        Assert.Equal([], Read(example).Diagnostics.Select(d => d.Render("cm.cfg")));

    /// <summary>Without these, drcm shows an address as running that no client reaches.</summary>
    [Theory]
    [InlineData("azure-lb port", "nc=/usr/bin/socat")]
    [InlineData("aws-vpc-move-ip interface", "monapi=true")]
    [InlineData("aws-vpc-move-ip interface", "probe=script")]
    [InlineData("hetzner-ip.sh", "probe=script")]
    [InlineData("net.len = 32", "net.len = 128")]
    public void Recipe_OfThePage_HasWhatItsProviderNeeds(string recipe, string needed) =>
        Assert.Contains(Block().Matches(Page).Select(b => b.Value), text =>
            text.Contains(recipe, StringComparison.Ordinal) && text.Contains(needed, StringComparison.Ordinal)
        );

    [Calm]
    [Theory]
    [MemberData(nameof(Examples))]
    public void Parameters_OfThePage_AreInTheMetadataOfTheirAgent(string example)
    {
        var rows = Read(example).Definition!.Resources.OfType<ScriptedDefinition>();
        foreach (var agent in rows.Select(r => r.Agent).OfType<OcfAgent>())
        {
            Assert.SkipUnless(File.Exists(agent.Path), "needs the agents (apt-get install resource-agents)");
            var source = File.ReadAllText(agent.Path);
            Assert.All(agent.Parameters, p =>
                Assert.Contains($"<parameter name=\"{p.Name}\"", source, StringComparison.Ordinal)
            );
        }
    }

    /// <summary>The example, with two nodes. Its rows say where they run.</summary>
    private static CmConfigFile Read(string example) =>
        CmConfigReader.Read(
            $"""
            {(example.Contains("[CM_SERVER]", StringComparison.Ordinal) ? "" : "[CM_SERVER]")}
            {example}
            [CM_NODE]
            nodename = n1
            hostname = n1
            keep_alive_ip = 10.0.0.11
            [CM_NODE]
            nodename = n2
            hostname = n2
            keep_alive_ip = 10.0.0.12
            """
        );

    private static string Here([CallerFilePath] string here = "") => Path.GetDirectoryName(here)!;

    [GeneratedRegex(
        "^```\\w*\n(?<text>.*?)^```",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline | RegexOptions.Singleline,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Block();
}
