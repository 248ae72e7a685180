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

    public static async Task<int> RunAsync(string[] words)
    {
        ServerArguments arguments;
        try
        {
            arguments = ServerArguments.Parse(words);
        }
        catch (FormatException e)
        {
            Console.Error.WriteLine($"{Name}: {e.Message}; {Name} --help lists the options");
            return ExitCodes.Failed;
        }
        if (arguments.WantsHelp)
        {
            Console.Out.Write(ServerTexts.Help);
            return ExitCodes.Success;
        }
        if (arguments.WantsVersion)
        {
            Console.Out.Write(ServerTexts.Version(VersionCommand.Own));
            return ExitCodes.Success;
        }
        if (arguments.ChecksConfig)
            return CheckConfig.Run(arguments.ConfigFile);
        if (!arguments.IsClient && arguments.Command is null)
            return LogCommand.Become([.. arguments.DaemonWords], DaemonTitle);
        using var interrupt = new CancellationTokenSource();
        Console.CancelKeyPress += (_, e) =>
        {
            e.Cancel = true;
            interrupt.Cancel();
        };
        return await ClientAsync(arguments, interrupt.Token);
    }

    private static async Task<int> ClientAsync(ServerArguments arguments, CancellationToken cancellationToken)
    {
        var commands = new ClientCommands(arguments, Console.Out, Console.Error);
        try
        {
            return arguments.Command is { } command
                ? await commands.RunAsync(command, cancellationToken)
                : await new ServerConsole(commands, Console.Out).RunAsync(cancellationToken);
        }
        catch (ControlException e)
        {
            await Console.Error.WriteLineAsync($"{Name}: {e.Text}");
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
