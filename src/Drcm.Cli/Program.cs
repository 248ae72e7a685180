using Drcm.Cli;
using Drcm.Cli.Migration.Original;
using Drcm.Cli.Shell.Output;
using Drcm.Node.Host.Clock;

ClosedStreams.Replace();
PosixTimeZone.Use();
return ServerProgram.IsCalled ? await ServerProgram.RunAsync(args) : await DrcmCommand.RunAsync(args);
