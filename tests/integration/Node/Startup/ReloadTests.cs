using Drcm.Node.Host.Files;
using Xunit;

namespace Drcm.Integration.Tests.Node.Startup;

/// <summary>What a service does with signals that do not end it, and with files that somebody else has
/// locked.</summary>
public sealed class ReloadTests : IDisposable
{
    private readonly StartupDirectory _directory = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private string Log => Path.Combine(_directory["log"], "drcm.log");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Hangup_FileWithAMistakeAndMovedLog_MistakeIsToldInANewLogAndTheDaemonRunsOn()
    {
        using var daemon = _directory.Start();
        await daemon.UntilSaidAsync("node.started", Test);
        File.Move(Log, Log + ".old");
        _directory.Write(_directory.Nodes(1) + "colour = red\n");
        await daemon.SignalAsync("HUP", Test);
        await daemon.UntilSaidAsync("reloaded ", Test);

        _directory.Write("[CM_NODE]\n");
        await daemon.SignalAsync("HUP", Test);
        await daemon.UntilSaidAsync("reload failed", Test);
        Assert.Equal(0, await daemon.TerminateAsync(Test));
        Assert.Contains("colour", await File.ReadAllTextAsync(Log, Test), StringComparison.Ordinal);
    }

    [Fact]
    public async Task UserSignals_ChangeTheDetailOfTheLog()
    {
        using var daemon = _directory.Start();
        await daemon.UntilSaidAsync("node.started", Test);
        await daemon.SignalAsync("USR1", Test);
        await daemon.UntilSaidAsync("log_level is 2", Test);
        await daemon.SignalAsync("USR2", Test);
        await daemon.UntilSaidAsync("log_level is 1", Test);
        Assert.Equal(0, await daemon.TerminateAsync(Test));
    }

    /// <summary>Backup programs and configuration tools lock files for a moment.</summary>
    [Fact]
    public async Task Start_FilesAreLockedByAnotherProcess_DaemonStartsAllTheSame()
    {
        using var configuration = FileLock.TryTake(_directory["cm.cfg"]);
        using var key = FileLock.TryTake(_directory.KeyFile);
        using var daemon = _directory.Start();
        await daemon.UntilSaidAsync("node.started", Test);
        Assert.Equal(0, await daemon.TerminateAsync(Test));
    }
}
