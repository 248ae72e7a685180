using Drcm.Cli;
using Drcm.Cli.Migration.Original;
using Drcm.Node.Host.Clock;

PosixTimeZone.Use();
return ServerProgram.IsCalled ? await ServerProgram.RunAsync(args) : await DrcmCommand.RunAsync(args);
