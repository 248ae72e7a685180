using System.Diagnostics;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Native;
using Drcm.Node.Protection.Guarding;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.Guarding;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Node.Protection;

/// <summary>A real guard with a run directory of its own. The daemon that it watches over is a sleeping shell, and the
/// test writes what a daemon would.</summary>
internal sealed class GuardRun : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private string _program = GuardStarter.Program;
    private readonly Process _daemon = Process.Start(new ProcessStartInfo("/bin/sleep", "600"))!;

    public unsafe GuardRun()
    {
        Memory = new GuardMemory(_directory.Root, IdentityReader.ReadBootId());
        Memory.Header->Lease = TimeSpan.FromSeconds(1).Ticks;
        Memory.Header->DaemonStart = ProcessStat.Of(_daemon.Id)!.Value.StartTime;
        Memory.Header->DaemonId = _daemon.Id;
    }

    public GuardMemory Memory { get; }

    public string RunDir => _directory.Root;

    public bool IsDaemonAlive => !_daemon.HasExited;

    public unsafe int GuardId => (int)Volatile.Read(ref Memory.Header->GuardId);

    public unsafe bool IsGuardAlive => GroupKiller.IsSame(GuardId, Memory.Header->GuardStart);

    public unsafe long ReleasedCount => Volatile.Read(ref Memory.Header->ReleasedCount);

    public unsafe long Beat => Volatile.Read(ref Memory.Header->GuardBeat);

    public unsafe long FenceState => Volatile.Read(ref Memory.Header->FenceState);

    public string Said =>
        File.Exists(Path.Combine(RunDir, "guard.log")) ? File.ReadAllText(Path.Combine(RunDir, "guard.log")) : "";

    public string this[string name] => _directory[name];

    public string WriteScript(string name, string text) =>
        _directory.Write(name, $"#!/bin/sh\n{text}\n", isProgram: true);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var problem = GuardStarter.Start(_program, RunDir);
        if (problem is not null)
            throw new InvalidOperationException(problem);
        await UntilAsync("the guard is there", () => IsGuardAlive, cancellationToken);
    }

    /// <summary>Configures self-fencing, with the file <c>watchdog</c> as the device. Call it before the guard starts.
    /// From then on, the guard is the one of <see cref="TestGuard"/>, which cannot reset this machine.</summary>
    public unsafe void Ask(SelfFence kind)
    {
        _program = Path.Combine(AppContext.BaseDirectory, "Drcm.TestGuard");
        var path = new Span<byte>(Memory.Header->WatchdogPath, GuardHeader.WatchdogPathBytes);
        Encoding.UTF8.GetBytes(this["watchdog"], path);
        Volatile.Write(ref Memory.Header->SelfFence, (long)kind);
    }

    public void List(params ReleaseEntry[] entries) => Memory.Write(new GuardTableWriter().Write(entries));

    public void Give(GuardOrder order)
    {
        Memory.Write(order);
        using var wake = new GuardWake(RunDir);
        wake.Ring();
    }

    public void KillDaemon() => _daemon.Kill();

    /// <summary>Tells the guard that the daemon has ended in a planned way.</summary>
    public unsafe void Leave()
    {
        Volatile.Write(ref Memory.Header->HasLeft, 1);
        using var wake = new GuardWake(RunDir);
        wake.Ring();
    }

    public Task UntilAsync(string what, Func<bool> holds, CancellationToken cancellationToken) =>
        Wait.UntilAsync(what, holds, cancellationToken, () => Task.FromResult($"the guard said:\n{Said}"));

    /// <summary>Removes the run directory, which also ends the guard.</summary>
    public void Dispose()
    {
        if (!_daemon.HasExited)
            _daemon.Kill();
        _daemon.Dispose();
        _directory.Dispose();
        Memory.Dispose();
    }
}
