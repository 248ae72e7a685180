using System.IO.MemoryMappedFiles;

namespace Drcm.Node.Spool.Storage;

/// <summary>The end of the lease in shared memory, a mapped file in the run directory. It remains after this process
/// ends, so that the next incarnation may keep resources running until then. Layout: 64 bytes boot ID, 8 bytes ticks of
/// <see cref="Host.Clock.MonotonicClock"/>, 0 for none.</summary>
internal sealed class LeaseFile : IDisposable
{
    /// <summary>Name of the file in the run directory.</summary>
    public const string Name = "lease";

    private const int BootIdBytes = 64;
    public const int FileBytes = BootIdBytes + sizeof(long);

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;

    public LeaseFile(string runDir, string bootId)
    {
        var stream = new FileStream(
            Path.Combine(runDir, Name),
            FileMode.OpenOrCreate,
            FileAccess.ReadWrite,
            FileShare.ReadWrite
        );
        // A full run directory would otherwise show as a signal at the first access.
        if (stream.Length < FileBytes)
            RandomAccess.Write(stream.SafeFileHandle, new byte[FileBytes], 0);
        stream.SetLength(FileBytes);
        _file = MemoryMappedFile.CreateFromFile(
            stream,
            null,
            FileBytes,
            MemoryMappedFileAccess.ReadWrite,
            HandleInheritability.None,
            leaveOpen: false
        );
        _view = _file.CreateViewAccessor();
        Inherited = Read(_view, bootId);
        Write(Inherited);
        WriteBootId(bootId);
    }

    /// <summary>End of the lease that the previous incarnation of this boot had; null: none.</summary>
    public TimeSpan? Inherited { get; }

    public void Write(TimeSpan? leaseEnd) => _view.Write(BootIdBytes, leaseEnd?.Ticks ?? 0L);

    public void Dispose()
    {
        _view.Dispose();
        _file.Dispose();
    }

    /// <summary>Null: there is no lease, or it is from another boot.</summary>
    public static TimeSpan? Read(MemoryMappedViewAccessor view, string bootId)
    {
        var stored = new byte[BootIdBytes];
        view.ReadArray(0, stored, 0, BootIdBytes);
        var ticks = view.ReadInt64(BootIdBytes);
        return stored.AsSpan().SequenceEqual(Padded(bootId)) && ticks > 0 ? new TimeSpan(ticks) : null;
    }

    private void WriteBootId(string bootId) => _view.WriteArray(0, Padded(bootId), 0, BootIdBytes);

    private static byte[] Padded(string bootId)
    {
        var bytes = new byte[BootIdBytes];
        var text = System.Text.Encoding.UTF8.GetBytes(bootId);
        text.AsSpan(0, Math.Min(text.Length, BootIdBytes)).CopyTo(bytes);
        return bytes;
    }
}
