using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Watchdog;

/// <summary>Resets the machine at once by writing <c>b</c> to <c>/proc/sysrq-trigger</c>. That resets the whole machine
/// even if the writer is in a container. So the trigger is refused unless this process demonstrably has the namespaces
/// of the machine. Allocates nothing after its construction.</summary>
internal sealed unsafe class SysrqTrigger : IDisposable
{
    /// <summary>The machine's own pid namespace has this number on every kernel (PROC_PID_INIT_INO in linux/proc_ns.h).
    /// In a container with its own <c>/proc</c>, process 1 is in the same namespaces as this one, so comparing the two
    /// is not enough.</summary>
    private const string PidsOfTheMachine = "pid:[4026531836]";

    private const int MayWrite = 2;

    private readonly string _proc;
    private byte* _path;
    private readonly int _error;

    /// <param name="proc">Where the process file system is mounted.</param>
    public SysrqTrigger(string proc)
    {
        _proc = proc;
        var path = $"{proc}/sysrq-trigger";
        _path = (byte*)Marshal.StringToCoTaskMemUTF8(path);
        if (!IsOfTheMachine())
            _error = Posix.Eperm;
        else if (Posix.Access(path, MayWrite) != 0)
            _error = Marshal.GetLastPInvokeError();
    }

    /// <summary>0: the trigger can be used.</summary>
    public int Error => _error;

    /// <summary>Returns only if the kernel did not reset the machine.</summary>
    public void Reset()
    {
        if (_error != 0)
            return;
        var trigger = RawPosix.Open(_path, Posix.WriteOnly | Posix.Append | Posix.CloseOnExec, 0);
        if (trigger < 0)
            return;
        var letter = (byte)'b';
        _ = RawPosix.Write(trigger, &letter, 1);
        _ = Posix.Close(trigger);
    }

    public void Dispose()
    {
        Marshal.FreeCoTaskMem((nint)_path);
        _path = null;
    }

    private bool IsOfTheMachine() =>
        Namespace("self", "pid") == PidsOfTheMachine && IsOfTheFirst("pid") && IsOfTheFirst("net");

    private bool IsOfTheFirst(string space) => Namespace("1", space) is { } first && first == Namespace("self", space);

    /// <returns>Null: it cannot be read.</returns>
    private string? Namespace(string process, string space) =>
        BestEffort.Read(() => new FileInfo($"{_proc}/{process}/ns/{space}").LinkTarget, null);
}
