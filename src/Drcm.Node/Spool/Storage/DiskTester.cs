using System.Runtime.InteropServices;
using Drcm.Node.Host.Clock;
using Drcm.StateMachine.Leases.KeepAlive;
using Drcm.StateMachine.Leases.KeepAlive.Meters;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Node.Spool.Storage;

/// <summary>Writes and flushes one sector in the spool, again and again. It has a thread of its own, which a disk may
/// hold for ever.</summary>
internal sealed partial class DiskTester(string spoolDir, IClock clock) : IDisposable
{
    public const string FileName = "flush-test";

    private const int SectorBytes = 512;

    /// <summary>Several times what the first files of a generation take.</summary>
    private const long RoomLeast = 4 << 20;

    /// <summary>EIO and EROFS. Other errors, such as that of a full disk, are left to the log, which has a reserve.
    /// </summary>
    private static readonly int[] Faults = [5, 30];

    /// <summary>One error is no trouble yet, so the next test follows soon.</summary>
    private static readonly TimeSpan PauseAfterFault = TimeSpan.FromMilliseconds(500);

    private readonly byte[] _sector = new byte[SectorBytes];
    private volatile bool _isEnded;
    private volatile DiskResult? _newest;

    /// <summary>The test that runs, or else the last one; null: none has begun. Any thread.</summary>
    public DiskResult? Newest => _newest;

    public void Start() => new Thread(Run) { IsBackground = true, Name = "disk test" }.Start();

    /// <summary>Does not wait for a test that hangs.</summary>
    public void Dispose() => _isEnded = true;

    /// <summary>One test. It creates no folder, so an erased spool stays erased.</summary>
    public void Test()
    {
        var test = new FlushTest(clock.Now);
        _newest = new(test, _newest?.Fault);
        try
        {
            Write(test.BeganAt);
            var hasRoom = new DriveInfo(spoolDir).AvailableFreeSpace >= RoomLeast;
            _newest = new(test with { EndedAt = clock.Now, HasRoom = hasRoom }, null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var fault = Faults.Contains(e.HResult) ? Marshal.GetPInvokeErrorMessage(e.HResult) : null;
            _newest = new(test with { EndedAt = clock.Now }, fault);
        }
    }

    private void Run()
    {
        while (!_isEnded)
        {
            Test();
            Thread.Sleep(_newest!.Fault is null ? FlushTest.Pause : PauseAfterFault);
        }
    }

    private void Write(TimeSpan now)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite,
            BufferSize = 0,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        using var file = new FileStream(Path.Combine(spoolDir, FileName), options);
        // ZFS skips a write that changes nothing.
        BitConverter.TryWriteBytes(_sector, now.Ticks);
        file.Write(_sector);
        // Unlike fsync, this does not commit the journal for the time of the file.
        if (FlushData(file.SafeFileHandle) != 0)
            throw new IOException(null, Marshal.GetLastPInvokeError());
    }

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FlushData(SafeFileHandle file);
}

/// <param name="Fault">The error of the last test that has ended, if the disk is broken; otherwise null.</param>
internal sealed record DiskResult(FlushTest Test, string? Fault);
