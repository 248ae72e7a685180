using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Protection.Guarding;

/// <summary>The stop scripts that the guard runs. Each runs at most once at a time, in its own session. It is killed
/// after its timeout, and repeated after a pause if it failed. Uses memory that was prepared when the table was loaded;
/// allocates nothing.</summary>
internal sealed unsafe class StopScripts : IDisposable
{
    private const int WaitNoHang = 1;

    /// <summary>Shell words for a script without a "#!" line.</summary>
    private const int WordBytes = 32;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private byte* _attributes = (byte*)NativeMemory.AllocZeroed(RawPosix.OpaqueBytes);
    private byte* _actions = (byte*)NativeMemory.AllocZeroed(RawPosix.OpaqueBytes);
    private byte* _words = (byte*)NativeMemory.AllocZeroed(WordBytes);
    private Run[] _runs = new Run[GuardTable.EntriesMax];
    private Run[] _others = new Run[GuardTable.EntriesMax];
    private int _count;

    public StopScripts()
    {
        RawPosix.AttributesOfSession(_attributes);
        "/dev/null\0/bin/sh\0sh\0"u8.CopyTo(new Span<byte>(_words, WordBytes));
    }

    private enum Phase
    {
        NotRun,
        Running,
        Succeeded,
        Failed,
    }

    private struct Run
    {
        public ulong Resource;
        public Phase Phase;
        public int Id;
        public TimeSpan Since;
    }

    /// <summary>Call after a new table: a stop script continues if its resource is in the new table too.</summary>
    public void Follow(GuardTable table)
    {
        for (var i = 0; i < table.Count; i++)
        {
            var key = KeyOf(table[i].Resource);
            _others[i] = new Run { Resource = key };
            for (var j = 0; j < _count; j++)
            {
                if (_runs[j].Resource != key)
                    continue;
                _others[i] = _runs[j];
                _runs[j].Phase = Phase.NotRun;
                break;
            }
        }
        KillAll();
        (_runs, _others) = (_others, _runs);
        _count = table.Count;
    }

    /// <summary>Call when there is a lease again: no resource may be stopped because of the previous lease.</summary>
    public void KillAll()
    {
        for (var i = 0; i < _count; i++)
        {
            if (_runs[i].Phase == Phase.Running)
                Kill(_runs[i].Id);
            _runs[i].Phase = Phase.NotRun;
        }
    }

    /// <summary>Starts the script if it is due, or checks whether it has ended.</summary>
    /// <param name="hasSucceeded">Whether its last run succeeded; valid only if that has ended.</param>
    /// <returns>Whether its last run has ended.</returns>
    public bool Step(int place, ref GuardTable.Entry entry, TimeSpan now, GuardLog log, out bool hasSucceeded)
    {
        ref var run = ref _runs[place];
        if (run.Phase == Phase.NotRun || (run.Phase == Phase.Failed && now - run.Since >= Pause))
            Start(ref run, ref entry, now, log);
        else if (run.Phase == Phase.Running)
            Reap(ref run, ref entry, now, log);
        hasSucceeded = run.Phase == Phase.Succeeded;
        return run.Phase is Phase.Succeeded or Phase.Failed;
    }

    public void Dispose()
    {
        NativeMemory.Free(_attributes);
        NativeMemory.Free(_actions);
        NativeMemory.Free(_words);
        _attributes = _actions = _words = null;
    }

    private void Start(ref Run run, ref GuardTable.Entry entry, TimeSpan now, GuardLog log)
    {
        var devNull = _words;
        var shell = _words + 10;
        _ = RawPosix.ActionsInit(_actions);
        _ = RawPosix.ActionsAddOpen(_actions, 0, devNull, 0, 0);
        _ = RawPosix.ActionsAddChdir(_actions, entry.Directory);
        int id;
        var error = RawPosix.Spawn(&id, entry.Path, _actions, _attributes, entry.Arguments, entry.Environment);
        if (error == Posix.Enoexec)
        {
            // No "#!" line: sh PATH WORD…, in the places that are free before the words.
            entry.Arguments[-1] = _words + 18;
            var first = entry.Arguments[0];
            entry.Arguments[0] = entry.Path;
            error = RawPosix.Spawn(&id, shell, _actions, _attributes, entry.Arguments - 1, entry.Environment);
            entry.Arguments[0] = first;
        }
        _ = RawPosix.ActionsDestroy(_actions);
        run.Id = id;
        run.Since = now;
        run.Phase = error == 0 ? Phase.Running : Phase.Failed;
        if (error != 0)
            log.Begin("cannot start the stop script of "u8).Add(entry.Resource).Add(": error "u8).Add(error).End();
    }

    private static void Reap(ref Run run, ref GuardTable.Entry entry, TimeSpan now, GuardLog log)
    {
        int status;
        if (RawPosix.WaitPid(run.Id, &status, WaitNoHang) == 0)
        {
            if (now - run.Since < TimeSpan.FromMilliseconds(entry.TimeoutMilliseconds))
                return;
            log.Begin("the stop script of "u8).Add(entry.Resource).Add(" takes too long: killed"u8).End();
            Kill(run.Id);
            run.Phase = Phase.Failed;
        }
        else
        {
            run.Phase = status == 0 ? Phase.Succeeded : Phase.Failed;
            if (status != 0)
                log.Begin("the stop script of "u8)
                    .Add(entry.Resource)
                    .Add(" failed: "u8)
                    .Add(Posix.ExitCode(status))
                    .End();
        }
        run.Since = now;
    }

    private static void Kill(int id)
    {
        _ = RawPosix.Kill(-id, Posix.SigKill);
        int status;
        // The process ends at once, or hangs in the kernel. Its pid is released when this process ends.
        _ = RawPosix.WaitPid(id, &status, WaitNoHang);
    }

    /// <summary>FNV-1a, only to distinguish names.</summary>
    private static ulong KeyOf(byte* name)
    {
        var key = 14_695_981_039_346_656_037UL;
        for (; *name != 0; name++)
            key = (key ^ *name) * 1_099_511_628_211UL;
        return key;
    }
}
