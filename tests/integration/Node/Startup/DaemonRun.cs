using System.Diagnostics;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Native;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.TestHosts;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Integration.Tests.Node.Startup;

/// <summary>A real drcmd with directories of its own, to test its output and its end. If it ends although the test
/// neither causes nor awaits that, the test fails.</summary>
internal sealed class DaemonRun : IDisposable
{
    private readonly Process _process;
    private readonly StringBuilder _text = new();
    private readonly Lock _lock = new();
    private readonly DaemonLife _life;

    private DaemonRun(Process process, string name)
    {
        _process = process;
        _life = new DaemonLife(name, () => process.HasExited ? process.ExitCode : null, () => Text, TestRecord.Current);
    }

    public string Text
    {
        get
        {
            lock (_lock)
                return _text.ToString();
        }
    }

    /// <param name="directory">Has cm.cfg and .auth. The run, log and spool directories are created in it.</param>
    public static DaemonRun Start(TemporaryDirectory directory, params string[] more) =>
        StartProgram(TestPrograms.Daemon, directory, more);

    /// <param name="program">Path of a drcmd, of this or of another release.</param>
    public static DaemonRun StartProgram(string program, TemporaryDirectory directory, params string[] more) =>
        StartCommand([program], directory, more);

    /// <param name="command">Arguments of env: variables, and then the path of a drcmd.</param>
    public static DaemonRun StartCommand(string[] command, TemporaryDirectory directory, params string[] more)
    {
        string[] configuration = more is ["--config", ..] ? more : ["--config", directory["cm.cfg"], .. more];
        Examine(configuration[1]);
        // Under nohup, the daemon would inherit that SIGHUP is ignored.
        string[] words = [.. TestPrograms.Patiently, "env", "--default-signal=HUP", .. command];
        var start = new ProcessStartInfo(words[0], words[1..])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        foreach (var word in configuration)
            start.ArgumentList.Add(word);
        foreach (var part in new[] { "run", "log", "spool" })
        {
            start.ArgumentList.Add($"--{part}-dir");
            start.ArgumentList.Add(directory[part]);
        }
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        // Applications run in a login shell. The profile of the account that runs the tests must not affect them.
        start.Environment["DRCM_HOME"] = directory.Root;
        var run = new DaemonRun(Process.Start(start)!, more is [.., "--node", var node] ? node : "the test");
        run._process.OutputDataReceived += (_, line) => run.Keep(line.Data);
        run._process.ErrorDataReceived += (_, line) => run.Keep(line.Data);
        run._process.BeginOutputReadLine();
        run._process.BeginErrorReadLine();
        return run;
    }

    /// <summary>Waits for the end of the daemon and until <see cref="Text"/> has all of its output, and returns the
    /// exit status.</summary>
    public async Task<int> ExitAsync(CancellationToken cancellationToken)
    {
        _life.ClaimEnd();
        return await Wait.ForAsync(
            "drcmd ends",
            async limit =>
            {
                await _process.WaitForExitAsync(limit);
                return _process.ExitCode;
            },
            cancellationToken,
            TellAsync
        );
    }

    public Task UntilSaidAsync(string words, CancellationToken cancellationToken) =>
        Wait.UntilAsync(
            $"drcmd says '{words}'",
            async limit =>
            {
                // Its last words may still be in the pipe.
                if (_process.HasExited)
                    await _process.WaitForExitAsync(limit);
                return Text.Contains(words, StringComparison.Ordinal);
            },
            cancellationToken,
            TellAsync
        );

    /// <summary>The story is about to do something, other than by the methods here, that ends the daemon.</summary>
    public void ExpectEnd() => _life.ExpectEnd();

    /// <summary>Sends SIGTERM for a planned shutdown, and returns the exit status.</summary>
    public async Task<int> TerminateAsync(CancellationToken cancellationToken)
    {
        ExpectEnd();
        await SignalAsync("TERM", cancellationToken);
        return await ExitAsync(cancellationToken);
    }

    /// <param name="name">Name of the signal, as the shell takes it.</param>
    public async Task SignalAsync(string name, CancellationToken cancellationToken)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -{name} {_process.Id}"]);
        await kill.WaitForExitAsync(cancellationToken);
    }

    public void Dispose()
    {
        _life.Close();
        if (!_process.HasExited)
            _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    /// <summary>Tells the record of the test which lease the daemon has.</summary>
    /// <exception cref="InvalidOperationException">The daemon's guard could reset this machine.</exception>
    private static void Examine(string configuration)
    {
        // The runtime refuses to open a file that a test has locked.
        using var file = Posix.Open(configuration, Posix.CloseOnExec, 0);
        if (file.IsInvalid)
            return;
        using var handle = new SafeFileHandle(file.DangerousGetHandle(), ownsHandle: false);
        using var reader = new StreamReader(new FileStream(handle, FileAccess.Read));
        if (CmConfigReader.Read(reader.ReadToEnd()).Definition is not { } definition)
            return;
        if (definition.SelfFence != SelfFence.Off)
            throw new InvalidOperationException($"{configuration} has self_fence: use a {nameof(TestHost)}");
        TestRecord.Current?.RunsAgainst(definition.Timing.Lease);
    }

    private Task<string> TellAsync() => Task.FromResult($"it said:\n{Text}");

    private void Keep(string? line)
    {
        if (line is null)
            return;
        lock (_lock)
            _text.Append(line).Append('\n');
    }
}
