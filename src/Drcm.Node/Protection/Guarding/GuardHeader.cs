using System.Runtime.InteropServices;

namespace Drcm.Node.Protection.Guarding;

/// <summary>The first page of the shared memory, <c>&lt;run-dir&gt;/guard</c>. Each word has one writer and is read and
/// written whole. Times are ticks of <see cref="Host.Clock.MonotonicClock"/>; 0 means none.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct GuardHeader
{
    /// <summary>"drcmgar3", little-endian; changes with the layout.</summary>
    public const ulong MagicOfLayout3 = 0x33_72_61_67_6d_63_72_64;

    public const int BootIdBytes = 64;
    public const int WatchdogPathBytes = 256;

    /// <summary>A signed answer without expiries has about 150 bytes, even with the longest names.</summary>
    public const int WordBytesMax = 512;

    /// <summary>Most addresses that the message is sent to: those of one node.</summary>
    public const int WordTargetsMax = 16;

    /// <summary>A length byte and a sockaddr_in6.</summary>
    public const int TargetBytes = 29;

    /// <summary>Value of <see cref="FenceState"/>: the guard is able to reset this host.</summary>
    public const long FenceReady = 1;

    public ulong Magic;

    public fixed byte BootId[BootIdBytes];

    // Written by the daemon.
    public long DaemonId;
    public long DaemonStart;

    /// <summary>The deadline, shifted left by one bit. The lowest bit is 1 if the daemon has acknowledged. A single
    /// word, so that a reader never sees half of an order.</summary>
    public long Order;

    /// <summary>When the daemon's loop was last seen to run.</summary>
    public long DaemonBeat;

    /// <summary>L, in ticks: after this time of silence, the guard treats the daemon as frozen, and the daemon the
    /// guard.</summary>
    public long Lease;

    /// <summary>1: the daemon ended in order.</summary>
    public long HasLeft;

    /// <summary>S, in ticks: the longest value since the boot, so that resources started under a longer one are still
    /// released in time.</summary>
    public long StopBudget;

    /// <summary><see cref="StateMachine.Configuration.Model.SelfFence"/>, as a number.</summary>
    public long SelfFence;

    /// <summary>The device in UTF-8, terminated by a zero byte.</summary>
    public fixed byte WatchdogPath[WatchdogPathBytes];

    /// <summary>Number of the newest table. Odd and even numbers have separate places, so that a daemon that dies while
    /// it writes a table leaves the old one intact.</summary>
    public long TableNumber;

    /// <summary>Number of the message that the guard sends for a dead daemon: odd while it is being written; 0: there
    /// is none.</summary>
    public long WordNumber;
    public long WordLength;
    public long WordTargets;

    public fixed byte Word[WordBytesMax];

    /// <summary>For each target: the length of its socket address, then the address in the kernel's form.</summary>
    public fixed byte Targets[WordTargetsMax * TargetBytes];

    // Written by the guard.
    public long GuardId;
    public long GuardStart;
    public long GuardBeat;

    /// <summary>1: the deadline has passed, and something is left to release.</summary>
    public long IsReleasing;

    /// <summary>Number of the table that the guard uses.</summary>
    public long LoadedNumber;

    public long ReleasedCount;
    public long ReleasedAt;
    public long DaemonKills;

    /// <summary><see cref="FenceReady"/>; negative: the errno that prevents it; 0: it is not requested, or not checked
    /// yet.</summary>
    public long FenceState;

    /// <summary><see cref="StateMachine.Views.Status.Privileges"/> that the host has refused to the guard, as a number;
    /// 0 also from a guard that does not report them.</summary>
    public long Refused;

    /// <summary>When the newest daemon ended; 0: it has not, or the guard does not know.</summary>
    public long DaemonEndedAt;
}
