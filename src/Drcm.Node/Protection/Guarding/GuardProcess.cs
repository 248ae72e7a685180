using System.Runtime.InteropServices;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Protection.Guarding;

/// <summary><c>drcmd guard</c>: a small separate process that loads no other part of the daemon.</summary>
internal static unsafe class GuardProcess
{
    /// <summary>Exit code if another guard is already running, which is fine.</summary>
    public const int ExitOther = 3;

    /// <param name="fence">Creates what can reset this host.</param>
    /// <exception cref="StartupException">The guard cannot start.</exception>
    public static int Run(string[] options, Func<GuardMemory, GuardLog, HostFence> fence)
    {
        if (GuardArguments.Parse(options) is not { } arguments)
        {
            Console.Out.WriteLine(GuardArguments.Usage);
            return 0;
        }
        _ = RawPosix.NewSession();
        using var instance = Use(arguments.RunDir, () =>
            FileLock.TryTake(Path.Combine(arguments.RunDir, "guard.lock"))
        );
        if (instance is null)
            return ExitOther;
        using var memory = Use(arguments.RunDir, () => new GuardMemory(arguments.RunDir, IdentityReader.ReadBootId()));
        using var log = new GuardLog();
        using var loop = new GuardLoop(memory, arguments.RunDir, log, fence(memory, log), arguments.Stays);
        using var others = new ServiceSignals();
        using var end = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            loop.End();
        });
        GuardWarming.Run();
        var refused = GuardPrivileges.Take(out var words);
        loop.Prepare();
        Introduce(memory, refused);
        log.Begin("guard "u8)
            .Add(Environment.ProcessId)
            .Add(" of "u8)
            .Add(Encoding.UTF8.GetBytes(arguments.RunDir))
            .End();
        if (words.Length > 0)
            log.Begin("not allowed here: "u8).Add(Encoding.UTF8.GetBytes(words)).End();
        loop.Run();
        GuardPrivileges.GiveMemoryBack();
        log.Begin("guard "u8).Add(Environment.ProcessId).Add(" ends"u8).End();
        return 0;
    }

    private static T Use<T>(string runDir, Func<T> use) =>
        StartupException.Unless(
            use,
            $"the guard cannot use the run directory {runDir}",
            "name the run_dir of cm.cfg with --run-dir, and run it as the account of drcmd"
        );

    /// <summary>Writes the heartbeat before the process id, so that a reader that sees the id also sees the guard
    /// alive.</summary>
    private static void Introduce(GuardMemory memory, Privileges refused)
    {
        Volatile.Write(ref memory.Header->Refused, (long)refused);
        Volatile.Write(ref memory.Header->GuardBeat, MonotonicClock.Now.Ticks);
        Volatile.Write(ref memory.Header->IsReleasing, 0);
        Volatile.Write(ref memory.Header->GuardStart, ProcessStat.Of(Environment.ProcessId)!.Value.StartTime);
        Volatile.Write(ref memory.Header->GuardId, Environment.ProcessId);
    }
}
