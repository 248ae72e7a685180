using System.IO.MemoryMappedFiles;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Leases.Guarding;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Memory that the daemon and the guard share: a mapped file in the run directory, which outlives both of
/// them. It contains the header, and two places for the table of resources to release.</summary>
internal sealed unsafe class GuardMemory : IDisposable
{
    public const string FileName = "guard";

    /// <summary>A table: a thousand entries with their scripts' words and environments.</summary>
    public const int TableBytesMax = 1024 * 1024;

    /// <summary>Largest difference between the times that the timer and the two processes measure.</summary>
    private static readonly TimeSpan ClocksApart = TimeSpan.FromMilliseconds(20);

    private const int HeaderBytes = 4096;
    private const long FileBytes = HeaderBytes + (2L * TableBytesMax);

    private readonly SafeFileHandle _handle;
    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;
    private byte* _start;

    /// <summary>Opens the file, or creates it. Content from an earlier boot is deleted.</summary>
    /// <exception cref="IOException">The file cannot be created in the run directory.</exception>
    public GuardMemory(string runDir, string bootId)
    {
        // The guard and the daemon may open the file at the same time. The first one initialises it, and the second one
        // waits.
        _handle = FileLock.Wait(Path.Combine(runDir, FileName));
        RandomAccess.SetLength(_handle, FileBytes);
        // The first write to a page of a full run directory would end the process with a signal.
        if (RunReserve.Allocate(_handle, 0, FileBytes) != 0 && RunReserve.Allocate(_handle, 0, HeaderBytes + 1) != 0)
        {
            _handle.Dispose();
            throw new IOException($"there is no room for {Path.Combine(runDir, FileName)}");
        }
        _file = MemoryMappedFile.CreateFromFile(
            _handle,
            null,
            FileBytes,
            MemoryMappedFileAccess.ReadWrite,
            HandleInheritability.None,
            leaveOpen: true
        );
        _view = _file.CreateViewAccessor();
        _view.SafeMemoryMappedViewHandle.AcquirePointer(ref _start);
        MakeReady(bootId);
        FileLock.Release(_handle);
    }

    public GuardHeader* Header => (GuardHeader*)_start;

    /// <summary>Used to check whether the file has been deleted.</summary>
    public SafeFileHandle Handle => _handle;

    public GuardOrder Order
    {
        get
        {
            var word = Volatile.Read(ref Header->Order);
            return new GuardOrder(word >> 1 == 0 ? null : new TimeSpan(word >> 1), (word & 1) != 0);
        }
    }

    /// <summary>How long the newest daemon had not run when it was killed at its deadline, by its own timer or by the
    /// guard. Zero: it lives, it ended in another way, or its end was not recorded.</summary>
    public TimeSpan StoodStillFor
    {
        get
        {
            var endedAt = new TimeSpan(Header->DaemonEndedAt);
            var ranAt = new TimeSpan(Header->DaemonBeat);
            return
                endedAt > ranAt
                && Order is { IsAcknowledged: false, Deadline: { } deadline }
                && endedAt > deadline - ClocksApart
                ? endedAt - ranAt
                : TimeSpan.Zero;
        }
    }

    public long TableNumber => Volatile.Read(ref Header->TableNumber);

    /// <summary>An order without a deadline keeps that of an earlier daemon, because the resources that the earlier
    /// daemon left still have to be released by then.</summary>
    public void Write(GuardOrder order)
    {
        var ticks = order.Deadline is { } deadline ? deadline.Ticks : Header->Order >> 1;
        Volatile.Write(ref Header->Order, (ticks << 1) | (order.IsAcknowledged ? 1L : 0L));
    }

    /// <summary>Sets the message that the guard sends when the daemon is dead and nothing is left. If it is empty, too
    /// long, or for too many addresses, none is sent.</summary>
    public void WriteWord(ReadOnlySpan<byte> word, IReadOnlyList<System.Net.IPEndPoint> to)
    {
        var header = Header;
        var number = header->WordNumber | 1;
        Volatile.Write(ref header->WordNumber, number);
        Interlocked.MemoryBarrier();
        var fits = word.Length <= GuardHeader.WordBytesMax && to.Count <= GuardHeader.WordTargetsMax;
        header->WordLength = fits ? word.Length : 0;
        header->WordTargets = fits ? to.Count : 0;
        if (fits)
        {
            word.CopyTo(new Span<byte>(header->Word, GuardHeader.WordBytesMax));
            for (var i = 0; i < to.Count; i++)
            {
                var address = to[i].Serialize();
                var target = new Span<byte>(header->Targets + (i * GuardHeader.TargetBytes), GuardHeader.TargetBytes);
                target[0] = (byte)address.Size;
                address.Buffer.Span[..address.Size].CopyTo(target[1..]);
            }
        }
        Interlocked.MemoryBarrier();
        Volatile.Write(ref header->WordNumber, number + 1);
    }

    /// <summary>The place of the table with that number.</summary>
    public Span<byte> Table(long number) => new(_start + HeaderBytes + ((number & 1) * TableBytesMax), TableBytesMax);

    /// <summary>Writes a new table. Readers see it only when it is complete.</summary>
    public void Write(ReadOnlySpan<byte> table)
    {
        var next = TableNumber + 1;
        table.CopyTo(Table(next));
        Volatile.Write(ref Header->TableNumber, next);
    }

    public void Dispose()
    {
        if (_start is null)
            return;
        _start = null;
        _view.SafeMemoryMappedViewHandle.ReleasePointer();
        _view.Dispose();
        _file.Dispose();
        _handle.Dispose();
    }

    private void MakeReady(string bootId)
    {
        Span<byte> id = stackalloc byte[GuardHeader.BootIdBytes];
        id.Clear();
        _ = Encoding.UTF8.TryGetBytes(bootId.AsSpan(0, Math.Min(bootId.Length, GuardHeader.BootIdBytes)), id, out _);
        var stored = new Span<byte>(Header->BootId, GuardHeader.BootIdBytes);
        if (Header->Magic == GuardHeader.MagicOfLayout3 && stored.SequenceEqual(id))
            return;
        new Span<byte>(_start, HeaderBytes).Clear();
        Table(0)[..GuardTable.HeaderBytes].Clear();
        id.CopyTo(stored);
        Volatile.Write(ref Header->Magic, GuardHeader.MagicOfLayout3);
    }
}
