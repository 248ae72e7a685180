using Drcm.Node;
using Drcm.Node.Asking;
using Drcm.Node.AuditTool;
using Drcm.Node.Clock;
using Drcm.Node.Crontabs;
using Drcm.Node.Guarding;
using Drcm.Node.LogTool;
using Drcm.Node.Startup;
using Drcm.Node.Support;

try
{
    if (args is ["guard", ..])
    {
        if (!SmallGuard.IsThisProgram) SmallGuard.Become();
        return GuardProcess.Run(args[1..], HostFence.OfThisHost);
    }
    if (SmallGuard.IsThisProgram) throw new StartupException("this program is only the guard", "run drcmd");
    return await RunAsync(args);
}
catch (StartupException e)
{
    await Console.Error.WriteLineAsync($"drcmd: error: {e.Message}");
    return 1;
}

static async Task<int> RunAsync(string[] args)
{
    PosixTimeZone.Use();
    return args switch
    {
        ["log", ..] => LogProgram.Run(args[1..]),
        ["audit", ..] => await AuditProgram.RunAsync(args[1..]),
        [AskProgram.Verb, ..] => await AskProgram.RunAsync(args[1..]),
        [ReportProgram.Verb, ..] => await ReportProgram.RunAsync(args[1..]),
        [ReadyProgram.Verb, ..] => await ReadyProgram.RunAsync(args[1..]),
        [GuardProgram.Verb, ..] => CronExec.Run(args[1..]),
        _ => await DaemonProgram.RunAsync(args),
    };
}
