using Drcm.Node;
using Drcm.Node.Asking;
using Drcm.Node.AuditTool;
using Drcm.Node.Clock;
using Drcm.Node.Crontabs;
using Drcm.Node.Guarding;
using Drcm.Node.LogTool;
using Drcm.Node.Startup;
using Drcm.Node.Support;

// Each command has a method of its own, so that the guard's process stays small: it does not load the daemon's code.
if (args is not ["guard", ..]) PosixTimeZone.Use();
try
{
    return args switch
    {
        ["log", ..] => LogProgram.Run(args[1..]),
        ["audit", ..] => await AuditProgram.RunAsync(args[1..]),
        [AskProgram.Verb, ..] => await AskProgram.RunAsync(args[1..]),
        [ReportProgram.Verb, ..] => await ReportProgram.RunAsync(args[1..]),
        [ReadyProgram.Verb, ..] => await ReadyProgram.RunAsync(args[1..]),
        [GuardProgram.Verb, ..] => CronExec.Run(args[1..]),
        ["guard", ..] => GuardProcess.Run(args[1..], HostFence.OfThisHost),
        _ => await DaemonProgram.RunAsync(args),
    };
}
catch (StartupException e)
{
    await Console.Error.WriteLineAsync($"drcmd: error: {e.Message}");
    return 1;
}
