using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Directories;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>The commands that one push of a mirror runs.</summary>
public sealed class TransferTests
{
    [Theory]
    [InlineData(24, "/aside/1", true)]
    [InlineData(24, "", false)]
    [InlineData(0, "/aside/1", false)]
    public async Task Run_FilesVanishDuringAPushThatSetsAside_KeepsThoseOfTheReceiver(int exit, string aside, bool kept)
    {
        var commands = await PushAsync("/srv/www", aside, [exit]);

        Assert.Equal(kept, commands[^1].Contains("--link-dest", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(100, new[] { 24 }, 2)]
    [InlineData(100, new[] { 24, 24, 24, 24 }, 3)]
    [InlineData(100, new[] { 0 }, 1)]
    [InlineData(0, new[] { 24 }, 1)]
    public async Task Run_FilesVanishDuringAPushThatDeletes_RunsAgainUpToTwice(int deleted, int[] exitCodes, int runs)
    {
        var commands = await PushAsync("/srv/mail", "", exitCodes, $"Number of deleted files: {deleted}");

        Assert.Equal(runs, commands.Count);
    }

    [Fact]
    public async Task Run_WildcardsInTheDirectory_MatchNoOtherDirectory()
    {
        var command = Assert.Single(await PushAsync("/srv/a[1]*?", "", [0]));

        Assert.EndsWith(" /srv/a[1]*?/ root@192.0.2.2:/srv/a[[]1][*][?]/", command, StringComparison.Ordinal);
    }

    private static async Task<List<string>> PushAsync(
        string directory,
        string aside,
        int[] exitCodes,
        string output = ""
    )
    {
        var text = $"""
            [CM_SERVER]
            [CM_IPADDRS]
            web, 192.0.2.9, nodes=all
            [CM_REPLICATION]
            www, ip:web, {directory}, mirror
            [CM_NODE]
            nodename = a
            hostname = a
            keep_alive_ip = 192.0.2.1
            [CM_NODE]
            nodename = b
            hostname = b
            keep_alive_ip = 192.0.2.2
            """;
        var definition = CmConfigReader.Read(text).Definition!;
        var (row, permission) = (definition.Replications[0], new PeerAnswer("", "/lock", Aside: aside));
        List<string> commands = [];
        var transfer = new Transfer(row, definition.Nodes[1], permission, row.Timeout, (words, _) =>
        {
            commands.Add(string.Join(' ', words));
            var exitCode = exitCodes.ElementAtOrDefault(commands.Count - 1);
            return Task.FromResult(new ScriptResult(exitCode, TimedOut: false, Killed: false, output, TimeSpan.Zero));
        });

        Assert.Equal(PushOutcome.Complete, (await transfer.RunAsync(isDryRun: false)).Outcome);
        return commands;
    }
}
