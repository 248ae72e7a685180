using System.Text.Json;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

public sealed class CommandTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Status_NoDaemon_NamesTheSocketAndTheRemedy()
    {
        var result = await DrcmAsync("status", "--socket", "/nonexistent/drcm.sock");

        Assert.Equal(3, result.Exit);
        Assert.Contains("/nonexistent/drcm.sock", result.Errors, StringComparison.Ordinal);
        Assert.Contains("systemctl start drcm", result.Errors, StringComparison.Ordinal);
        Assert.Equal("", result.Output);
    }

    [Fact]
    public async Task Status_IntoAPipe_IsAPlainTableWithHealth()
    {
        await using var served = await ServedSocket.StartAsync();

        var result = await DrcmAsync("status", "--socket", served.Path);

        Assert.Equal(0, result.Exit);
        Assert.Contains("on backup, 2 failed", result.Output, StringComparison.Ordinal);
        Assert.Contains("1 node down: n3;", result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("is protected by", result.Output, StringComparison.Ordinal);
        var verbose = (await DrcmAsync("status", "--verbose", "--socket", served.Path)).Output;
        Assert.Contains("\nn1 is protected by its guard, NOT by a kernel gate\n\n", verbose, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', result.Output);
    }

    [Fact]
    public async Task StatusCheck_Degraded_IsANagiosWarning()
    {
        await using var served = await ServedSocket.StartAsync();

        var result = await DrcmAsync("status", "--check", "--socket", served.Path);

        Assert.Equal(1, result.Exit);
        Assert.StartsWith("DRCM WARNING: ", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task StatusCheck_NoDaemon_IsANagiosUnknownOnTheStreamThatIsRead()
    {
        var result = await DrcmAsync("status", "--check", "--socket", "/nonexistent/drcm.sock");

        Assert.Equal(3, result.Exit);
        Assert.StartsWith("DRCM UNKNOWN: ", result.Output, StringComparison.Ordinal);
        Assert.Contains("systemctl start drcm", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ping_OneNodeSilent_Fails()
    {
        await using var served = await ServedSocket.StartAsync();

        var result = await DrcmAsync("ping", "--socket", served.Path);

        Assert.Equal(1, result.Exit);
        Assert.Contains("n3 at 127.0.0.1: silent for 9000 ms", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task EventsTail_SinceSenseless_IsUsage()
    {
        var result = await DrcmAsync(
            "events",
            "tail",
            "--since",
            "yesterday-ish",
            "--socket",
            "/nonexistent/drcm.sock"
        );

        Assert.Equal(2, result.Exit);
        Assert.Contains("2026-11-22 10:00", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--fault", "freeze", "is not built yet")]
    [InlineData("--nodes", "1", "use 2 to 9")]
    [InlineData("--config", "/nonexistent/cm.cfg", "name a readable cm.cfg")]
    public async Task Demo_SenselessArgument_IsRefused(string option, string value, string expected)
    {
        var result = await DrcmAsync("demo", option, value);

        Assert.NotEqual(0, result.Exit);
        Assert.Contains(expected, result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ConfirmDown_NoTerminalAndNotSaidYes_AsksForItAndChangesNothing()
    {
        await using var served = await ServedSocket.StartAsync();

        var result = await RunCommand.ToEndAsync(["node", "confirm-down", "n3", "--socket", served.Path], Token);

        Assert.Equal(2, result.Exit);
        Assert.Contains("give --yes when you have seen that the host is off", result.Errors, StringComparison.Ordinal);
        Assert.Empty(served.Source.Commands);
    }

    [Fact]
    public async Task ClusterRecover_DryRun_TellsWhoIsLostAndWhatStartsAndAsksNobody()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Recovery = Possible with { Starts = Possible.Starts.Add("postgres:shop@n2") };

        var result = await DrcmAsync("cluster", "recover", "--dry-run", "--socket", served.Path);

        Assert.Equal(0, result.Exit);
        Assert.StartsWith("Missing: n2, not heard since ", result.Output, StringComparison.Ordinal);
        Assert.Contains(
            "\nMissing: n3, which is reachable with a new spool, and joins again by itself\nContinues: n1\n",
            result.Output,
            StringComparison.Ordinal
        );
        Assert.Contains("Runs there from now on: ip:web@n1", result.Output, StringComparison.Ordinal);
        Assert.Contains(
            "\nLost: rows of postgres:shop that only the missing hosts have, also acknowledged ones.",
            result.Output,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "Keep n2 off the network until its spool is erased (/var/spool/drcm)",
            result.Output,
            StringComparison.Ordinal
        );
        Assert.Empty(served.Source.Commands);
    }

    [Fact]
    public async Task ClusterRecover_MajorityReachable_IsRefusedWithTheRemedy()
    {
        await using var served = await ServedSocket.StartAsync();

        var result = await DrcmAsync("cluster", "recover", "--yes", "--socket", served.Path);

        Assert.Equal(1, result.Exit);
        Assert.Equal("drcm: refused: 2 of 3 voters are reachable, which is a majority; wait\n", result.Errors);
        Assert.Empty(served.Source.Commands);
    }

    [Fact]
    public async Task ClusterRecover_NoTerminalAndNotSaidYes_AsksForItAndChangesNothing()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Recovery = Possible;

        var result = await RunCommand.ToEndAsync(["cluster", "recover", "--socket", served.Path], Token);

        Assert.Equal(2, result.Exit);
        Assert.Contains(
            "give --yes when you have seen that the missing hosts are off",
            result.Errors,
            StringComparison.Ordinal
        );
        Assert.Empty(served.Source.Commands);
    }

    [Fact]
    public async Task ClusterRecover_SaidYes_VouchesForTheNodesThatWereShown()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Recovery = Possible;
        served.Source.Answer = new CommandAnswer(CommandOutcome.Committed, 58, ["the cluster continues on n1"]);

        var result = await DrcmAsync(
            "cluster",
            "recover",
            "--yes",
            "--reason",
            "the rack burnt",
            "--socket",
            served.Path
        );

        Assert.Equal(0, result.Exit);
        var asked = Assert.Single(served.Source.Commands).Request;
        var recover = Assert.IsType<ClusterRecoverRequest>(asked);
        Assert.Equal("the rack burnt", recover.Reason);
        Assert.Equal(["n2", "n3"], recover.LostNodes!.Value);
    }

    [Fact]
    public async Task ResourceMove_ShortNameOfOneSlot_AsksForThatSlotAndSaysTheAnswerWordForWord()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Answer = new CommandAnswer(
            CommandOutcome.Refused,
            0,
            ["ip:web@n1 is unknown: n2 may still run it"]
        );

        var result = await DrcmAsync("resource", "move", "web", "n2", "--socket", served.Path);

        Assert.Equal(1, result.Exit);
        Assert.Equal("drcm: refused: ip:web@n1 is unknown: n2 may still run it\n", result.Errors);
        var asked = Assert.Single(served.Source.Commands).Request;
        Assert.Equal(new ResourceMoveRequest("ip:web@n1", "n2"), asked);
    }

    [Theory]
    [InlineData("stop", ControlProtocol.ResourceStop, "web", "ip:web@n1")]
    [InlineData("start", ControlProtocol.ResourceStart, "ip:web", "ip:web@n1")]
    [InlineData("restart", ControlProtocol.ResourceRestart, "group:pg", "group:pg")]
    public async Task ResourceSwitch_NameOfASlotOrGroup_AsksForThat(
        string word,
        string command,
        string name,
        string resource
    )
    {
        await using var served = await ServedSocket.StartAsync();

        await DrcmAsync("resource", word, name, "--socket", served.Path);

        var asked = Assert.Single(served.Source.Commands).Request;
        Assert.Equal((command, resource), (asked.Command, ((IResourceRequest)asked).Resource));
    }

    [Theory]
    [InlineData("move", "ip:shop@n1")]
    [InlineData("stop", "group:shop")]
    public async Task Resource_NicknameOfAGroupAndOfItsMembers_MeansTheGroup(string word, string resource)
    {
        await using var served = await ServedSocket.StartAsync();
        var address = FakeDaemon.Status.Slots[0] with { Slot = "ip:shop@n1", Nickname = "shop", Group = "group:shop" };
        var service = address with { Slot = "service:shop@n1", Kind = "service" };
        served.Source.Shown = FakeDaemon.Status with { Slots = [address, service] };

        await DrcmAsync("resource", word, "shop", "--socket", served.Path);

        Assert.Equal(resource, ((IResourceRequest)Assert.Single(served.Source.Commands).Request).Resource);
    }

    [Theory]
    [InlineData("help", "Run the cluster:")]
    [InlineData("--help", "Run the cluster:")]
    [InlineData("help --all", "postgres switchover")]
    [InlineData("--help --all", "postgres switchover")]
    [InlineData("node", "drcm node standby n1 --wait")]
    [InlineData("sync begin --help", "--new-list")]
    [InlineData("help status", "--watch")]
    [InlineData("resource move --help", "--dry-run")]
    public async Task Help_AskedInAnyWay_IsPrinted(string words, string text)
    {
        var result = await DrcmAsync(words.Split(' '));

        Assert.Equal((0, ""), (result.Exit, result.Errors));
        Assert.Contains(text, result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ResourceClear_NameOfNoSlot_IsRefusedBeforeAnybodyIsAsked()
    {
        await using var served = await ServedSocket.StartAsync();

        var result = await DrcmAsync("resource", "clear", "nosuch", "--socket", served.Path);

        Assert.Equal(1, result.Exit);
        Assert.Contains("there is no resource nosuch; ", result.Errors, StringComparison.Ordinal);
        Assert.Empty(served.Source.Commands);
    }

    [Theory]
    [InlineData("nosuch", "not_found", 1)]
    [InlineData("group:nosuch", "not_found", 1)]
    [InlineData("web", "invalid", 2)]
    public async Task ResourceMove_NameThatIsNoSlot_ItsJsonSaysWhy(string name, string refusal, int exit)
    {
        await using var served = await ServedSocket.StartAsync();
        var slot = FakeDaemon.Status.Slots[0];
        var second = slot with { Slot = "service:web@n2", Kind = "service" };
        served.Source.Shown = FakeDaemon.Status with { Slots = [slot, second] };

        var result = await DrcmAsync("resource", "move", name, "n2", "--json", "--socket", served.Path);

        var answer = JsonElement.Parse(result.Output);
        Assert.Equal(
            (exit, "refused", refusal),
            (result.Exit, answer.GetProperty("outcome").GetString(), answer.GetProperty("refusal").GetString())
        );
        Assert.Equal($"drcm: {answer.GetProperty("lines")[0]}\n", result.Errors);
    }

    [Fact]
    public async Task NodeStandby_RefusedByAnOlderDaemon_ItsJsonHasNoReasonForPrograms()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Answer = new CommandAnswer(CommandOutcome.Refused, 0, ["n1 stands by already"]);

        var result = await DrcmAsync("node", "standby", "n1", "--json", "--socket", served.Path);

        Assert.Equal("""{"outcome":"refused","index":0,"lines":["n1 stands by already"]}""", result.Output.Trim());
    }

    private static RecoveryPlan Possible { get; } =
        new(
            "n1",
            "",
            "",
            [
                new MissingLine("n2", 90_000, null, HasNewSpool: false),
                new MissingLine("n3", 20, null, HasNewSpool: true),
            ],
            ["n1"],
            ["ip:web@n1"],
            57,
            DateTimeOffset.UnixEpoch,
            "/var/spool/drcm"
        );

    private static Task<ProgramResult> DrcmAsync(params string[] arguments) => RunCommand.ToEndAsync(arguments, Token);
}
