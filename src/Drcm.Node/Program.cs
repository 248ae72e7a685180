using Drcm.Node;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.LogTool;
using Drcm.Node.Host.Clock;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Resources.Crontabs;
using Drcm.Node.Service.Control;
using Drcm.Node.Service.Support;
using Drcm.Node.Startup;

try
{
    if (args is ["guard", ..])
    {
        if (!SmallGuard.IsThisProgram)
            SmallGuard.Become();
        return GuardProcess.Run(args[1..], HostFence.OfThisHost);
    }
    if (SmallGuard.IsThisProgram)
        throw new StartupException("this program is only the guard", "run drcmd");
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
