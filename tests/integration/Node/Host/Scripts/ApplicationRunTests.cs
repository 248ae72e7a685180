using Drcm.Node.Host.Scripts;
using Drcm.StateMachine.Configuration.Model;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

public sealed class ApplicationRunTests
{
    private readonly ScriptRunner _runner = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Calm]
    [Fact]
    public async Task RunAsync_AnotherUser_AccountGroupDirectoryAndGroupOfProcessesAreRight()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root to run a program as another user");
        ProcessGroup? group = null;
        var call = Start(
            Sample.Application(
                "daemon",
                "bin",
                "echo $(id -un):$(id -gn) $HOME $USER $PWD; ps -o pgid= -p $$ | tr -d ' '; echo x >/dev/stderr"
            )
        );
        var result = await _runner.RunAsync(call with { OnStarted = g => group = g }, Test);
        Assert.Equal($"daemon:bin /usr/sbin daemon /usr/sbin\n{group!.Id}\nx\n", result.Output);
        Assert.Equal(0, result.ExitCode);
    }

    [Fact]
    public async Task RunAsync_OwnAccount_LoginShellInItsHome()
    {
        var call = Start(
            Sample.Application(
                Me.User,
                Me.Group,
                "shopt -q login_shell && cd && echo $PWD; echo a; false; echo b | cat"
            )
        );
        var result = await _runner.RunAsync(call, Test);
        Assert.Equal($"{TestRun.Home}\na\nb\n", result.Output);
    }

    /// <summary>A program as in the documentation, with a home directory, several commands of which one fails, and a
    /// condition. It works for each action, and its files belong to the user and the group.</summary>
    [Calm]
    [Theory]
    [InlineData("start")]
    [InlineData("stop")]
    [InlineData("watch")]
    public async Task RunAsync_ProgramOfSeveralCommands_AsIfTypedByTheUserAfterLogin(string word)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root to run a program as another user");
        const string program = "echo ~; false; if [ -d ~ ]; then echo ~/util; fi; f=$(mktemp); stat -c %U:%G $f; rm $f";
        var call = ResourceCalls.For(
            Sample.Application("daemon", "bin", program, program, program),
            Enum.Parse<ScriptAction>(word, ignoreCase: true),
            Sample.Context
        )!;
        var result = await _runner.RunAsync(call, Test);
        Assert.Equal("/usr/sbin\n/usr/sbin/util\ndaemon:bin\n", result.Output);
        Assert.Equal(0, result.ExitCode);
    }

    [Theory]
    [InlineData("nobody-of-that-name", "root", "unknown user nobody-of-that-name")]
    [InlineData("root", "no-group-of-that-name", "unknown group no-group-of-that-name")]
    public async Task RunAsync_UnknownAccount_NotStartedWithTheReason(string user, string group, string expected)
    {
        var result = await _runner.RunAsync(Start(Sample.Application(user, group, "true")), Test);
        Assert.False(result.HasStarted);
        Assert.Contains(expected, result.Output, StringComparison.Ordinal);
    }

    private static ScriptCall Start(ApplicationDefinition application) =>
        ResourceCalls.For(application, ScriptAction.Start, Sample.Context)!;
}
