using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>System calls that take only pointers and numbers. The runtime allocates nothing for them, so the guard can
/// use them. Each returns -1 on failure, as in C. The method that opens a descriptor here also closes it
/// (<see cref="Posix.Close"/>); a descriptor that lives longer is a <see cref="Descriptor"/>.</summary>
internal static unsafe partial class RawPosix
{
    internal const int ClockBoottime = 7;

    private const int PidFdOpenNumber = 434;
    private const int PidFdSendSignalNumber = 424;
    private const int GetDirectoryEntriesNumber = 217;
    private const int GetDirectoryEntriesNumberArm64 = 61;
    private const int SetUserNumber = 117;
    private const int SetUserNumberArm64 = 147;
    private const int SetGroupsNumber = 116;
    private const int SetGroupsNumberArm64 = 159;
    private const nint Unchanged = -1;

    /// <summary>More than any libc needs for one of the opaque structures of posix_spawn (glibc: 336, 80 and 128
    /// bytes).</summary>
    internal const int OpaqueBytes = 1024;

    private const short SetSigDef = 0x04;
    private const short SetSigMask = 0x08;
    private const short SetPolicy = 0x20;
    private const short SetSid = 0x80;

    /// <summary>Sets the attributes of a child that has its own session and process group, and no ignored or blocked
    /// signals.</summary>
    /// <param name="resetsPriority">The child gets SCHED_OTHER, which is the policy of new attributes.</param>
    internal static void AttributesOfSession(byte* attributes, bool resetsPriority = false)
    {
        var signals = stackalloc byte[OpaqueBytes];
        _ = AttributesInit(attributes);
        _ = AttributesSetFlags(attributes, (short)(SetSigDef | SetSigMask | SetSid | (resetsPriority ? SetPolicy : 0)));
        _ = SigFillSet(signals);
        _ = AttributesSetSigDefault(attributes, signals);
        _ = SigEmptySet(signals);
        _ = AttributesSetSigMask(attributes, signals);
    }

    internal static int PidFdOpen(int pid) => (int)SystemCall(PidFdOpenNumber, pid, 0, 0, 0);

    internal static int PidFdSignal(int descriptor, int signal) =>
        (int)SystemCall(PidFdSendSignalNumber, descriptor, signal, 0, 0);

    internal static int ReadDirectory(int descriptor, byte* buffer, int count) =>
        (int)SystemCall(
            RuntimeInformation.ProcessArchitecture == Architecture.X64
                ? GetDirectoryEntriesNumber
                : GetDirectoryEntriesNumberArm64,
            descriptor,
            (nint)buffer,
            count,
            0
        );

    /// <summary>Changes the effective user of the calling thread alone. The function of libc would change all
    /// threads.</summary>
    internal static int SetThreadUser(uint user) =>
        (int)SystemCall(
            RuntimeInformation.ProcessArchitecture == Architecture.X64 ? SetUserNumber : SetUserNumberArm64,
            Unchanged,
            (nint)user,
            Unchanged,
            0
        );

    /// <summary>The same for its supplementary groups.</summary>
    internal static int SetThreadGroups(int count, uint* groups) =>
        (int)SystemCall(
            RuntimeInformation.ProcessArchitecture == Architecture.X64 ? SetGroupsNumber : SetGroupsNumberArm64,
            count,
            (nint)groups,
            0,
            0
        );

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true)]
    internal static partial int Open(byte* path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "read")]
    internal static partial nint Read(int descriptor, byte* buffer, nuint count);

    [LibraryImport("libc", EntryPoint = "write")]
    internal static partial nint Write(int descriptor, byte* buffer, nuint count);

    [LibraryImport("libc", EntryPoint = "unlink")]
    internal static partial int Unlink(byte* path);

    [LibraryImport("libc", EntryPoint = "link")]
    internal static partial int Link(byte* path, byte* name);

    /// <summary>0: the file exists.</summary>
    [LibraryImport("libc", EntryPoint = "faccessat")]
    internal static partial int Access(int directory, byte* path, int mode, int flags);

    /// <summary>0: there is no interface of that name.</summary>
    [LibraryImport("libc", EntryPoint = "if_nametoindex")]
    internal static partial uint InterfaceIndex(byte* name);

    [LibraryImport("libc", EntryPoint = "kill")]
    internal static partial int Kill(int pid, int signal);

    [LibraryImport("libc", EntryPoint = "waitpid")]
    internal static partial int WaitPid(int pid, int* status, int options);

    [LibraryImport("libc", EntryPoint = "statx")]
    internal static partial int Status(int directory, byte* path, int flags, uint mask, byte* answer);

    [LibraryImport("libc", EntryPoint = "timerfd_create")]
    internal static partial Descriptor TimerDescriptor(int clock, int flags);

    [LibraryImport("libc", EntryPoint = "timerfd_settime")]
    internal static partial int SetTimerDescriptor(Descriptor timer, int flags, TimerTime* time, TimerTime* old);

    [LibraryImport("libc", EntryPoint = "timer_create", SetLastError = true)]
    internal static partial int CreateTimer(int clock, byte* signalEvent, nint* timer);

    [LibraryImport("libc", EntryPoint = "timer_settime")]
    internal static partial int SetTimer(nint timer, int flags, TimerTime* time, TimerTime* old);

    [LibraryImport("libc", EntryPoint = "timer_delete")]
    internal static partial int DeleteTimer(nint timer);

    [LibraryImport("libc", EntryPoint = "mlockall", SetLastError = true)]
    internal static partial int LockMemory(int flags);

    [LibraryImport("libc", EntryPoint = "munlockall")]
    internal static partial int UnlockMemory();

    [LibraryImport("libc", EntryPoint = "sched_setscheduler", SetLastError = true)]
    internal static partial int SetScheduler(int pid, int policy, int* priority);

    [LibraryImport("libc", EntryPoint = "setsid")]
    internal static partial int NewSession();

    [LibraryImport("libc", EntryPoint = "socket")]
    internal static partial int Socket(int family, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "setsockopt")]
    internal static partial int SetOption(int socket, int level, int name, byte* value, int length);

    [LibraryImport("libc", EntryPoint = "send")]
    internal static partial nint Send(int socket, byte* bytes, nuint count, int flags);

    [LibraryImport("libc", EntryPoint = "recv")]
    internal static partial nint Receive(int socket, byte* bytes, nuint count, int flags);

    [LibraryImport("libc", EntryPoint = "posix_spawn")]
    internal static partial int Spawn(
        int* pid,
        byte* path,
        byte* actions,
        byte* attributes,
        byte** arguments,
        byte** environment
    );

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_init")]
    private static partial int AttributesInit(byte* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setflags")]
    private static partial int AttributesSetFlags(byte* attributes, short flags);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigdefault")]
    private static partial int AttributesSetSigDefault(byte* attributes, byte* signals);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_setsigmask")]
    private static partial int AttributesSetSigMask(byte* attributes, byte* signals);

    [LibraryImport("libc", EntryPoint = "posix_spawnattr_destroy")]
    internal static partial int AttributesDestroy(byte* attributes);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_init")]
    internal static partial int ActionsInit(byte* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_destroy")]
    internal static partial int ActionsDestroy(byte* actions);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_addopen")]
    internal static partial int ActionsAddOpen(byte* actions, int descriptor, byte* path, int flags, uint mode);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_adddup2")]
    internal static partial int ActionsAddDup2(byte* actions, Descriptor from, int to);

    [LibraryImport("libc", EntryPoint = "posix_spawn_file_actions_addchdir_np")]
    internal static partial int ActionsAddChdir(byte* actions, byte* path);

    [LibraryImport("libc", EntryPoint = "sigfillset")]
    private static partial int SigFillSet(byte* signals);

    [LibraryImport("libc", EntryPoint = "sigemptyset")]
    private static partial int SigEmptySet(byte* signals);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static partial nint SystemCall(nint number, nint first, nint second, nint third, nint fourth);

    /// <summary>struct itimerspec on a 64-bit system.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct TimerTime
    {
        internal long IntervalSeconds;
        internal long IntervalNanoseconds;
        internal long Seconds;
        internal long Nanoseconds;

        internal static TimerTime Of(TimeSpan span) =>
            new()
            {
                Seconds = span.Ticks / TimeSpan.TicksPerSecond,
                Nanoseconds = span.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick,
            };
    }
}
