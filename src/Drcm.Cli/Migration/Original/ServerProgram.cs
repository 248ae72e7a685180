using System.Runtime.InteropServices;
using Drcm.Cli.Help;
using Drcm.Cli.Watching;

namespace Drcm.Cli.Migration.Original;

/// <summary>drcm when it is called as <c>drcm_server</c>: the command line, the output formats and the exit codes of
/// the DataReel Cluster Manager 1.41.</summary>
internal static class ServerProgram
{
    public const string Name = "drcm_server";

    /// <summary>Name of the daemon in process lists. Both <c>pidof drcm_server</c> and <c>pidof drcmd</c> find
    /// it.</summary>
    private const string DaemonTitle = $"drcmd: /usr/sbin/{Name}";

    /// <summary>Whether the program was called as <c>drcm_server</c>. Only the name counts, not how drcm was
    /// installed.</summary>
    public static bool IsCalled => Path.GetFileName(CalledName()) == Name;

    public static async Task<int> RunAsync(string[] words, Terminal terminal)
    {
        ServerArguments arguments;
        try
        {
            arguments = ServerArguments.Parse(words);
        }
        catch (FormatException e)
        {
            terminal.Error.WriteLine($"{Name}: {e.Message}; {Name} --help lists the options");
            return ExitCodes.Failed;
        }
        if (arguments.WantsHelp)
        {
            terminal.Out.Write(ServerTexts.Help);
            return ExitCodes.Success;
        }
        if (arguments.WantsVersion)
        {
            terminal.Out.Write(ServerTexts.Version(VersionCommand.Own));
            return ExitCodes.Success;
        }
        if (arguments.ChecksConfig)
            return CheckConfig.Run(terminal, arguments.ConfigFile);
        if (!arguments.IsClient && arguments.Command is null)
            return LogCommand.Become(terminal, [.. arguments.DaemonWords], DaemonTitle);
        using var interrupt = new CancellationTokenSource();
        using var ctrlC = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
        using var quit = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, Interrupt);
        return await ClientAsync(terminal, arguments, interrupt.Token);

        void Interrupt(PosixSignalContext signal)
        {
            signal.Cancel = true;
            interrupt.Cancel();
        }
    }

    private static async Task<int> ClientAsync(
        Terminal terminal,
        ServerArguments arguments,
        CancellationToken cancellationToken
    )
    {
        var commands = new ClientCommands(arguments, terminal.Out, terminal.Error);
        try
        {
            return arguments.Command is { } command
                ? await commands.RunAsync(command, cancellationToken)
                : await new ServerConsole(terminal, commands).RunAsync(cancellationToken);
        }
        catch (ControlException e)
        {
            await terminal.Error.WriteLineAsync($"{Name}: {e.Text}", CancellationToken.None);
            return e.Code;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCodes.Interrupted;
        }
    }

    /// <summary>The runtime only knows the name of the assembly; the kernel knows the command that was typed.</summary>
    private static string CalledName()
    {
        try
        {
            var words = File.ReadAllText("/proc/self/cmdline");
            return words[..Math.Max(0, words.IndexOf('\0', StringComparison.Ordinal))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
