using Drcm.Cli;
using Drcm.Cli.Migration.Original;
using Drcm.Node.Host.Clock;

ClosedStreams.Replace();
PosixTimeZone.Use();
var terminal = new ProcessTerminal();
if (ServerProgram.IsCalled)
    return await ServerProgram.RunAsync(args, terminal);
terminal.KeepKeypad();
return await DrcmCommand.RunAsync(args, terminal, path => new ControlClient(path), CancellationToken.None);
