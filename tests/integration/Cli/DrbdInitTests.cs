using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary><c>drcm drbd init</c> with two daemons that answer as a test wants.</summary>
public sealed class DrbdInitTests
{
    private static readonly string[] Words = ["drbd", "init", "r0", "--disk", "/dev/vdb,/dev/sdc", "--nodes", "n1,n2"];

    private readonly List<string> _steps = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Init_DryRun_ShowsThePlanWithTheFileAndOnlyLooks()
    {
        var result = await RunAsync(Answer, "--dry-run");

        Assert.Equal((0, ""), (result.Exit, result.Errors));
        Assert.StartsWith(
            "r0 keeps 10 GB the same on /dev/vdb of n1 and /dev/sdc of n2.\nBoth disks are overwritten. ",
            result.Output,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "DRBD uses TCP port 7790 between 192.0.2.1 and 192.0.2.2; a firewall has to let it pass.\n",
            result.Output,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "    on h2 { disk /dev/sdc; address 192.0.2.2:7790; node-id 1; }\n",
            result.Output,
            StringComparison.Ordinal
        );
        Assert.Equal(["n1 Look", "n2 Look"], _steps.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Init_SaidYes_ReturnsWhenTheSecondCopyIsComplete()
    {
        var left = 2;
        var result = await RunAsync(
            (node, order) =>
                order.Step == DiskStep.Progress
                    ? new DiskHost(node, "") { IsDone = left-- == 0, Synchronised = 50 }
                    : Answer(node, order),
            "--yes"
        );

        Assert.Equal((0, ""), (result.Exit, result.Errors));
        Assert.Equal(
            ["n1 Create", "n2 Create", "n1 Begin", "n2 Progress"],
            _steps
                .Skip(2)
                .Distinct()
                .OrderBy(s =>
                    s.Split(' ')[1] switch
                    {
                        "Create" => 0,
                        "Begin" => 1,
                        _ => 2,
                    }
                )
                .ThenBy(s => s)
        );
        Assert.Contains(
            "r0 is the same on n1 and n2.\nTo use it, write into cm.cfg, and run drcm config apply:\n",
            result.Output,
            StringComparison.Ordinal
        );
        const string row = "data, drbd:r0, /srv/data, /etc/drcm/resources/nfs.sh --type ext4 --kill-users\n";
        Assert.Contains(row, result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Init_DiskHasData_IsRefusedBeforeAnythingIsWritten()
    {
        var result = await RunAsync(
            (node, order) => Answer(node, order) with { Problem = node == "n2" ? "/dev/sdc has data (ext4)" : "" },
            "--yes"
        );

        Assert.Equal((1, "drcm: refused: n2: /dev/sdc has data (ext4)\n"), (result.Exit, result.Errors));
        Assert.All(_steps, s => Assert.EndsWith("Look", s, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Init_OneHostFails_BothUndoTheirPart()
    {
        var result = await RunAsync(
            (node, order) =>
                (node, order.Step) == ("n2", DiskStep.Create)
                    ? new DiskHost(node, "drbdadm up r0: exit 10")
                    : Answer(node, order),
            "--yes"
        );

        Assert.Equal((1, "drcm: n2: drbdadm up r0: exit 10\n"), (result.Exit, result.Errors));
        Assert.Equal(["n1 Undo", "n2 Undo"], _steps[^2..].Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Init_UndoFailsToo_ShowsBothErrors()
    {
        var result = await RunAsync(
            (node, order) =>
                node == "n2" && order.Step != DiskStep.Look
                    ? new DiskHost(node, $"{order.Step} failed")
                    : Answer(node, order),
            "--yes"
        );

        Assert.Equal(
            (1, "drcm: n2: Create failed\ndrcm: the setup could not be undone: n2: Undo failed\n"),
            (result.Exit, result.Errors)
        );
    }

    [Fact]
    public async Task Init_OneAnswerIsLost_AsksAgainAndUndoesNothing()
    {
        var asked = 0;
        var result = await RunAsync(
            (node, order) => order.Step == DiskStep.Begin && asked++ == 0 ? Silent(node) : Answer(node, order),
            "--yes"
        );

        Assert.Equal((0, ""), (result.Exit, result.Errors));
        Assert.DoesNotContain("n1 Undo", _steps);
    }

    [Fact]
    public async Task Init_SecondHostIsLostWhileItCopies_DoesNotCallTheCopiesTheSame()
    {
        var result = await RunAsync(
            (node, order) => order.Step == DiskStep.Progress ? Silent(node) : Answer(node, order),
            "--yes"
        );

        Assert.Equal(1, result.Exit);
        Assert.DoesNotContain("is the same on n1 and n2", result.Output, StringComparison.Ordinal);
        Assert.Contains("drbdadm status r0 shows whether", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("drbd init r0 --disk /dev/vdb --nodes n1", "'n1' does not name two nodes; write --nodes n1,n2")]
    [InlineData("drbd init ../r0 --disk /dev/vdb --nodes n1,n2", "'../r0' cannot be the name of a resource")]
    [InlineData("drbd init r0 --disk /dev/vdb --nodes n1,n2 --type e/4", "'e/4' is not a type of file systems")]
    [InlineData(
        "drbd init r0 --disk /dev/vdb --nodes n1,n2",
        "drbd init asks for confirmation, and there is no terminal; see it with --dry-run, then give --yes"
    )]
    public async Task Init_WrongWordsOrNoTerminal_IsRefusedWithTheRemedy(string words, string error)
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Disks = Answer;
        var result = await RunCommand.ToEndAsync([.. words.Split(' '), "--socket", served.Path], Token);

        Assert.Equal(2, result.Exit);
        Assert.StartsWith($"drcm: {error}", result.Errors, StringComparison.Ordinal);
    }

    private static DiskHost Silent(string node) => new(node, "it cannot be asked") { IsSilent = true };

    private static DiskHost Answer(string node, DiskOrder order) =>
        new(node, "")
        {
            Hostname = $"h{node[1..]}",
            Address = $"192.0.2.{node[1..]}",
            Bytes = 10L << 30,
            Version = 9,
            Ports = node == "n1" ? [7789] : [],
        };

    private async Task<ProgramResult> RunAsync(Func<string, DiskOrder, DiskHost> answer, string option)
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Disks = (node, order) =>
        {
            lock (_steps)
                _steps.Add($"{node} {order.Step}");
            return answer(node, order);
        };
        return await RunCommand.ToEndAsync([.. Words, option, "--socket", served.Path], Token);
    }
}
