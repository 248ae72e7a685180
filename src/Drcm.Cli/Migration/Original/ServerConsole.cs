namespace Drcm.Cli.Migration.Original;

/// <summary>The console of <c>drcm_server --client</c>: a prompt and a history on a terminal, one command a line from a
/// pipe.</summary>
internal sealed class ServerConsole(Terminal terminal, ClientCommands commands)
{
    private readonly LineBuffer _line = new();

    /// <returns>The exit code of the last command.</returns>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var code = ExitCodes.Success;
        while (Read() is { } line)
        {
            var command = line.Trim();
            if (command is "exit" or "quit")
                break;
            if (command.Length == 0)
                continue;
            code = await RunAsync(command, cancellationToken);
            await terminal.Out.FlushAsync(cancellationToken);
        }
        return code;
    }

    private async Task<int> RunAsync(string command, CancellationToken cancellationToken)
    {
        if (command == "help")
        {
            await terminal.Out.WriteAsync(ServerTexts.ConsoleHelp, CancellationToken.None);
            return ExitCodes.Success;
        }
        try
        {
            return await commands.RunAsync(command, cancellationToken);
        }
        catch (ControlException e)
        {
            await terminal.Error.WriteLineAsync($"{ServerProgram.Name}: {e.Text}", CancellationToken.None);
            return e.Code;
        }
    }

    /// <returns>Null: the input has ended.</returns>
    private string? Read()
    {
        if (terminal.IsInputRedirected || !terminal.IsPerson)
            return terminal.In.ReadLine();
        Draw();
        while (true)
        {
            var key = terminal.ReadKey();
            if (key is { Key: ConsoleKey.D, Modifiers: ConsoleModifiers.Control } && _line.Text.Length == 0)
            {
                terminal.Out.Write('\n');
                return null;
            }
            if (_line.Press(key) is { } line)
            {
                terminal.Out.Write('\n');
                return line;
            }
            Draw();
        }
    }

    private void Draw()
    {
        var back = _line.Text.Length - _line.Cursor;
        terminal.Out.Write($"\r\u001b[K{ServerTexts.Prompt}{_line.Text}{(back > 0 ? $"\u001b[{back}D" : "")}");
        terminal.Out.Flush();
    }
}
