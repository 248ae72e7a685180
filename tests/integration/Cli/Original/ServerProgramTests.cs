using Drcm.Cli.Migration.Original;
using Drcm.StateMachine.Configuration.Describing;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Original;

/// <summary>drcm under the name drcm_server, as a process.</summary>
[Calm]
public sealed class ServerProgramTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("drcm-test-").FullName;

    public ServerProgramTests()
    {
        Server = $"{_directory}/drcm_server";
        File.CreateSymbolicLink(Server, RunProgram.Drcm);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Server { get; }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task CheckConfig_NoFile_WritesADefaultOneAndNextTimeChecksIt()
    {
        var file = $"{_directory}/test1.cfg";

        var first = await RunAsync($"--config-file={file}", "--check-config");
        var second = await RunAsync($"--config-file={file}", "--check-config");

        Assert.Equal((0, ConfigTemplate.Text), (first.Exit, await File.ReadAllTextAsync(file, Token)));
        Assert.Equal(1, second.Exit);
        Assert.Contains(
            "drcm_server: ERROR - The hostname of this server does not match any node hostname in config file",
            second.Output,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Help_AndVersion_ExitZero()
    {
        Assert.Equal(0, (await RunAsync("--help")).Exit);
        Assert.Equal(0, (await RunAsync("--version")).Exit);
        Assert.All([ServerArguments.Parse(["--HELP"]), ServerArguments.Parse(["--?"])], a => Assert.True(a.WantsHelp));
        Assert.Equal(Captured.Read("help-healthy.txt"), (await RunAsync("--client", "--command=help")).Output);
    }

    [Fact]
    public async Task UnknownOption_IsNamed()
    {
        var result = await RunAsync("--chek-config");

        Assert.Equal(1, result.Exit);
        Assert.Contains("unknown option --chek-config", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_FromAPipe_RunsEachLineWithoutAPrompt()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Shown = Situations.FailedOverStatus;
        var run = Path.GetDirectoryName(served.Path);

        var result = await RunProgram.ToEndAsync(
            "/bin/sh",
            [
                "-c",
                "printf 'ping -n vm2.example.com\\nping -nnobody\\nrstats nobody\\n\\ncm_stat\\nquit\\nrstats\\n' | "
                    + $"{Server} --client --config-file={Captured.Path("cm.cfg")} --run-dir={run}",
            ],
            Token
        );

        Assert.Equal(
            "ping vm2.example.com\nping cmnode2@10.77.0.2 successful\nping vm2.example.com successful\nping nobody\n"
                + "ping ERROR no cluster node found for nobody\nrstats ERROR no cluster node found for nobody\n"
                + Captured.Read("cm_stat-failedover.txt"),
            result.Output
        );
        Assert.Equal(0, result.Exit);
    }

    [Fact]
    public async Task Ping_OneNodeDown_Fails()
    {
        await using var served = await ServedSocket.StartAsync();
        served.Source.Shown = Situations.FailedOverStatus;

        var result = await RunAsync(
            "--client",
            "--command=ping",
            $"--config-file={Captured.Path("cm.cfg")}",
            $"--run-dir={Path.GetDirectoryName(served.Path)}"
        );

        Assert.Equal(1, result.Exit);
    }

    [Fact]
    public void Arguments_OfTheDaemon_AreHandedOn()
    {
        var arguments = ServerArguments.Parse([
            "--config-file=/x/cm.cfg",
            "--log-file=a.log",
            "--log-level=5",
            "--log-file-clear",
            "--log-disable",
            "--debug",
            "--DEBUG-LEVEL=2",
            "--verbose=1",
            "-v",
            "-D",
        ]);

        Assert.Equal(
            [
                "--config",
                "/x/cm.cfg",
                "--log-file",
                "a.log",
                "--log-level",
                "5",
                "--log-file-clear",
                "--log-disable",
                "--debug",
                "--debug-level",
                "2",
                "--verbose=1",
                "--verbose",
                "--debug",
            ],
            arguments.DaemonWords
        );
    }

    private Task<ProgramResult> RunAsync(params string[] arguments) => RunProgram.ToEndAsync(Server, arguments, Token);
}
