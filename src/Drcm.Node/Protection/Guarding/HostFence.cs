using Drcm.Node.Host.Native;
using Drcm.Node.Host.Watchdog;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Protection.Guarding;

/// <summary><c>self_fence</c> on this host, for the guard (O19). Prepares the mode that the daemon asks for, keeps the
/// host running while nothing is overdue, and resets it when something is. Allocates nothing after its construction,
/// except when it opens a watchdog.</summary>
internal sealed unsafe class HostFence(GuardMemory memory, GuardLog log, WatchdogDevice device, SysrqTrigger sysrq)
    : IDisposable
{
    private SelfFence _kind;
    private int _error;

    /// <summary>Uses the host's real watchdog, and the trigger of its kernel.</summary>
    public static HostFence OfThisHost(GuardMemory memory, GuardLog log) =>
        new(memory, log, new WatchdogDevice(new WatchdogDriver()), new SysrqTrigger("/proc"));

    /// <summary>Time that the current mode needs to reset the host, beyond what the log allows for. It is taken from
    /// the time limit of each entry.</summary>
    public TimeSpan Excess => device.Excess;

    public bool IsOn => _kind != SelfFence.Off;

    /// <summary>Applies the <c>self_fence</c> mode that the daemon has set. A mode that cannot be prepared is tried
    /// again, and logged when the reason changes.</summary>
    /// <returns>Whether limits have to be set again.</returns>
    public bool Follow()
    {
        var kind = (SelfFence)Volatile.Read(ref memory.Header->SelfFence);
        var isNew = kind != _kind;
        if (isNew)
        {
            device.Close(isInOrder: true);
            _kind = kind;
            _error = 0;
        }
        var error = _kind switch
        {
            SelfFence.Watchdog => device.IsOpen ? 0 : Open(),
            SelfFence.Sysrq => sysrq.Error,
            SelfFence.Off => 0,
        };
        if (error != 0 && error != _error)
            Refuse(error);
        var isReady = error == 0 && (isNew || _error != 0);
        _error = error;
        Volatile.Write(
            ref memory.Header->FenceState,
            error != 0 ? -error
                : IsOn ? GuardHeader.FenceReady
                : 0
        );
        return isNew || isReady;
    }

    /// <summary>Feeds the watchdog. Call only while nothing is overdue.</summary>
    public void Feed(TimeSpan now) => device.Feed(now);

    /// <summary>Resets this host: with sysrq at once, with a watchdog because the guard no longer feeds it.</summary>
    public void End()
    {
        if (_kind == SelfFence.Sysrq)
            sysrq.Reset();
    }

    /// <param name="isNothingHeld">False: the watchdog continues, and resets this host unless the next guard feeds it
    /// in time.</param>
    public void Leave(bool isNothingHeld)
    {
        if (device.IsOpen && !isNothingHeld)
        {
            log.Begin("the watchdog continues, because exclusive resources are left: "u8)
                .Add("this host resets unless another guard starts in time"u8)
                .End();
        }
        device.Close(isNothingHeld);
    }

    public void Dispose() => sysrq.Dispose();

    private int Open()
    {
        var error = device.Open(memory.Header->WatchdogPath);
        if (error != 0)
            return error;
        log.Begin("the watchdog "u8)
            .Add(memory.Header->WatchdogPath)
            .Add(" resets this host when it is not fed for "u8)
            .Add((long)device.Timeout.TotalSeconds)
            .Add(" s"u8)
            .End();
        return 0;
    }

    private void Refuse(int error)
    {
        log.Begin("self_fence cannot be carried out: "u8);
        if (_kind == SelfFence.Watchdog)
            log.Add(memory.Header->WatchdogPath)
                .Add(": error "u8)
                .Add(error)
                .Add(" "u8)
                .Add(WatchdogDevice.Words(error))
                .End();
        else
            log.Add("sysrq: error "u8)
                .Add(error)
                .Add(error == Posix.Eperm ? " (not seen to be in the machine's own namespaces)"u8 : ""u8)
                .End();
    }
}
