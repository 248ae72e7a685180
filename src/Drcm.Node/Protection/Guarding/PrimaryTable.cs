using System.IO.MemoryMappedFiles;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.Guarding;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Node.Protection.Guarding;

/// <summary>The primaries of databases that <see cref="PrimaryDeadline"/> applies to: a mapped file in the run
/// directory, which outlives daemon and guard. Only the daemon writes, one word at a time. Allocates nothing after it
/// is opened.</summary>
internal sealed unsafe class PrimaryTable : IDisposable
{
    public const string FileName = "primaries";

    public const int Places = ReplicaReport.CountMax;

    /// <summary>The first words: number and start time of the daemon, and the end of its lease.</summary>
    private const int DaemonId = 0,
        DaemonStart = 1,
        LeaseEnd = 2,
        HeaderWords = 3;

    /// <summary>The words of each place: number and start time of the main process, and the newest confirmation.
    /// </summary>
    private const int ServerId = 0,
        ServerStart = 1,
        Confirmed = 2,
        PlaceWords = 3;

    private const int FileBytes = 4096;

    /// <summary>SIGQUIT is PostgreSQL's <c>immediate</c>. SIGCONT ends the halt of a planned move.</summary>
    private const int Quit = 3,
        Continue = 18;

    private readonly SafeFileHandle _handle;
    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;

    /// <summary>Opens the file, or creates it.</summary>
    /// <exception cref="IOException">The run directory refuses.</exception>
    public PrimaryTable(string runDir)
    {
        _handle = FileLock.Wait(Path.Combine(runDir, FileName));
        // A full run directory would otherwise show as a signal at the first access.
        if (RandomAccess.GetLength(_handle) != FileBytes)
            RandomAccess.Write(_handle, new byte[FileBytes], 0);
        _file = MemoryMappedFile.CreateFromFile(
            _handle,
            null,
            0,
            MemoryMappedFileAccess.ReadWrite,
            HandleInheritability.None,
            leaveOpen: true
        );
        _view = _file.CreateViewAccessor();
        FileLock.Release(_handle);
    }

    /// <summary>See <see cref="PrimaryDeadline.LeasedUntil"/>.</summary>
    public TimeSpan LeasedUntil
    {
        get => new(Read(LeaseEnd));
        set => Write(LeaseEnd, value.Ticks);
    }

    private long* Words => (long*)_view.SafeMemoryMappedViewHandle.DangerousGetHandle();

    /// <summary>This process is the daemon now. It takes over the primaries that an earlier one has listed.</summary>
    /// <param name="leaseEnd">Of the earlier daemon; null: it had no lease.</param>
    public void Attach(bool isSameBoot, TimeSpan? leaseEnd)
    {
        for (var word = 0; !isSameBoot && word < WordOf(Places, 0); word++)
            Write(word, 0);
        if (leaseEnd > LeasedUntil)
            LeasedUntil = leaseEnd.Value;
        Write(DaemonStart, ProcessStat.Of(Environment.ProcessId)!.Value.StartTime);
        Write(DaemonId, Environment.ProcessId);
    }

    /// <summary>False if the newest daemon is of a release without this file, whose content is then out of date.
    /// </summary>
    public bool IsOf(long daemonId, long daemonStart) => Read(DaemonId) == daemonId && Read(DaemonStart) == daemonStart;

    /// <returns>The main process of the server; 0: the place is free.</returns>
    public int ServerAt(int place) => (int)Read(WordOf(place, ServerId));

    /// <summary>False: the place is free, or its server has ended.</summary>
    public bool IsRunning(int place) => GroupKiller.IsSame(ServerAt(place), Read(WordOf(place, ServerStart)));

    public TimeSpan BackedUntil(int place) => new(Math.Max(Read(LeaseEnd), Read(WordOf(place, Confirmed))));

    public void List(int place, ProcessStat server, TimeSpan now)
    {
        Free(place);
        Write(WordOf(place, ServerStart), server.StartTime);
        Confirm(place, now);
        Write(WordOf(place, ServerId), server.Id);
    }

    public void Confirm(int place, TimeSpan now) => Write(WordOf(place, Confirmed), now.Ticks);

    public void Free(int place) => Write(WordOf(place, ServerId), 0);

    /// <summary>Tells the server to stop without a checkpoint. Does not wait.</summary>
    /// <returns>False: it does not run.</returns>
    public bool Stop(int place)
    {
        var server = ServerAt(place);
        if (!GroupKiller.IsSame(server, Read(WordOf(place, ServerStart))))
            return false;
        _ = RawPosix.Kill(server, Quit);
        _ = RawPosix.Kill(server, Continue);
        return true;
    }

    public void Dispose()
    {
        _view.Dispose();
        _file.Dispose();
        _handle.Dispose();
    }

    private static int WordOf(int place, int word) => HeaderWords + (place * PlaceWords) + word;

    private long Read(int word) => Volatile.Read(ref Words[word]);

    private void Write(int word, long value) => Volatile.Write(ref Words[word], value);
}
