using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Carries out the decisions of the guard's core on this host. Allocates no memory.</summary>
internal sealed unsafe class GuardEffects(
    GuardMemory memory,
    GuardTable table,
    StopScripts scripts,
    HostFence fence,
    GuardLog log
) : IGuardEffects
{
    private const int WorkingDirectory = -100;
    private const int Exists = 0;
    private const int NoFollow = 0x100;

    private readonly AddressRemoval _addresses = new(table);
    private bool _hasRemoved;
    private bool _hasBegun;
    private bool _isKillSaid;
    private bool _isEndSaid;

    /// <summary>Time of this step, read once.</summary>
    public TimeSpan Now
    {
        get;
        set => (field, _hasRemoved) = (value, false);
    }

    /// <summary>The daemon has acknowledged and is running. It runs the stop scripts itself, and a second run of the
    /// same script at that time could do harm.</summary>
    public bool LeavesScripts { get; set; }

    /// <summary>Call for each new deadline. Ends running stop scripts, and lets processes that are killed at the new
    /// deadline be logged again.</summary>
    public void Renew()
    {
        _isKillSaid = _isEndSaid = _hasBegun = false;
        scripts.KillAll();
    }

    public bool EndDaemon()
    {
        var id = (int)memory.Header->DaemonId;
        var start = memory.Header->DaemonStart;
        if (!GroupKiller.IsSame(id, start))
            return true;
        if (!_isKillSaid)
        {
            log.Begin("the lease is over and drcmd "u8).Add(id).Add(" has not acknowledged: killed"u8).End();
            memory.Header->DaemonKills++;
            _isKillSaid = true;
        }
        return GroupKiller.EndProcess(id, start);
    }

    public bool EndStarts(int entry)
    {
        ref var it = ref table[entry];
        var areGone = true;
        for (var i = 0; i < it.GroupCount; i++)
            areGone &= GroupKiller.EndIfLed(it.GroupId(i), it.GroupStart(i));
        return areGone;
    }

    /// <summary>The guard's own steps come first, because they take no time. Processes that a start left running are
    /// killed after the stop script, as the daemon does it.</summary>
    public bool Release(int entry)
    {
        ref var it = ref table[entry];
        // All addresses go at once, and before files and scripts, which may wait for a disk.
        if ((it.AddressLength > 0 || !_hasBegun) && !_hasRemoved)
        {
            _addresses.Remove();
            _hasRemoved = _hasBegun = true;
        }
        var isGone = it.AddressLength == 0 || _addresses.IsGone(entry);
        isGone &= RemoveFiles(ref it);
        if (it.HasScript)
        {
            if (LeavesScripts || !scripts.Step(entry, ref it, Now, log, out var hasSucceeded))
                return false;
            // If the resource is visibly gone, the exit code of the script does not matter.
            isGone &= hasSucceeded || it.AddressLength > 0 || it.FileCount > 0;
        }
        for (var i = 0; i < it.GroupCount; i++)
            isGone &= GroupKiller.EndGroup(it.GroupId(i), it.GroupStart(i));
        return isGone;
    }

    public void EndHost(int entry)
    {
        if (!_isEndSaid)
            log.Begin(""u8)
                .Add(table[entry].Resource)
                .Add(" is still here after its release budget: this host is reset"u8)
                .End();
        _isEndSaid = true;
        fence.End();
    }

    private static bool RemoveFiles(ref GuardTable.Entry entry)
    {
        var areGone = true;
        var file = entry.Files;
        if (entry.FileCount > 1)
            Keep(file);
        for (var i = 0; i < entry.FileCount; i++)
        {
            _ = RawPosix.Unlink(file);
            areGone &= RawPosix.Access(WorkingDirectory, file, Exists, NoFollow) != 0;
            while (*file++ != 0) { }
        }
        return areGone;
    }

    /// <summary>Gives a crontab a name that cron ignores, because somebody may have edited it. The daemon judges it
    /// later, as <c>CrontabDefinition.ReleasedFile</c>.</summary>
    /// <param name="files">The installed file, and then the hidden one.</param>
    private static void Keep(byte* files)
    {
        const int pathBytesMax = 4096;
        var installed = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(files);
        var hidden = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(files + installed.Length + 1);
        var name = stackalloc byte[pathBytesMax];
        var room = new Span<byte>(name, pathBytesMax);
        if (hidden.TryCopyTo(room) && "-released\0"u8.TryCopyTo(room[hidden.Length..]))
            _ = RawPosix.Link(files, name);
    }
}
